// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A base (snapshot) or a delta (set of changes) in an archive. It consists of numbered parts and a
 * final object, which is written last. All fields of this record are encoded in the final object's
 * name, so a restore can be planned from object names alone.
 *
 * @param from the point to which a delta applies; equal to {@code to} for a base and for a start
 *     marker
 * @param millis the time at which the cluster was at {@code to}
 * @param bytes the total content size of the segment's objects before compression
 * @param parts the number of objects before the final one
 */
public record Segment(Kind kind, Point from, Point to, long millis, long bytes, int parts, Id id) {
  /**
   * The directory for base segments. Only the object that completes a segment is stored here; the
   * numbered parts are in {@link #PARTS}.
   */
  public static final String BASES = "bases/";

  /**
   * The directory for all segments other than bases. Only the object that completes a segment is
   * stored here; the numbered parts are in {@link #PARTS}.
   */
  public static final String DELTAS = "deltas/";

  /** The directory that holds the numbered parts of all segments. */
  public static final String PARTS = "parts/";

  /** A merged delta replaces at most this many deltas, which are listed just before it. */
  public static final int MERGED_MAX = 1000;

  private static final String NUMBER = "(\\d{1,19})-";
  private static final Pattern NAME =
      Pattern.compile("[a-z]+/" + NUMBER.repeat(8) + "([0-9a-f]{16})\\.(base|changes|jump|start)");

  /** The kinds of segments. */
  public enum Kind {
    /** A snapshot of the store. */
    BASE,
    /** All changes between two points. Every revision between them can be restored. */
    CHANGES,
    /**
     * All key records between two points. For leases and users, the segment holds only their state
     * at the end point.
     */
    JUMP,
    /**
     * An empty marker that shows where a chain of deltas begins, either initially or after a gap.
     */
    START
  }

  /**
   * An identifier that makes the names of a segment's objects unique.
   *
   * @param begunMillis the time at which the upload began
   */
  public record Id(long begunMillis, long random) {
    /**
     * Returns the object name for part {@code number} of the segment. Parts are numbered from 0.
     */
    public String partName(int number) {
      return directory() + padded(number, 8);
    }

    /** Returns the directory that holds this segment's parts. */
    public String directory() {
      return PARTS + this + "/";
    }

    @Override
    public String toString() {
      return timeText(begunMillis) + "-" + HexFormat.of().toHexDigits(random);
    }
  }

  /**
   * Parses an object name that is relative to its timeline. The result is empty if the name does
   * not denote a segment.
   */
  public static Optional<Segment> parse(String name) {
    Matcher fields = NAME.matcher(name);
    if (!fields.matches()) {
      return Optional.empty();
    }
    try {
      Segment segment =
          new Segment(
              Kind.valueOf(fields.group(10).toUpperCase(Locale.ROOT)),
              new Point(Long.parseLong(fields.group(4)), Long.parseLong(fields.group(5))),
              new Point(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2))),
              Long.parseLong(fields.group(3)),
              Long.parseLong(fields.group(6)),
              Integer.parseInt(fields.group(7)),
              new Id(
                  Long.parseLong(fields.group(8)), HexFormat.fromHexDigitsToLong(fields.group(9))));
      return Optional.of(segment).filter(parsed -> parsed.name().equals(name));
    } catch (NumberFormatException tooLarge) {
      return Optional.empty();
    }
  }

  /** Formats an index as the prefix of a name, so that names sort by index. */
  public static String indexText(long index) {
    return padded(index, 19);
  }

  /** Formats a time as the prefix of a name, so that names sort by time. */
  public static String timeText(long millis) {
    return padded(millis, 13);
  }

  /** Returns the name of this segment's final object, relative to the timeline. */
  public String name() {
    return (kind == Kind.BASE ? BASES : DELTAS)
        + indexText(to.index())
        + LongStream.of(to.revision(), millis, from.index(), from.revision(), bytes, parts)
            .mapToObj(Long::toString)
            .collect(Collectors.joining("-", "-", "-"))
        + id
        + "."
        + kind.name().toLowerCase(Locale.ROOT);
  }

  /**
   * Returns the object name for part {@code number} of this segment. If {@code number} equals
   * {@link #parts}, the result is the name of the segment's final object.
   */
  public String objectName(int number) {
    return number < parts ? id.partName(number) : name();
  }

  /** Whether this delta can be applied to the state at {@code point} and produces a later state. */
  public boolean continues(Point point) {
    return from.index() <= point.index() && point.index() < to.index();
  }

  /** Whether this delta can restore every point that {@code other} can. */
  public boolean covers(Segment other) {
    return kind == Kind.CHANGES
        && other.kind == Kind.CHANGES
        && from.index() <= other.from.index()
        && other.to.index() <= to.index();
  }

  private static String padded(long number, int digits) {
    String text = Long.toString(Math.max(0, number));
    return "0".repeat(Math.max(0, digits - text.length())) + text;
  }
}
