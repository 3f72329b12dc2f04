// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Journal;
import io.cairn.consensuspostgres.journal.StoredSnapshot;
import io.cairn.internal.InvariantViolation;
import io.cairn.internal.Scale;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.consensus.SnapshotSource;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Copies snapshots between the state machine and the journal, one at a time (C13-C15). */
@OnLane("snapshot")
final class Snapshots {
  private static final int CHUNK_BYTES = 128 << 10;

  /**
   * The chunk size to use when an upload is slower than the incoming writes. A chunk must be larger
   * than a batch of log entries. Otherwise the log would grow faster than the snapshot is uploaded.
   */
  private static final int HURRIED_CHUNK_BYTES = 4 << 20;

  private static final long NANOS_PER_SECOND = 1_000_000_000;

  private final Journal journal;
  private final StateMachine machine;
  private final Applier applier;
  private final JournalConsensus.Environment environment;
  private final Lane lane;
  private final long bytesPerSecondMax;

  /** Takes the size of each chunk after which the upload is overdue. */
  private final IntConsumer whenOverdue;

  private @Nullable SnapshotSource source;
  private @Nullable SnapshotSink sink;
  private boolean stopped;

  Snapshots(
      Journal journal,
      StateMachine machine,
      Applier applier,
      JournalConsensus.Environment environment,
      Lane lane,
      long bytesPerSecondMax,
      IntConsumer whenOverdue) {
    this.journal = journal;
    this.machine = machine;
    this.applier = applier;
    this.environment = environment;
    this.lane = lane;
    this.bytesPerSecondMax = bytesPerSecondMax;
    this.whenOverdue = whenOverdue;
  }

  /**
   * Uploads a snapshot of the member's state to the journal. {@code epoch} is the journal epoch on
   * which that state is based.
   */
  @OnLane("any")
  CompletionStage<StoredSnapshot> store(long id, long epoch, UploadPacer pacer) {
    Upload upload = new Upload(id, epoch, pacer);
    then(journal.beginSnapshot(id), upload.done, _ -> upload.begin());
    return upload.done;
  }

  /**
   * Replaces the member's state with a snapshot from the journal. The returned stage completes on
   * the apply lane.
   */
  @OnLane("any")
  CompletionStage<AppliedPoint> load(StoredSnapshot snapshot) {
    CompletableFuture<AppliedPoint> done = new CompletableFuture<>();
    then(
        journal.readChunk(snapshot.id(), 0),
        done,
        first -> {
          // A stored snapshot is always read from its beginning.
          SnapshotSink opened = machine.receiveSnapshot();
          sink = opened;
          accept(snapshot, 0, first, opened, done);
        });
    return done;
  }

  /** Aborts the snapshot transfer, and then runs {@code next} on the snapshot lane. */
  @OnLane("any")
  void stop(Runnable next) {
    lane.execute(() -> {
      stopped = true;
      close();
      next.run();
    });
  }

  private void accept(
      StoredSnapshot snapshot,
      int number,
      Bytes chunk,
      SnapshotSink into,
      CompletableFuture<AppliedPoint> done) {
    boolean isLast = number + 1 == snapshot.chunks();
    // Prefetch the next chunk while this chunk is processed.
    CompletionStage<Bytes> next = isLast ? null : journal.readChunk(snapshot.id(), number + 1);
    BatchFormat.decode(chunk).forEach(part -> into.accept(part.payload()));
    if (next != null) {
      then(next, done, data -> accept(snapshot, number + 1, data, into, done));
      return;
    }
    AppliedPoint point = into.complete();
    InvariantViolation.check(
        point.index() == snapshot.index(),
        "a loaded snapshot has the index that was stored with it");
    sink = null;
    applier.install(into, point, () -> done.complete(point));
  }

  /**
   * Runs {@code step} on the snapshot lane once {@code stage} succeeds. A failure aborts the
   * snapshot transfer but does not stop the member.
   */
  private <T> void then(CompletionStage<T> stage, CompletableFuture<?> done, Consumer<T> step) {
    lane.whenDone(
        stage,
        (result, failure) -> {
          if (stopped) {
            return;
          }
          Throwable problem = failure;
          if (problem == null) {
            try {
              step.accept(result);
              return;
            } catch (RuntimeException e) {
              problem = e;
            }
          }
          close();
          done.completeExceptionally(problem);
        });
  }

  private void close() {
    SnapshotSource openSource = source;
    SnapshotSink openSink = sink;
    source = null;
    sink = null;
    if (openSource != null) {
      openSource.close();
    }
    if (openSink != null) {
      openSink.close();
    }
  }

  /** The progress of storing one snapshot. */
  private final class Upload {
    private final CompletableFuture<StoredSnapshot> done = new CompletableFuture<>();
    private final long id;
    private final long epoch;
    private final UploadPacer pacer;
    private int chunks;
    private long bytes;

    Upload(long id, long epoch, UploadPacer pacer) {
      this.id = id;
      this.epoch = epoch;
      this.pacer = pacer;
    }

    void begin() {
      SnapshotSource opened = machine.sendSnapshot(Bytes.EMPTY);
      source = opened;
      writeNext(opened);
    }

    private void writeNext(SnapshotSource from) {
      long begun = environment.time().nanos();
      List<Entry> parts = new ArrayList<>();
      Bytes part = Bytes.EMPTY;
      int room =
          Scale.bytes(
              from.fallsBehind() || pacer.isOverdue(bytes) ? HURRIED_CHUNK_BYTES : CHUNK_BYTES);
      while (room > 0 && (part = from.next()) != null) {
        parts.add(new Entry(part, null));
        room -= part.length();
      }
      Bytes chunk = BatchFormat.encode(parts);
      bytes += chunk.length();
      CompletionStage<Void> written = journal.writeChunk(id, chunks++, chunk);
      if (part == null) {
        StoredSnapshot whole = new StoredSnapshot(id, from.point().index(), chunks, bytes);
        close();
        then(
            written,
            done,
            _ -> then(journal.completeSnapshot(whole, epoch), done, _ -> done.complete(whole)));
        return;
      }
      then(
          written,
          done,
          _ -> {
            boolean isOverdue = pacer.isOverdue(bytes);
            if (isOverdue) {
              whenOverdue.accept(chunk.length());
            }
            long pause =
                isOverdue || from.fallsBehind()
                    ? 0
                    : pauseNanos(chunk, environment.time().nanos() - begun);
            then(after(pause), done, _ -> writeNext(from));
          });
    }

    private long pauseNanos(Bytes chunk, long tookNanos) {
      long nanosMin =
          bytesPerSecondMax > 0 ? chunk.length() * NANOS_PER_SECOND / bytesPerSecondMax : 0;
      return Math.max(nanosMin - tookNanos, pacer.pauseNanos(bytes, tookNanos));
    }

    private CompletionStage<Void> after(long delay) {
      CompletableFuture<Void> reached = new CompletableFuture<>();
      if (delay > 0) {
        var _ = environment.scheduler().after(delay, lane, () -> reached.complete(null));
      } else {
        reached.complete(null);
      }
      return reached;
    }
  }
}
