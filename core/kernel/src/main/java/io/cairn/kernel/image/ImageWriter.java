// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import io.cairn.internal.Scale;
import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.LeafEncoder;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateStore;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Writes one image into a temporary file, and then puts it in place of the previous image. */
@OnLane("owner")
final class ImageWriter {
  /** The outcome of {@link #writeFrame}. */
  enum Progress {
    MORE,
    COMPLETE,
    /** A compaction or a snapshot has been applied, so this image cannot be completed. */
    OBSOLETE
  }

  private final StatePublisher states;
  private final ImageLocation location;
  private final StateStore store;
  private final long from;
  private final long compacted;
  private final long scanCost;
  private final LeafEncoder encoder;
  private final ByteBuffer piece =
      ByteBuffer.allocate(
          Math.max(LeafEncoder.ITEM_BYTES_MAX, Scale.bytes(ImageFrames.CONTENT_BYTES_MAX)));
  private final DiskFile file;
  private final ImageFrames frames;
  private long to;

  /**
   * Creates the temporary file.
   *
   * @param first a published state in which all compacted records have been freed
   */
  ImageWriter(StatePublisher states, State first, ImageLocation location, long scanCost)
      throws IOException {
    this.states = states;
    this.location = location;
    this.store = first.store();
    this.from = first.revision();
    this.compacted = first.compactRevision();
    this.scanCost = scanCost;
    this.encoder = new LeafEncoder(store.index());
    location.disk().remove(ImageLocation.TEMPORARY);
    this.file = location.disk().create(ImageLocation.TEMPORARY);
    this.frames = new ImageFrames(file);
  }

  /** The size of the file so far. */
  long bytes() {
    return frames.position();
  }

  /**
   * Copies the next leaf pages of the index from the newest published state, and writes them as one
   * frame. The state is unpinned before the write begins.
   */
  Progress writeFrame() throws IOException {
    State state;
    IndexView view;
    do {
      state = states.state();
      if (state.store() != store || state.compactRevision() != compacted) {
        return Progress.OBSOLETE;
      }
      view = store.index().tryView(state.index());
    } while (view == null);
    boolean more;
    try {
      more = encoder.encode(view, piece.clear());
    } finally {
      view.close();
    }
    to = state.revision();
    frames.append(piece.flip());
    return more ? Progress.MORE : Progress.COMPLETE;
  }

  void sync() throws IOException {
    file.sync();
  }

  /**
   * Writes the header. Call this method after the last frame has been written.
   *
   * @return the header; null if a snapshot has replaced the store, or if the engine has not reached
   *     the newest revision in the image
   */
  @Nullable ImageHeader writeHeader() throws IOException {
    try (StorageView view = store.tryView()) {
      if (view == null || StoredNumbers.of(view).revision() < to) {
        return null;
      }
      int anchor = ImageHeader.anchorOf(view, to);
      ImageHeader header =
          new ImageHeader(
              location.owner(), from, to, compacted, anchor, scanCost, frames.checksum());
      header.write(file, encoder.version());
      return header;
    }
  }

  /**
   * Replaces the previous image. A power failure may undo the rename, which only makes the next
   * startup slower.
   */
  void rename() throws IOException {
    file.close();
    location.disk().rename(ImageLocation.TEMPORARY, ImageLocation.PATH);
  }

  /** Removes the temporary file. */
  void discard() throws IOException {
    try (file) {
      location.disk().remove(ImageLocation.TEMPORARY);
    }
  }
}
