// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.EventFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A put or a deletion of one key. Immutable. */
public final class Change {
  private final Bytes key;
  private final long revision;
  private final @Nullable Entry entry;
  private final @Nullable Entry previous;
  private final boolean endsRevision;

  private Change(
      Bytes key,
      long revision,
      @Nullable Entry entry,
      @Nullable Entry previous,
      boolean endsRevision) {
    this.key = key;
    this.revision = revision;
    this.entry = entry;
    this.previous = previous;
    this.endsRevision = endsRevision;
  }

  static Change put(Entry entry, @Nullable Entry previous) {
    return new Change(entry.rawKey(), entry.modRevision(), entry, previous, false);
  }

  static Change deletion(Bytes key, long revision, @Nullable Entry previous) {
    return new Change(key, revision, null, previous, false);
  }

  /** Decodes an event that is encoded in {@link EventFormat}. */
  static Change decode(Namespace namespace, boolean isDeletion, Bytes kv, Bytes previousKv) {
    Entry entry = namespace.decode(kv);
    Entry previous = previousKv.isEmpty() ? null : namespace.decode(previousKv);
    return isDeletion
        ? deletion(entry.rawKey(), entry.modRevision(), previous)
        : put(entry, previous);
  }

  /** The key as text. */
  public String key() {
    return key.toUtf8();
  }

  /** A copy of the key. */
  public byte[] keyBytes() {
    return key.toByteArray();
  }

  /** The revision of the change. All changes of one transaction have the same revision. */
  public long revision() {
    return revision;
  }

  /**
   * Whether this is the last change that the listener gets for its revision. The changes so far
   * then add up to a state that the store has had, so this is the moment to publish them or to save
   * a position.
   *
   * <p>A mirror reports a listing in key order, and marks only the last change of the listing.
   */
  public boolean endsRevision() {
    return endsRevision;
  }

  Change endingRevision() {
    return new Change(key, revision, entry, previous, true);
  }

  /** Whether the key was deleted. */
  public boolean isDeletion() {
    return entry == null;
  }

  /** The entry after the change; empty for a deletion. */
  public Optional<Entry> entry() {
    return Optional.ofNullable(entry);
  }

  /** The entry before the change; empty if the key is new or that entry has been compacted. */
  public Optional<Entry> previous() {
    return Optional.ofNullable(previous);
  }

  Bytes rawKey() {
    return key;
  }

  @Override
  public String toString() {
    return entry == null ? "delete " + key + " (revision " + revision + ")" : "put " + entry;
  }
}
