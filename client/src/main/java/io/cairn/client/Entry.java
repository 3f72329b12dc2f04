// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import org.jspecify.annotations.Nullable;

/** A key with its value, as it was at one revision. Immutable. */
public final class Entry {
  private final KeyValue kv;

  Entry(KeyValue kv) {
    this.kv = kv;
  }

  /** The key as text. Bytes that are not valid UTF-8 become the replacement character. */
  public String key() {
    return kv.key().toUtf8();
  }

  /** The value as text. Bytes that are not valid UTF-8 become the replacement character. */
  public String value() {
    return kv.value().toUtf8();
  }

  /** A copy of the key. */
  public byte[] keyBytes() {
    return kv.key().toByteArray();
  }

  /** A copy of the value. */
  public byte[] valueBytes() {
    return kv.value().toByteArray();
  }

  /** The revision at which the key was created. */
  public long createRevision() {
    return kv.createRevision();
  }

  /** The revision of the last write to the key. */
  public long modRevision() {
    return kv.modRevision();
  }

  /** The number of writes since the key was created, starting at 1. */
  public long version() {
    return kv.version();
  }

  /** The id of the key's lease, or 0 if it has none. */
  public long lease() {
    return kv.lease();
  }

  /**
   * Returns a condition that holds if the key has not been written or deleted since this entry was
   * read.
   */
  public Condition isUnchanged() {
    return new Key(kv.key()).modRevision().is(kv.modRevision());
  }

  Bytes rawKey() {
    return kv.key();
  }

  /**
   * Returns the value as a string. Throws if the value is not valid UTF-8, because the string could
   * not be written back without loss.
   */
  String exactValue() {
    String text = value();
    if (!Bytes.utf8(text).equals(kv.value())) {
      throw new IllegalStateException(
          "the value of '" + kv.key() + "' is not valid UTF-8; use updateBytes");
    }
    return text;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Entry that && kv.equals(that.kv);
  }

  @Override
  public int hashCode() {
    return kv.hashCode();
  }

  @Override
  public String toString() {
    return kv.key() + " = " + kv.value() + " (revision " + kv.modRevision() + ")";
  }
}
