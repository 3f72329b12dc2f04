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
   * Marks that replaying the preceding items produces the state at {@code point}. The cluster had
   * reached that point at the time {@code millis}.
   */
  record Reached(Point point, long millis, long compactRevision) implements Item {}

  /** A part of a snapshot, in the format that members send to each other. */
  record SnapshotPart(Bytes part) implements Item {}

  /**
   * The number of a base's parts that hold records. This is the only item in the base's final
   * object.
   */
  record RecordParts(int count) implements Item {}
}
