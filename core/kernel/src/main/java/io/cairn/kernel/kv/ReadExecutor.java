// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.Scale;
import io.cairn.kernel.range.RecordSource;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.state.ReadLanes;
import io.cairn.kernel.state.RecordReader;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Executes reads of the published state. Short ranges in memory are read on the caller's thread.
 * All other reads run on a read lane in chunks, and stop if the caller is no longer waiting.
 */
@ThreadSafe
final class ReadExecutor {
  /** The maximum number of keys that a read on the caller's thread may visit. */
  static final int SHORT_KEYS = 256;

  /** The size limit for responses that are built on the caller's thread. */
  private static final int SHORT_BYTES = 64 << 10;

  /**
   * The number of bytes that a read may collect without reserving memory. This allowance ensures
   * that small reads never wait for large ones.
   */
  static final long FREE_BYTES = 64 << 10;

  /**
   * The maximum number of attempts to read the newest state. A read is retried if a compaction
   * removes its revision.
   */
  private static final int ATTEMPTS = 3;

  /** A read operation that runs against a single published state. */
  @FunctionalInterface
  interface Read<R> {
    /**
     * Executes the read. This method may run more than once, each time from the start.
     *
     * @return null if {@code records} could not supply a record, or if the read is too long for a
     *     thread that must not block ({@link Records#isShort})
     */
    @Nullable R run(StateView view, Records records);
  }

  /** The source of a read's records. */
  interface Records extends RecordSource {
    /** Whether the read is on a thread that must not block. */
    boolean isShort();

    /** The memory that has been reserved for the records. */
    long taken();
  }

  private final StatePublisher statePublisher;
  private final RecordReader records;
  private final ReadLanes lanes;
  private final RevisionPins pins;
  private final EventLog log;

  ReadExecutor(
      StatePublisher statePublisher,
      RecordReader records,
      ReadLanes lanes,
      RevisionPins pins,
      EventLog log) {
    this.statePublisher = statePublisher;
    this.records = records;
    this.lanes = lanes;
    this.pins = pins;
    this.log = log;
  }

  /**
   * Reads the newest state. The read must reserve memory if its response is large. If too little
   * memory is free, the read waits and then starts again.
   */
  <R> CompletableFuture<R> run(Caller caller, Read<R> read) {
    CompletableFuture<R> done = tryShort(read);
    if (done != null) {
      return done;
    }
    CompletableFuture<R> future = new CompletableFuture<>();
    lanes.next().execute(() -> runOnLane(caller, read, future));
    return future;
  }

  /**
   * Tries to read a short range from memory, on the caller's thread. Returns null if the read must
   * run on a lane instead, for example because the range is too long or is not in memory.
   */
  <R> @Nullable CompletableFuture<R> tryShort(Read<R> read) {
    try (StateView view = StateView.pin(statePublisher)) {
      R result = read.run(view, new InMemory());
      return result == null ? null : CompletableFuture.completedFuture(result);
    } catch (StoreException refusal) {
      // A concurrent compaction can cause a "compacted" error even for the newest revision. Return
      // null, so that the read is retried on a lane.
      return refusal.reason() instanceof Reason.Compacted
          ? null
          : CompletableFuture.failedFuture(refusal);
    }
  }

  /**
   * Keeps {@code revision} readable for a multi-part response until the pin is closed or the call
   * ends.
   *
   * @throws StoreException if the revision has been compacted already
   */
  RevisionPins.Pin pin(Caller caller, long revision) {
    RevisionPins.Pin pin = pins.pin(revision);
    caller.call().onEnd(pin::close);
    return pin;
  }

  /**
   * Receives the outcome of reading one part of a response. Either {@code part} or {@code failure}
   * is null.
   */
  @FunctionalInterface
  interface PartTaker<R> {
    void take(@Nullable R part, @Nullable StoreException failure);
  }

  /**
   * Reads one part of a response on a read lane, and calls {@code taker} on that lane. No memory is
   * reserved, because the size of a part is bounded.
   */
  <R> void readPart(Caller caller, Read<R> read, PartTaker<R> taker) {
    lanes
        .next()
        .execute(() -> {
          R part = null;
          StoreException failure = null;
          try (StateView view = StateView.pin(statePublisher)) {
            part = read.run(view, new Anywhere(caller, false));
          } catch (StoreException refusal) {
            failure = refusal;
          } catch (RuntimeException | Error bug) {
            failure = report(bug);
          }
          try {
            taker.take(part, failure);
          } catch (RuntimeException | Error bug) {
            taker.take(null, report(bug));
          }
        });
  }

