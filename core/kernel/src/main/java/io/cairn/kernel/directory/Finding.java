// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.storage.StorageException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Why a data directory needs a repair. Decisions depend on the kind and the member.
 *
 * @param member the id whose log is lost; 0 if it is unknown, and for the other kinds
 * @param text the description for operators
 */
public record Finding(Kind kind, long member, String text) {
  /** The names are stored. */
  public enum Kind {
    /** The engine is damaged, perhaps in a way that reading it does not show. */
    DAMAGE,
    /** A start has met damage, which may be no more than a wrong option or a missing file. */
    FAILED_START,
    /**
     * After a failed start, reading the whole engine fails too. The finding is void once that
     * succeeds.
     */
    UNREADABLE,
    /** The engine's data differs from the majority's. */
    DIVERGENCE,
    /** The member has lost its log. */
    LOST_LOG
  }

  private static final Pattern STORED =
      Pattern.compile(
          "(?s)(.*)\t(DAMAGE|FAILED_START|UNREADABLE|DIVERGENCE|LOST_LOG) ([0-9a-f]{1,16})");

  // R3 and R4 store no kind, and recognize a finding by these beginnings.
  private static final String DIFFERS =
      "this member's data differs from the majority's at revision ";
  private static final Pattern REPLACED =
      Pattern.compile("(?:unknown member|member ([0-9a-f]{1,16})): ");

  /** The cause that marks an exception as a divergence. */
  private static final class Diverged extends Exception {
    private static final long serialVersionUID = 1L;
  }

  /** Describes damage of the engine. */
  public static Finding damage(String text) {
    return new Finding(Kind.DAMAGE, 0, text);
  }

  /** Describes the loss of a member's log. */
  public static Finding lostLog(long member, String why) {
    return new Finding(
        Kind.LOST_LOG,
        member,
        (member == 0 ? "unknown member" : "member " + Long.toHexString(member)) + ": " + why);
  }

  /** Creates the exception that stops a member whose data differs from the majority's. */
  public static StorageException.Damaged divergence(long revision) {
    return new StorageException.Damaged(DIFFERS + revision, new Diverged());
  }

  /** Describes what an exception reports. */
  public static Finding of(StorageException.Damaged damage) {
    return new Finding(
        damage.getCause() instanceof Diverged ? Kind.DIVERGENCE : Kind.DAMAGE,
        0,
        String.valueOf(damage.getMessage()));
  }

  /** Returns this finding as one that a start has made. */
  public Finding atStart() {
    return kind == Kind.DAMAGE ? new Finding(Kind.FAILED_START, 0, text) : this;
  }

  /** Truncates the text and replaces unprintable characters, because it may quote damaged data. */
  Finding shortened(int lengthMax) {
    return new Finding(
        kind,
        member,
        text.substring(0, Math.min(text.length(), lengthMax)).replaceAll("[^ -~]", "?"));
  }

  /** The kind comes last, where older releases take it for a part of the text. */
  String format() {
    return text + "\t" + kind + " " + Long.toHexString(member);
  }

  /** Parses the result of {@link #format}, or a mere text that has led to {@code repair}. */
  static Finding parse(String stored, Repair.Kind repair) {
    Matcher whole = STORED.matcher(stored);
    if (whole.matches()) {
      return new Finding(
          Kind.valueOf(whole.group(2)), Long.parseUnsignedLong(whole.group(3), 16), whole.group(1));
    }
    if (repair == Repair.Kind.REBUILD) {
      return new Finding(stored.startsWith(DIFFERS) ? Kind.DIVERGENCE : Kind.DAMAGE, 0, stored);
    }
    Matcher id = REPLACED.matcher(stored);
    return new Finding(
        Kind.LOST_LOG,
        id.lookingAt() && id.group(1) != null ? Long.parseUnsignedLong(id.group(1), 16) : 0,
        stored);
  }

  Repair.Kind repair() {
    return kind == Kind.LOST_LOG ? Repair.Kind.REJOIN : Repair.Kind.REBUILD;
  }
}
