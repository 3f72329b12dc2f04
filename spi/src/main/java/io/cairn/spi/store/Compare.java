// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * A comparison in a transaction's condition.
 *
 * @param result the required relation between the stored value and the operand
 * @param target what is compared
 * @param range the keys, each of which must satisfy the comparison
 * @param operand the operand as the client sent it; ignored if its type does not match the target
 */
public record Compare(Result result, Target target, KeyRange range, Operand operand) {

  /** The relation that must hold. */
  public enum Result {
    /** The stored value equals the operand. */
    EQUAL,
    /** The stored value is greater than the operand. */
    GREATER,
    /** The stored value is less than the operand. */
    LESS,
    /** The stored value differs from the operand. */
    NOT_EQUAL,
    /** An unknown enum value (V10). A comparison with this relation always holds. */
    UNKNOWN
  }

  /** The field of the key-value that is compared. */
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
    /** An unknown enum value (V10). With this target, the two sides are treated as equal. */
    UNKNOWN
  }

  /** The right-hand side of a comparison. Its type shows which field the client has set. */
  public sealed interface Operand {
    /** No field was set. */
    record None() implements Operand {
      /** The only instance. */
      public static final None INSTANCE = new None();
    }

    /**
     * A numeric operand.
     *
     * @param target which of the numeric fields was set
     */
    record Numeric(Target target, long value) implements Operand {}

    /** A byte string that is compared with a key's value. */
    record Value(Bytes value) implements Operand {}
  }

  /**
   * Returns the numeric operand, or 0 if the client did not set the field that matches the target.
   */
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
