// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.archive;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;

/** An element of the content of an object. An item never spans two objects. */
public sealed interface Item {
  /** The first item of a delta: the name of the delta that precedes it. */
  record Previous(String name) implements Item {}

  /** A record of the history of keys. */
  record KeyChange(RevisionKey at, Bytes record) implements Item {}

  /** A change of the leases or of access control. It takes effect at the next {@link Reached}. */
  record RowChange(Mutation mutation) implements Item {}

  /**
   * Marks that the preceding items lead to {@code point}, which the cluster had reached at the time
   * {@code millis}.
   */
  record Reached(Point point, long millis, long compactRevision) implements Item {}

  /** A part of a snapshot, as members send it to each other. */
  record SnapshotPart(Bytes part) implements Item {}

  /** The only item in the final object of a base: the number of its parts that hold records. */
  record RecordParts(int count) implements Item {}
}
