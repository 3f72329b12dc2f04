// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import io.cairn.archive.format.Item;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.SegmentWriter;
import io.cairn.internal.Scale;
import io.cairn.kernel.ArchiveSources;
import io.cairn.kernel.snapshot.SnapshotReader;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Uploads a base (a full backup) in small steps. A base has the same content as a snapshot that is
 * sent to a member.
 */
@OnLane("archive-base")
final class BaseUpload implements AutoCloseable {
  /**
   * How long a failed upload is retried. The last parts of the snapshot are read from a view of the
   * engine, and endless retries would keep that view open.
   */
  private static final long RETRY_NANOS_MAX = TimeUnit.MINUTES.toNanos(2);

  /**
   * A base backup keeps growing while clients write, so a slow upload might never finish. Once the
   * upload starts to lag, the backup may grow by at most this factor before the upload fails. The
   * factor is sufficient if clients write at no more than 5/6 of the upload rate.
   */
  private static final int GROWTH_MAX = 4;

  private final ArchiveSources sources;
  private final SegmentWriter out;
  private final SnapshotSource snapshot;

  /**
   * The first snapshot part that follows the key-value records. It is held back in this field until
   * all records have been uploaded.
   */
  private @Nullable Bytes firstLaterPart;

  /** The number of objects that contain key records, or -1 until all of them have been uploaded. */
  private int recordParts = -1;

  /** The snapshot's applied index and revisions, known once the whole snapshot has been read. */
  private @Nullable StoredNumbers end;

  private boolean finishing;
  private boolean broken;
  private long millis;
  private long recordBytes;
  private long recordBytesMax = Long.MAX_VALUE;
  private long progressNanos;

  BaseUpload(ArchiveSources sources, SegmentWriter out) throws IOException {
    this.sources = sources;
    this.out = out;
    try {
      this.snapshot = sources.snapshots().send(Bytes.EMPTY);
    } catch (IllegalStateException e) {
      throw new IOException("cannot start a base snapshot, because " + e.getMessage(), e);
    }
    this.progressNanos = sources.nanos();
    out.begin(sources.wallMillis());
  }

  /**
   * Reads a part of the snapshot or uploads an object. After a failure, the next call repeats the
   * step.
   *
   * @return the base once it is complete, otherwise null
   */
  @Nullable Segment step() throws IOException {
    if (end != null && finishing) {
      Point point = new Point(end.appliedIndex(), end.revision());
      return out.finish(Segment.Kind.BASE, point, point, millis);
    }
    if (end != null) {
      out.uploadPart();
      out.add(new Item.RecordParts(recordParts));
      finishing = true;
    } else if (firstLaterPart != null) {
      out.uploadPart();
      recordParts = out.parts();
      out.add(new Item.SnapshotPart(firstLaterPart));
      firstLaterPart = null;
    } else if (out.isFull()) {
      out.uploadPart();
    } else {
      readPart();
    }
    progressNanos = sources.nanos();
    return null;
  }

  /** Whether the object store has accepted a part. */
  boolean hasUploaded() {
    return out.parts() > 0;
  }

  /** Whether a step that has failed should be repeated. */
  boolean mayRetry() {
    return !broken && sources.nanos() - progressNanos < Scale.nanos(RETRY_NANOS_MAX);
  }

  /**
   * Abandons this base backup because of {@code failure}, and tries to delete the parts that were
   * already uploaded.
   */
  void abandon(Exception failure) {
    close();
    try {
      // Keep the parts if the upload of the final object may have begun. The final object may exist
      // even if its upload reported a failure, and it would be unusable without the parts.
      if (!finishing) {
        out.deleteParts();
      }
    } catch (IOException e) {
      failure.addSuppressed(e);
    }
  }

  @Override
  public void close() {
    snapshot.close();
  }

  private void readPart() throws IOException {
    Bytes part;
    try {
      part = snapshot.next();
    } catch (IllegalStateException replaced) {
      broken = true;
      throw new IOException(
          "a snapshot replaced the store during an upload to the archive", replaced);
    }

    Bytes present = Objects.requireNonNull(part);
    if (SnapshotReader.isRecordPart(present)) {
      // The snapshot reflects the store at the time when its last records were read. Any part could
      // hold the last records, so update the timestamp each time.
      millis = sources.wallMillis();
      requireProgress(present.length());
    } else if (recordParts < 0) {
      firstLaterPart = present;
      return;
    }
    out.add(new Item.SnapshotPart(present));
    end = SnapshotReader.findEnd(present).orElse(null);
  }

  private void requireProgress(int partBytes) throws IOException {
    recordBytes += partBytes;
    if (snapshot.fallsBehind()) {
      recordBytesMax = Math.min(recordBytesMax, GROWTH_MAX * recordBytes);
    }
    if (recordBytes > recordBytesMax) {
      broken = true;
      throw new IOException("the object store accepts data more slowly than clients write it");
    }
  }
}
