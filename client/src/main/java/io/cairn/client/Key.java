// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.KeyRange;

/** One key, and the conditions that a transaction can place on it. See {@link Keys#key(String)}. */
public final class Key extends Keys {
  Key(Bytes key) {
    super(KeyRange.single(key));
    if (key.isEmpty()) {
      throw new IllegalArgumentException("a key must not be empty");
    }
  }

  /** The condition that the key exists. */
  public Condition exists() {
    return createRevision().isGreaterThan(0);
  }

  /** The condition that the key exists and has this value. */
  public Condition hasValue(String value) {
    return value(Compare.Result.EQUAL, Utf8.encode(value));
  }

  /** The condition that the key exists and has this binary value. */
  public Condition hasValue(byte[] value) {
    return value(Compare.Result.EQUAL, Bytes.of(value.clone()));
  }

  /** The condition that the key exists and has a different value. */
  public Condition hasValueOtherThan(String value) {
    return value(Compare.Result.NOT_EQUAL, Utf8.encode(value));
  }

  private Condition value(Compare.Result relation, Bytes value) {
    return new Condition(
        new Compare(relation, Compare.Target.VALUE, range(), new Compare.Operand.Value(value)));
  }

  /** The condition that the key exists and is attached to {@code lease}. */
  public Condition isAttachedTo(Lease lease) {
    return new Field(range(), Compare.Target.LEASE).is(lease.id());
  }

  /** Selects {@link Entry#createRevision} for a condition. */
  public Field createRevision() {
    return new Field(range(), Compare.Target.CREATE);
  }

  /** Selects {@link Entry#modRevision} for a condition. */
  public Field modRevision() {
    return new Field(range(), Compare.Target.MOD);
  }

  /** Selects {@link Entry#version} for a condition. */
  public Field version() {
    return new Field(range(), Compare.Target.VERSION);
  }

  /** A numeric field of a key. It is 0 if the key does not exist. */
  public static final class Field {
    private final KeyRange key;
    private final Compare.Target target;

    private Field(KeyRange key, Compare.Target target) {
      this.key = key;
      this.target = target;
    }

    /** The condition that the field equals {@code number}. */
    public Condition is(long number) {
      return Condition.of(key, target, Compare.Result.EQUAL, number);
    }

    /** The condition that the field differs from {@code number}. */
    public Condition isNot(long number) {
      return Condition.of(key, target, Compare.Result.NOT_EQUAL, number);
    }

    /** The condition that the field is less than {@code number}. */
    public Condition isLessThan(long number) {
      return Condition.of(key, target, Compare.Result.LESS, number);
    }

    /** The condition that the field is greater than {@code number}. */
    public Condition isGreaterThan(long number) {
      return Condition.of(key, target, Compare.Result.GREATER, number);
    }
  }
}
