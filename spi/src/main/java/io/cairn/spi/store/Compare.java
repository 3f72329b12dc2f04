// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * A comparison of a transaction.
 *
 * @param result the required relation between the stored value and the operand
 * @param target what is compared
 * @param range the keys, each of which must satisfy the comparison
 * @param operand the operand as the client sent it; ignored if its type does not match the target
 */
public record Compare(Result result, Target target, KeyRange range, Operand operand) {

  /** The relation that must hold. */
  public enum Result {
    /** Equal. */
    EQUAL,
    /** The stored value is greater. */
    GREATER,
    /** The stored value is less. */
    LESS,
    /** Different. */
    NOT_EQUAL,
    /** An unknown enum value (V10): always holds. */
    UNKNOWN
  }

  /** What is compared. */
  public enum Target {
    /** The version. */
    VERSION,
    /** The create revision. */
    CREATE,
    /** The modification revision. */
    MOD,
    /** The value. */
    VALUE,
    /** The lease. */
    LEASE,
    /** An unknown enum value (V10): compares as equal. */
    UNKNOWN
  }

  /**
   * The value that a comparison compares against. Its type shows which field the client has set.
   */
  public sealed interface Operand {
    /** No field was set. */
    record None() implements Operand {
      /** The only instance. */
      public static final None INSTANCE = new None();
    }

    /**
     * A number.
     *
     * @param target which of the numeric fields was set
     */
    record Numeric(Target target, long value) implements Operand {}

    /** Bytes, to compare with a value. */
    record Value(Bytes value) implements Operand {}
  }

  /** The operand as a number; 0 unless the field that matches the target was set. */
  public long number() {
    return operand instanceof Operand.Numeric(Target kind, long value) && kind == target
        ? value
        : 0;
  }

  /** The operand as bytes; empty if the client did not set a bytes operand. */
  public Bytes bytes() {
    return operand instanceof Operand.Value(Bytes value) ? value : Bytes.EMPTY;
  }
}
