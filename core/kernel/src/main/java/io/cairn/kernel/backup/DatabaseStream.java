// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.backup;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Streams a backup to a client.
 *
 * <p>All work runs on a lane that may read from the engine, in steps of about 256 KiB, so that
 * other tasks of the lane can run in between. Chunks are produced only on request.
 */
@ThreadSafe
public final class DatabaseStream implements BackupStream {
  private static final long STEP_BYTES = 256 * 1024;

  private final StorageView view;
  private final Lane lane;
  private final EventLog log;
  private final Function<Throwable, StoreException> failures;
  private final Consumer<DatabaseStream> onEnd;
  private final ChunkAssembler chunks = new ChunkAssembler();
  private final DatabaseWriter writer;

  // This state is accessed only on the stream's lane.
  private long sent;
  private boolean ended;

  /**
   * Creates a backup stream for the buckets in {@code sources}, which must be sorted by name.
   *
   * @param view the source of the entries; the stream takes ownership of the view
   * @param lane the lane that reads the entries
   * @param failures reports a read failure, and converts it to the error for the client
   * @param onEnd runs on the lane when the view has been closed
   */
  public DatabaseStream(
      StorageView view,
      List<BucketSource> sources,
      Lane lane,
      EventLog log,
      Function<Throwable, StoreException> failures,
      Consumer<DatabaseStream> onEnd) {
    this.view = view;
    this.lane = lane;
    this.log = log;
    this.failures = failures;
    this.onEnd = onEnd;
    this.writer = new DatabaseWriter(sources, chunks);
  }

  @Override
  public CompletionStage<Chunk> next() {
    CompletableFuture<Chunk> result = new CompletableFuture<>();
    lane.execute(() -> pull(result));
    return result;
  }

  @Override
  public void close() {
    lane.execute(this::end);
  }

  private void pull(CompletableFuture<Chunk> result) {
    if (ended) {
      result.completeExceptionally(new StoreException(new Reason.CallCanceled()));
      return;
    }
    try {
      work();
    } catch (RuntimeException | Error e) {
      end();
      result.completeExceptionally(failures.apply(e));
      return;
    }
    Bytes chunk = chunks.poll();
    if (chunk != null) {
      sent += chunk.length();
      result.complete(new Chunk(writer.fileBytes() - sent, chunk, false));
    } else if (writer.isFinished()) {
      InvariantViolation.check(
          sent == writer.fileBytes(), "the length of a backup equals the announced length");
      end();
      log.info("successfully sent database snapshot to client", field("total-bytes", sent));
      result.complete(new Chunk(0, chunks.digest(), true));
    } else {
      lane.execute(() -> pull(result));
    }
  }

  private void work() {
    if (chunks.isReady() || writer.isFinished()) {
      return;
    }
    boolean measuring = !writer.isMeasured();
    writer.step(STEP_BYTES);
    if (measuring && writer.isMeasured()) {
      log.info("sending database snapshot to client", field("total-bytes", writer.fileBytes()));
    }
    if (writer.isFinished()) {
      chunks.cut();
    }
  }

  private void end() {
    if (!ended) {
      ended = true;
      writer.close();
      view.close();
      onEnd.accept(this);
    }
  }
}
