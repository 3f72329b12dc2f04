// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import io.cairn.benchmarks.program.UsageException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One measurement in the comparison. Its name, such as {@code range1000:16}, consists of the kind,
 * the size and the number of requests in flight.
 *
 * @param size the number of keys, watchers, seconds or megabytes; 0 if the kind has no size
 * @param inFlight the number of requests in flight; 0 if the kind has no load
 */
record Row(Kind kind, int size, int inFlight) {
  /** The report rows that are measured by default on a single member. */
  static final String USUAL =
      "start,second1:16,stop:256,put:1,put:64,put:256,watch100:16,get:64,"
          + "range100:64,range1000:16,memory,disk,restart,cold1000:16,page500:16,slowdisk:64";

  /** The report rows that are measured by default on a cluster. */
  static final String OF_CLUSTERS = "put:64,put:256,put:1000,get:64,get:256";

  private static final Pattern FORM = Pattern.compile("([a-z]+)([0-9]{0,8})(?::([0-9]{1,6}))?");

  /** What a row measures. */
  enum Kind {
    START(Unit.SECONDS, false, false, "start to first put"),
    SECOND(Unit.PER_SECOND, true, true, "put, in that second after start"),
    STOP(Unit.MILLISECONDS, false, true, "longest time without a response, put"),
    PUT(Unit.PER_SECOND, false, true, "put"),
    WATCH(Unit.EVENTS_PER_SECOND, true, true, "watch, events"),
    GET(Unit.PER_SECOND, false, true, "get, linearizable"),
    RANGE(Unit.PER_SECOND, true, true, "range, warm"),
    MEMORY(Unit.MEGABYTES, false, false, "memory with many keys"),
    DISK(Unit.MEGABYTES, false, false, "disk with many keys"),
    RESTART(Unit.SECONDS, false, false, "restart to ready with many keys"),
    COLD(Unit.PER_SECOND, true, true, "range after restart, each key once"),
    PAGE(Unit.PER_SECOND, true, true, "page of many keys"),
    LARGE(Unit.SECONDS, true, false, "large store, CPU time to fill and age it"),
    LARGELIST(Unit.SECONDS, true, false, "its CPU time to list everything"),
    LARGEWATCH(Unit.SECONDS, true, false, "its CPU time for 20 watchers that resume"),
    LARGEDISK(Unit.MEGABYTES, true, false, "its directory"),
    LARGEPEAK(Unit.SHARE, true, false, "its peak directory while half is deleted / before"),
    LARGEHALF(Unit.MEGABYTES, true, false, "its directory afterwards"),
    SLOWDISK(Unit.PER_SECOND, false, true, "put, disk with 5 ms sync"),
    SYNCS(Unit.SHARE, false, true, "median put / duration of a sync"),
    BADDISK(Unit.SHARE, false, true, "median put if the leader's disk takes 50 ms / 5 ms");

    private final Unit unit;
    private final boolean sized;
    private final boolean loaded;
    private final String meaning;

    Kind(Unit unit, boolean sized, boolean loaded, String meaning) {
      this.unit = unit;
      this.sized = sized;
      this.loaded = loaded;
      this.meaning = meaning;
    }

    Unit unit() {
      return unit;
    }

    String meaning() {
      return meaning;
    }

    /**
     * Whether this kind of row is a by-product of another measurement. Such a row cannot be
     * requested on its own.
     */
    private boolean isByproduct() {
      return Set.of(SYNCS, LARGELIST, LARGEWATCH, LARGEDISK, LARGEPEAK, LARGEHALF).contains(this);
    }

    private String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The unit in which a row's value is measured. */
  enum Unit {
    PER_SECOND("/s"),
    EVENTS_PER_SECOND("ev/s"),
    SECONDS("s"),
    MILLISECONDS("ms"),
    MEGABYTES("MB"),
    SHARE("x");

    private final String label;

    Unit(String label) {
      this.label = label;
    }

    String label() {
      return label;
    }
  }

  /** Parses the names of rows. */
  static List<Row> parse(List<String> texts) throws UsageException {
    List<Row> rows = new ArrayList<>();
    for (String text : texts) {
      rows.add(parse(text));
    }
    if (rows.isEmpty()) {
      throw new UsageException("no rows to measure");
    }
    return rows;
  }

  private static Row parse(String text) throws UsageException {
    Matcher matcher = FORM.matcher(text);
    for (Kind kind : Kind.values()) {
      if (matcher.matches()
          && kind.label().equals(matcher.group(1))
          && !kind.isByproduct()
          && kind.sized == !matcher.group(2).isEmpty()
          && kind.loaded == (matcher.group(3) != null)) {
        int size = kind.sized ? Integer.parseInt(matcher.group(2)) : 0;
        int inFlight = kind.loaded ? Integer.parseInt(matcher.group(3)) : 0;
        if (size > 0 != kind.sized || inFlight > 0 != kind.loaded) {
          break;
        }
        return new Row(kind, size, inFlight);
      }
    }
    String forms =
        Arrays.stream(Kind.values())
            .filter(kind -> !kind.isByproduct())
            .map(kind -> kind.label() + (kind.sized ? "SIZE" : "") + (kind.loaded ? ":N" : ""))
            .collect(Collectors.joining(", "));
    throw new UsageException("unknown row '" + text + "'; the rows are " + forms);
  }

  /** The name of the row on the command line. */
  String name() {
    return kind.label() + (kind.sized ? size : "") + (inFlight == 0 ? "" : ":" + inFlight);
  }

  /** A companion row, which reports another figure of the same measurement. */
  Row as(Kind other) {
    return new Row(other, size, inFlight);
  }
}
