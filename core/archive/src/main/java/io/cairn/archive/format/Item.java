// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.format;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Bytes;

/** A unit of data stored in an archive object. An item never spans two objects. */
public sealed interface Item {
  /** The first item of a delta. It holds the name of the preceding delta. */
  record Previous(String name) implements Item {}

  /** A record from the key history. */
  record KeyChange(RevisionKey at, Bytes record) implements Item {}

  /**
   * A change to the leases or to access control. It takes effect at the next {@link Reached} item.
   */
  record RowChange(Mutation mutation) implements Item {}

  /**
   * Marks a position in the archive. Replaying all earlier items produces the state at {@code
   * point}. The cluster reached this state at or before the time {@code millis}.
   */
  record Reached(Point point, long millis, long compactRevision) implements Item {}

  /**
   * Says that the state at the preceding {@link Reached} item is known to have lasted until {@code
   * millis}, by the clock of that item. Without this item, a state lasts until the time of the
   * next.
   */
  record LastedUntil(long millis) implements Item {}

  /**
   * Says that this delta has all the content of the delta whose id has the number {@code random}.
   */
  record Replaces(long random) implements Item {}

  /** A part of a snapshot, in the format that members send to each other. */
  record SnapshotPart(Bytes part) implements Item {}

  /**
   * Marks the end of a base, and is stored in an object of its own. {@code count} is the number of
   * objects in the base that contain key records.
   */
  record RecordParts(int count) implements Item {}
}
