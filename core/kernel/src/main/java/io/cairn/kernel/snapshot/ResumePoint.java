// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import org.jspecify.annotations.Nullable;

/**
 * The receiver's progress in a snapshot transfer. An interrupted transfer can resume from this
 * point.
 *
 * @param cluster the cluster of the snapshot
 * @param sender the last sender
 * @param compactRevision the highest compact revision of any sender so far, -1 for none
 * @param revision the highest revision of any sender so far
 * @param last the last record that has arrived
 */
record ResumePoint(long cluster, long sender, long compactRevision, long revision, Bytes last) {
  /** Encodes this position. The receiver stores the result and passes it to the sender. */
  Bytes encode() {
    return new PartWriter(PartFormat.VERSION)
        .add(cluster)
        .add(sender)
        .add(compactRevision)
        .add(revision)
        .add(last)
        .finish();
  }

  /** Decodes a resume point. Returns null if the bytes are empty, damaged or of another version. */
  static @Nullable ResumePoint decode(Bytes encoded) {
    if (encoded.isEmpty()) {
      return null;
    }
    try {
      WireCursor in = PartFormat.open(encoded);
      if (in.varint() != PartFormat.VERSION) {
        return null;
      }
      ResumePoint point =
          new ResumePoint(in.varint(), in.varint(), in.varint(), in.varint(), in.bytes());
      if (!point.last.isEmpty()) {
        RevisionKey.parse(point.last);
      }
      return point;
    } catch (IllegalArgumentException malformed) {
      // Ignore the unreadable resume point, because restarting the transfer from the beginning is
      // always safe.
      return null;
    }
  }

  /**
   * Whether member {@code self} can resume sending from this point, given the revisions stored in
   * its engine ({@code numbers}). The package description explains the conditions.
   */
  boolean fits(long ownCluster, long self, StoredNumbers numbers) {
    return cluster == ownCluster
        && !last.isEmpty()
        && numbers.revision() >= revision
        && (sender == self
            ? numbers.compactRevision() >= compactRevision
            : numbers.compacted() >= compactRevision);
  }
}
