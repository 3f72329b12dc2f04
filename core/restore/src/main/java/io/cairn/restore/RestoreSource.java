// SPDX-License-Identifier: Apache-2.0
package io.cairn.restore;

import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The content that a {@link Restoration} writes. Each method may be called several times. */
@OnLane("caller")
public interface RestoreSource {
  /**
   * Passes the key and the content of each record to {@code sink} in order, and returns the newest
   * revision.
   */
  long history(BiConsumer<Bytes, Bytes> sink) throws IOException;

  /** The oldest readable revision, or -1 if there never was a compaction. */
  long compactRevision();

  /** The revision up to which compaction has physically removed records, or -1. */
  long compacted();

  /**
   * Passes the leases to {@code sink}, sorted by their keys in the lease table. The restore ignores
   * each lease's grant index.
   */
  void leases(Consumer<LeaseRegistry.Lease> sink) throws IOException;

  /** Returns the rows of the access control table. */
  List<Mutation> users() throws IOException;

  /** The active alarms. */
  List<Alarm> alarms();
}
