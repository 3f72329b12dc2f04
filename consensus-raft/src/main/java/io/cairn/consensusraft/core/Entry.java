// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * One entry of the replicated log.
 *
 * @param index the position, from 1
 * @param term the term of the leader that appended it
 * @param kind the type of the payload
 * @param format the version of the payload's encoding
 * @param flags reserved for per-entry properties such as compression; zero today
 * @param payload the bytes that every member stores and applies
 * @param origin identifies the proposal when the entry is applied. For a local proposal, it is the
 *     object that was passed with the proposal. Otherwise it is a {@link Forwarded}, or null if the
 *     proposal is unknown. Only a {@code Forwarded} is sent to other members. The origin is not
 *     part of the entry: it is neither stored nor compared
 */
public record Entry(
    long index,
    long term,
    EntryKind kind,
    byte format,
    byte flags,
    Bytes payload,
    @Nullable Object origin) {

  /** The payload encoding that this version writes. */
  public static final byte CURRENT_FORMAT = 1;

  /** The per-entry overhead in bytes, which size limits count in addition to the payload. */
  public static final int OVERHEAD_BYTES = 48;

  /**
   * The placeholder for the payload of an entry whose content is only in stable storage. The
   * placeholder is compared by identity, because a real payload may contain any bytes.
   */
  private static final Bytes STORED = Bytes.utf8("in the log");

  /** Creates an entry that uses the current payload format and has a null {@code origin}. */
  public static Entry of(long index, long term, EntryKind kind, Bytes payload) {
    return new Entry(index, term, kind, CURRENT_FORMAT, (byte) 0, payload, null);
  }

  /**
   * Returns the size of this entry in bytes, as counted against the limits on memory and message
   * size.
   */
  public int weight() {
    return payload.length() + OVERHEAD_BYTES;
  }

  /**
   * Returns a copy of this entry with a placeholder instead of the payload, which remains on disk.
   */
  public Entry asStored() {
    return new Entry(index, term, kind, format, flags, STORED, origin);
  }

  /**
   * Whether the payload is only on disk. In that case only the entry's term, kind and origin are
   * valid.
   */
  @SuppressWarnings("ReferenceEquality") // See STORED.
  public boolean isStored() {
    return payload == STORED;
  }

  /** A copy of this entry at another index. */
  Entry at(long other) {
    return new Entry(other, term, kind, format, flags, payload, origin);
  }

  /**
   * Returns this entry as other members see it, without the reference to the local proposal. A
   * {@link Forwarded} origin is kept.
   */
  public Entry withoutOrigin() {
    return origin == null || origin instanceof Forwarded
        ? this
        : withOrigin(Forwarded.NOT_FORWARDED);
  }

  /** A copy of this entry with another origin. */
  public Entry withOrigin(@Nullable Object other) {
    return new Entry(index, term, kind, format, flags, payload, other);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Entry that
        && index == that.index
        && term == that.term
        && kind == that.kind
        && format == that.format
        && flags == that.flags
        && payload.equals(that.payload);
  }

  @Override
  public int hashCode() {
    return Long.hashCode(index * 31 + term) * 31 + payload.hashCode();
  }
}
