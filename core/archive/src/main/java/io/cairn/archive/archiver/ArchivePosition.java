// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.Point;
import io.cairn.archive.format.Timeline;
import io.cairn.kernel.ArchiveSources;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.consensus.SharedLogConsensus;
import io.cairn.spi.storage.StorageView;
import java.util.List;

/**
 * What a member's engine says about the archive.
 *
 * @param id the replicated id of the cluster's timeline, or 0 if it has none
 * @param point the engine's last entry
 */
record ArchivePosition(long id, Timeline timeline, Point point) {
  static ArchivePosition read(ArchiveSources sources, ArchiveOptions options) {
    long[] id = {0};
    StoredNumbers stored;
    try (StorageView view = sources.flushed().engine().view()) {
      stored = StoredNumbers.of(view);
      view.get(
          Tables.META,
          List.of(Tables.ARCHIVE_TIMELINE),
          (_, value) -> id[0] = value.asByteBuffer().getLong());
    }
    long branch =
        sources.context().consensus() instanceof SharedLogConsensus shared ? shared.branch() : 0;
    String name = Timeline.nameOf(sources.context().options().clusterId(), id[0] ^ branch);
    return new ArchivePosition(
        id[0],
        new Timeline(options.store(), name, options.keys()),
        new Point(stored.appliedIndex(), stored.revision()));
  }
}
