// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.index;

import io.cairn.spi.store.WireCursor;

/**
 * What the history keeps of a record's size: the length of its value, and the length of its lease
 * field, in one number. The lengths of the other fields follow from the key and the revisions.
 */
final class RecordSize {
  private static final int LEASE_BITS = 4;

  /** About what a record's revisions, version and checksum take in an engine. */
  private static final int OVERHEAD_BYTES = 32;

  private RecordSize() {}

  static long of(int valueLength, long lease) {
    return ofLengths(valueLength, numberField(lease));
  }

  static long ofLengths(int valueLength, int leaseLength) {
    return (long) valueLength << LEASE_BITS | leaseLength;
  }

  static int leaseLength(long size) {
    return (int) size & ((1 << LEASE_BITS) - 1);
  }

  static int valueLength(long size) {
    return (int) (size >>> LEASE_BITS);
  }

  /**
   * What a put counts toward the size of the store. A tombstone counts nothing, so that cleaning up
   * never fills a store. It is smaller than the put that it follows.
   */
  static long counted(int keyLength, int valueLength) {
    return (long) OVERHEAD_BYTES + keyLength + valueLength;
  }

  /** What a history record counts. */
  static long counted(int keyLength, PageSlab slab, int id) {
    return HistoryPages.version(slab, id) == 0
        ? 0
        : counted(keyLength, valueLength(HistoryPages.size(slab, id)));
  }

  /** The length of the record in {@link io.cairn.spi.store.KeyValueFormat}. */
  static int encodedLength(long size, int keyLength, long create, long main, long version) {
    return numberField(keyLength)
        + keyLength
        + numberField(create)
        + numberField(main)
        + numberField(version)
        + numberField(valueLength(size))
        + valueLength(size)
        + leaseLength(size);
  }

  private static int numberField(long number) {
    return number == 0 ? 0 : 1 + WireCursor.varintSize(number);
  }
}
