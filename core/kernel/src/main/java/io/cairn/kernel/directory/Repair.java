// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/**
 * One automatic repair of a data directory.
 *
 * @param number the sequence number of the repair in this directory, starting at 1
 * @param begunMillis the wall clock time at which the repair began
 * @param finding the problem that triggered the repair
 */
public record Repair(long number, long begunMillis, State state, Finding finding) {
  private static final int CAUSE_LENGTH_MAX = 140;

  /** The ways in which a data directory can be repaired. */
  public enum Kind {
    /** The storage engine is replaced. The member keeps its id, its vote and its log. */
    REBUILD,
    /** The member rejoins the cluster under a new ID, without its former data. */
    REJOIN;

    /** Returns the name used for this kind of repair in files, logs and metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The progress of a repair. */
  public enum State {
    /** The repair is in progress. */
    BEGUN,
    /** The repair has succeeded: the member has its cluster's data again. */
    FINISHED,
    /** The repair was abandoned or was superseded by another repair. */
    ABANDONED;

    /** Returns the name used for this state in files and logs. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Shortens the finding. */
  public Repair {
    finding = finding.shortened(CAUSE_LENGTH_MAX);
  }

  /** The way in which the directory is repaired. */
  public Kind kind() {
    return finding.repair();
  }

  /** The finding as one short line of ASCII. */
  public String cause() {
    return finding.text();
  }

  Repair with(State next) {
    return new Repair(number, begunMillis, next, finding);
  }

  /** Only a pending repair stores its whole finding, so that the history stays a small file. */
  String line() {
    return number
        + " "
        + Instant.ofEpochMilli(begunMillis)
        + " "
        + kind().label()
        + " "
        + state.label()
        + " "
        + (state == State.BEGUN ? finding.format() : cause())
        + "\n";
  }

  /** Parses the result of {@link #line}; empty if the line is damaged. */
  static Optional<Repair> parse(String line) {
    String[] words = line.split(" ", 5);
    if (words.length < 5) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          new Repair(
              Long.parseLong(words[0]),
              Instant.parse(words[1]).toEpochMilli(),
              State.valueOf(words[3].toUpperCase(Locale.ROOT)),
              Finding.parse(words[4], Kind.valueOf(words[2].toUpperCase(Locale.ROOT)))));
    } catch (IllegalArgumentException | DateTimeException | ArithmeticException e) {
      return Optional.empty();
    }
  }
}