  /**
   * Reads a part that has not been requested yet. The result is empty if memory is short or the
   * read is refused, because the call still holds its previous part and so must not wait.
   */
  <R> CompletableFuture<Optional<R>> readAhead(Caller caller, Read<R> read) {
    CompletableFuture<Optional<R>> future = new CompletableFuture<>();
    lanes
        .next()
        .execute(() -> {
          Anywhere gathered = new Anywhere(caller, true);
          try (StateView view = StateView.pin(statePublisher)) {
            future.complete(Optional.ofNullable(read.run(view, gathered)));
          } catch (MemoryUnavailable | StoreException notNow) {
            gathered.giveBack();
            future.complete(Optional.empty());
          } catch (RuntimeException | Error bug) {
            future.completeExceptionally(report(bug));
          }
        });
    return future;
  }

  /** Thrown when the read needs more memory than is free. This exception never leaves the class. */
  private static final class MemoryUnavailable extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** The minimum memory that the read needs. */
    private final long bytes;

    MemoryUnavailable(long bytes) {
      super(null, null, false, false);
      this.bytes = bytes;
    }
  }

  private <R> void runOnLane(Caller caller, Read<R> read, CompletableFuture<R> future) {
    try {
      future.complete(attempt(caller, read));
    } catch (MemoryUnavailable more) {
      CompletionStage<Void> room = caller.call().room().await(more.bytes);
      room.whenComplete((there, refusal) -> {
        if (refusal != null) {
          future.completeExceptionally(StoreFutures.unwrapped(refusal));
        } else {
          lanes.next().execute(() -> runOnLane(caller, read, future));
        }
      });
    } catch (StoreException refusal) {
      future.completeExceptionally(refusal);
    } catch (RuntimeException | Error bug) {
      future.completeExceptionally(report(bug));
    }
  }

  private <R> R attempt(Caller caller, Read<R> read) {
    for (int attempt = 1; ; attempt++) {
      Anywhere gathered = new Anywhere(caller, true);
      try (RevisionPins.Pin _ = pins.pinAll();
          StateView view = StateView.pin(statePublisher)) {
        return Objects.requireNonNull(read.run(view, gathered));
      } catch (StoreException refusal) {
        gathered.giveBack();
        // Retry only if the revision was compacted. The retry helps a read of the newest state,
        // which moves on to a newer revision. A read at a fixed revision just fails again.
        if (!(refusal.reason() instanceof Reason.Compacted) || attempt == ATTEMPTS) {
          throw refusal;
        }
      }
    }
  }

  /** Logs the error, and returns an internal error for the client. */
  StoreException report(Throwable bug) {
    StringWriter trace = new StringWriter();
    bug.printStackTrace(new PrintWriter(trace));
    log.log(Level.ERROR, "a request failed", EventLog.field("stacktrace", trace.toString()));
    return new StoreException(new Reason.Internal(bug.toString()));
  }

  /** Supplies records from memory only. It gives up as soon as a record is missing there. */
  private final class InMemory implements Records {
    private long bytes;

    @Override
    public boolean isShort() {
      return true;
    }

    @Override
    public long taken() {
      return 0;
    }

    @Override
    public boolean gathered(long bytes) {
      this.bytes += bytes;
      return this.bytes <= Scale.bytes(SHORT_BYTES);
    }

    @Override
    public boolean fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
      return records.tryRead(mains, subs, count, into);
    }
  }

  /** A source of records that reserves memory for the response and may read from the engine. */
  private final class Anywhere implements Records {
    private final Caller caller;
    private final boolean counted;
    private long gathered;
    private long taken;

    /**
     * Creates a source of records for a read by {@code caller}.
     *
     * @param counted whether memory has to be reserved for the records
     */
    Anywhere(Caller caller, boolean counted) {
      this.caller = caller;
      this.counted = counted;
    }

    @Override
    public long taken() {
      return taken;
    }

    /** Releases the reserved memory after the read has failed. */
    void giveBack() {
      caller.call().room().giveBack(taken);
      taken = 0;
    }

    @Override
    public boolean isShort() {
      return false;
    }

    @Override
    public boolean fetch(long[] mains, int[] subs, int count, @Nullable Bytes[] into) {
      resume();
      records.read(mains, subs, count, into);
      for (int i = 0; i < count; i++) {
        if (into[i] == null) {
          throw new StoreException(new Reason.Compacted(statePublisher.state().compactRevision()));
        }
      }
      return true;
    }

    @Override
    public boolean gathered(long bytes) {
      resume();
      take(bytes);
      return true;
    }

    private void resume() {
      if (caller.call().ended()) {
        throw new StoreException(new Reason.CallCanceled());
      }
    }

    private void take(long bytes) {
      gathered += bytes;
      long untaken = gathered - Scale.bytes(FREE_BYTES) - taken;
      if (!counted || untaken <= 0) {
        return;
      }
      if (!caller.call().room().takeInLine(untaken)) {
        throw new MemoryUnavailable(gathered);
      }
      taken += untaken;
    }
  }
}
