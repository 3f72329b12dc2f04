// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Lists the rules that older etcd versions do not follow. The rules describe etcd 3.7. */
final class Differences {
  private enum Kind {
    /** The older version fails the rule's test. */
    DIFFERS,
    /** The test would crash the server, so it is not run. */
    ENDS_THE_SERVER
  }

  /**
   * Describes how older etcd versions deviate from one rule.
   *
   * @param rule the rule
   * @param below the first version that satisfies the rule, as in {@code 3.7}
   * @param why what older versions do instead
   */
  private record Row(String rule, String below, Kind kind, String why) {
    boolean concerns(String version) {
      return compare(version, below) < 0;
    }
  }

  private static final Pattern DIGITS = Pattern.compile("[0-9]+");
  private static final String NO_RANGE_STREAM = "RangeStream was added in 3.7";

  /**
   * The behavior of etcd 3.4 was tested directly. The behavior of 3.5 and 3.6 is taken from etcd's
   * documentation.
   */
  private static final List<Row> ROWS =
      List.of(
          differs("RANGE-8", "3.7", "keys_only keeps the lease"),
          differs("RANGE-15", "3.5", "an empty range end is treated as a range"),
          differs("ORDER-5", "3.5", "an unknown sort order is treated as no order"),
          ends("ORDER-7", "3.5", "an unknown sort target crashes the server"),
          differs("STREAM-1", "3.7", NO_RANGE_STREAM),
          differs("STREAM-2", "3.7", NO_RANGE_STREAM),
          differs("STREAM-3", "3.7", NO_RANGE_STREAM),
          differs("STREAM-4", "3.7", NO_RANGE_STREAM),
          differs("STREAM-5", "3.7", NO_RANGE_STREAM),
          differs("STREAM-6", "3.7", NO_RANGE_STREAM),
          differs("STREAM-7", "3.7", NO_RANGE_STREAM),
          differs("WATCH-5", "3.5", "a negative start revision is accepted"),
          differs(
              "WATCH-11",
              "3.5.8",
              "events may follow the progress notification for their revision"),
          differs(
              "WATCH-16",
              "3.5.8",
              "a progress notification may name a revision below events already sent"),
          differs("EVENT-12", "3.5.16", "a deletion at the compacted revision is missing"),
          differs("MAINT-3", "3.6", "the status has no such fields"),
          differs("MAINT-5", "3.6", "the response has no such field"),
          differs("MAINT-10", "3.6", "the chunks have no such field"),
          differs("MAINT-13", "3.5", "Downgrade was added in 3.5"),
          differs("AUTH-2", "3.7", "AuthStatus was added in 3.5, and required an administrator"),
          differs("AUTH-3", "3.5", "a token is refused although authentication is off"),
          differs("HEADER-4", "3.5", "responses about alarms have no header"));

  private Differences() {}

  private static Row differs(String rule, String below, String why) {
    return new Row(rule, below, Kind.DIFFERS, why);
  }

  private static Row ends(String rule, String below, String why) {
    return new Row(rule, below, Kind.ENDS_THE_SERVER, why);
  }

  /** Returns the rules that this etcd version is known to fail, each mapped to an explanation. */
  static Map<String, String> of(String version) {
    Map<String, String> explained = new TreeMap<>();
    for (Row row : ROWS) {
      if (row.kind() == Kind.DIFFERS && row.concerns(version)) {
        explained.put(row.rule(), "before " + row.below() + ": " + row.why());
      }
    }
    return explained;
  }

  /**
   * Checks whether the test for {@code rule} would crash a server of this version. If so, returns
   * the reason, and the caller must skip the test.
   */
  static Optional<String> whatEndsTheServer(String rule, String version) {
    return ROWS.stream()
        .filter(row ->
            row.kind() == Kind.ENDS_THE_SERVER && row.rule().equals(rule) && row.concerns(version))
        .findFirst()
        .map(row -> "before " + row.below() + ": " + row.why());
  }

  /** Compares two versions number by number. A missing number counts as 0. */
  static int compare(String one, String other) {
    return Arrays.compare(numbers(one), numbers(other));
  }

  private static int[] numbers(String version) {
    Matcher digits = DIGITS.matcher(version);
    int[] numbers = new int[3];
    for (int i = 0; i < numbers.length && digits.find(); i++) {
      numbers[i] = Integer.parseInt(digits.group());
    }
    return numbers;
  }
}
