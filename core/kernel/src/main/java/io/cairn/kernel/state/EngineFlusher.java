// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.state;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.records.RecentCursor;
import io.cairn.kernel.records.RecentLog;
import io.cairn.kernel.records.RecentView;
import io.cairn.kernel.records.RecordCache;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Flushes published state to the engine. One commit covers many batches of entries.
 *
 * <p>The committed data is always a prefix of the applied entries. It includes their records, their
 * changes to the small tables, and the matching applied index. There are two exceptions. An entry
 * that is too large for one commit is split. An entry that is too large for the heap is partly
 * committed while it is still being applied ({@link #flushAhead}). The records of a partly
 * committed entry lie beyond the stored revision, so scans of the engine stop before them, and
 * recovery removes them. A durability barrier is issued once enough bytes have been written to the
 * engine or the consensus log to justify the barrier's cost. The log may be truncated only after a
 * barrier. Crash recovery loads all entries since the last barrier into memory.
 *
 * <p>A state is held back until its entries are durable in the consensus log ({@link #logged}), so
 * the engine is never ahead of the log. The state's records may be committed earlier, like those of
 * a large entry.
 *
 * <p><b>Threads.</b> {@link #submit}, {@link #makeRoom} and {@link #flushAhead} are called by the
 * lane that publishes. Commits run on the flush lane. If the publishing lane is too far ahead it
 * makes a commit itself instead of waiting. A lock serializes commits.
 */
@ThreadSafe
public final class EngineFlusher implements FlushedEngine {
  /** The size of a log entry without its command. */
  private static final long ENTRY_BYTES = 64;

  /**
   * How long {@link #scheduleBarrier} delays its barrier. Under load, ordinary writes trigger a
   * barrier before this delay has passed.
   */
  private static final long BARRIER_DELAY_NANOS = 5_000_000_000L;

  private record Waiter(long sequence, CompletableFuture<Void> flushed) {}

  private final PublishedEngine readable;
  private final RecentLog recent;
  private final RecordCache cache;
  private final Scheduler scheduler;
  private final Lane lane;
  private final KernelOptions.Flush options;
  private final Throttling throttling;
  private final Consumer<StorageException.Damaged> whenDamaged;

  // The states waiting to be flushed (in order of publication), the callers that wait for a flush,
  // and the total size of the queued states. These fields are guarded by `queue`.
  private final ArrayDeque<FlushUnit> queue = new ArrayDeque<>();
  private final ArrayDeque<Waiter> waiters = new ArrayDeque<>();
  private long submitted;
  private long announced;
  private long queuedOperations;
  // Written under the queue's lock. The publishing lane reads this field without the lock, because
  // a stale value only delays a commit.
  private volatile long queuedMutationBytes;
  private boolean isFlushRequested;
  private boolean timed;
  private State newest;

  /**
   * The index of the last entry that is durable in the consensus log. It stays at Long.MAX_VALUE
   * unless the consensus engine reports an index.
   */
  private volatile long loggedIndex = Long.MAX_VALUE;

  /**
   * Whether the latest commit left states in the queue because their entries are not yet durable in
   * the consensus log.
   */
  private boolean isHoldingBack;

  // The lock that guards the fields below. It is held during engine calls, and must not be acquired
  // while `queue` is held.
  private final Object commits = new Object();
  private StorageEngine engine;
  private long committedIndex;
  private final LongAdder commitCount = new LongAdder();
  private long bytesSinceBarrier;
  // The bytes written to the consensus log since the last barrier. They include entries that write
  // no record, such as failed comparisons.
  private long logBytesSinceBarrier;
  private long flushedSequence;
  private RecentView committedRecords;

  // The last index that is durable in the engine. Written under {@code commits} and read by any
  // thread; a stale value only delays log truncation.
  private volatile long durableIndex;
  // The number of durability barriers so far. It is written under `commits`. Any thread may compare
  // two readings to learn whether a barrier occurred in between.
  private volatile long barrierCount;
  // Written under `commits`. A stale value makes the store look fuller.
  private volatile long committedPutBytes;

  /**
   * Creates a flusher that starts from the currently published state. That state must already be
   * fully written to its engine.
   *
   * @param whenDamaged is called when a reader finds that the engine is damaged
   */
  public EngineFlusher(
      StatePublisher statePublisher,
      RecentLog recent,
      RecordCache cache,
      Scheduler scheduler,
      KernelOptions.Flush options,
      Throttling throttling,
      Consumer<StorageException.Damaged> whenDamaged) {
    State recovered = statePublisher.state();
    this.engine = recovered.store().engine();
    this.readable = new PublishedEngine(statePublisher);
    this.recent = recent;
    this.cache = cache;
    this.scheduler = scheduler;
    this.lane = scheduler.lane("flush");
    this.options = options;
    this.throttling = throttling;
    this.whenDamaged = whenDamaged;
    this.newest = recovered;
    this.committedRecords = recovered.recent();
    cache.replacedAll(committedRecords.firstRevision());
    this.committedPutBytes = recovered.index().putBytes();
    this.committedIndex = recovered.appliedIndex();
    // The engine's recovered state is not guaranteed to survive another crash (S4), so the log must
    // not be truncated before the first barrier. Issue that barrier at once. It is cheap, since
    // nothing has been written yet.
    this.durableIndex = 0;
    this.bytesSinceBarrier = ENTRY_BYTES;
    lane.execute(this::barrierNow);
  }

  /**
   * Announces that a state is about to be submitted, so that {@link #flush} waits for that state
   * too. Call this method before publishing the state, because another thread may request a flush
   * between the publication and {@link #submit}.
   */
  public void announce() {
    synchronized (queue) {
      announced = submitted + 1;
    }
  }

  /**
   * Queues a published state for the engine. The flusher takes ownership of {@code mutations}.
   *
   * @param commandBytes the total size of the commands applied since the previous state
   */
  public void submit(State state, List<Mutation> mutations, long commandBytes) {
    synchronized (queue) {
      FlushUnit unit = FlushUnit.of(state, newest.revision(), mutations, commandBytes, ++submitted);
      queue.add(unit);
      count(unit, 1);
      newest = state;
      scheduleFlush(!waiters.isEmpty() && waiters.getLast().sequence() == submitted);
    }
  }

  /**
   * Adds the size of a flush unit to the queue's size, or subtracts it. The caller holds the
   * queue's lock.
   */
  @SuppressWarnings("NonAtomicVolatileUpdate")
  private void count(FlushUnit unit, int sign) {
    queuedOperations += sign * unit.operations();
    if (unit.mutationBytes() != 0) {
      queuedMutationBytes += sign * unit.mutationBytes();
    }
  }

  /**
   * Schedules a commit. The commit starts immediately if {@code isAwaited} is true or enough data
   * is queued. The queue's lock must be held.
   */
  private void scheduleFlush(boolean isAwaited) {
    if (isAwaited
        || queuedOperations >= options.operations()
        || recent.unflushedBytes() >= options.bytes()) {
      requestFlush();
    } else if (!timed) {
      timed = true;
      var _ = scheduler.after(options.millis() * 1_000_000L, lane, this::runTimed);
    }
  }

  /**
   * Records that the consensus log is durable up to {@code index}, so states up to that entry may
   * be committed to the engine. Any thread may call this method.
   */
  public void logged(long index) {
    synchronized (queue) {
      loggedIndex = index;
      if (isHoldingBack) {
        isHoldingBack = false;
        scheduleFlush(!waiters.isEmpty());
      }
    }
  }

  /**
   * Whether the queue can take more states. States wait in the queue until their entries are
   * durable ({@link #logged}). Any thread may call this method.
   */
  public boolean canHoldMore() {
    return queuedMutationBytes <= options.unflushedBytesMax();
  }

  /**
   * Commits to the engine on the calling lane if the unflushed bytes exceed their configured limit.
   */
  public void makeRoom() {
    long bytes = recent.unflushedBytes() + queuedMutationBytes;
    if (bytes > options.unflushedBytesMax()) {
      throttling.await(this::flushNow);
    }
  }

  /**
   * Whether the recent log holds more unflushed bytes than allowed, counting up to {@code
   * position}.
   */
  public boolean isBehind(long position) {
    return position - recent.flushedPosition() > options.unflushedBytesMax();
  }

  /**
   * Commits the published states whose entries are durable in the log, and then commits the
   * remaining records in {@code unpublished}. The commits run on the calling lane.
   */
  @OnLane("apply")
  public void flushAhead(RecentView unpublished) {
    throttling.await(() -> commitAhead(unpublished));
  }

  /** Runs {@code action} while no commit is in progress. */
  public void whileIdle(Runnable action) {
    synchronized (commits) {
      action.run();
    }
  }

  private void commitAhead(RecentView unpublished) {
    synchronized (commits) {
      commitQueued();
      long position = recent.flushedPosition();
      RecentCursor cursor = unpublished.fromPosition(position);
      EngineBatch batch = new EngineBatch();
      while (cursor.next()) {
        position = cursor.end();
        batch.add(cursor);
        if (batch.isFull()) {
          batch.commit(null, position);
        }
      }
      if (position > recent.flushedPosition()) {
        batch.commit(null, position);
      }
    }
    // Callers that wait on flush() need not be notified here. Each call of flush() wakes the flush
    // lane, which completes the caller's future.
  }

  /**
   * Schedules a durability barrier in five seconds. It is skipped if another barrier occurs first,
   * so repeated calls add at most one barrier in five seconds. This method is called after a
   * compaction. Some engines free space by merging files, so a barrier must first write the
   * compaction's deletions to a file. A barrier normally occurs once enough bytes have been
   * written, but the deletions are too small to trigger one.
   */
  public void scheduleBarrier() {
    long seen = barrierCount;
    var _ = scheduler.after(BARRIER_DELAY_NANOS, lane, () -> barrierUnlessDone(seen));
  }

  /** Returns the number of records and mutations that are waiting to be flushed to the engine. */
  public long queuedOperations() {
    synchronized (queue) {
      return queuedOperations;
    }
  }

  @Override
  public CompletableFuture<Void> flush() {
    synchronized (queue) {
      CompletableFuture<Void> flushed = new CompletableFuture<>();
      waiters.add(new Waiter(Math.max(submitted, announced), flushed));
      requestFlush();
      return flushed;
    }
  }

  /**
   * Flushes all submitted states and makes them durable. The future completes on the flush lane.
   */
  public CompletableFuture<Void> flushDurably() {
    CompletableFuture<Void> durable = new CompletableFuture<>();
    Runnable barrier =
        () -> {
          barrierNow();
          durable.complete(null);
        };
    var _ = flush().thenRun(() -> lane.execute(barrier));
    return durable;
  }

  @Override
  public StorageEngine engine() {
    return readable;
  }

  @Override
  public long durableIndex() {
    return durableIndex;
  }

  /** The last index that was reported to {@link #logged}. Any thread may call this method. */
  public long loggedIndex() {
    return loggedIndex;
  }

  /** The {@code putBytes} of the key index in the newest state that the engine has. */
  public long committedPutBytes() {
    return committedPutBytes;
  }

  /** The number of commits to the engine so far. */
  public long commitCount() {
    return commitCount.sum();
  }

  @Override
  public void damaged(StorageException.Damaged damage) {
    whenDamaged.accept(damage);
  }

  /** The number of durability barriers so far. */
  public long barrierCount() {
    return barrierCount;
  }

  /**
   * Continues from a received snapshot, which replaces the current state. Changes that are still
   * queued are dropped, because the snapshot includes them. After this method returns, the flusher
   * commits nothing to the old engine.
   *
   * @param installed creates the new state, which must be durable in its store and have an empty
   *     recent log
   * @return the value to pass to {@link #installed} once the new state has been published
   */
  @OnLane("apply")
  public long install(Supplier<State> installed) {
    synchronized (commits) {
      State state = installed.get();
      engine = state.store().engine();
      committedRecords = state.recent();
      cache.replacedAll(committedRecords.firstRevision());
      committedPutBytes = state.index().putBytes();
      committedIndex = state.appliedIndex();
      durableIndex = state.appliedIndex();
      bytesSinceBarrier = 0;
      logBytesSinceBarrier = 0;
      synchronized (queue) {
        queue.clear();
        queuedOperations = 0;
        queuedMutationBytes = 0;
        newest = state;
        return submitted;
      }
    }
  }

  /**
   * Releases the callers that are still waiting for a flush after {@link #install} has dropped the
   * queued batches.
   */
  @OnLane("apply")
  public void installed(long sequence) {
    synchronized (commits) {
      flushedSequence = Math.max(flushedSequence, sequence);
    }
    release(sequence);
  }

  /** Commits everything and makes it durable, on the calling thread. */
  public void makeDurable() {
    flushNow();
    barrierNow();
  }

  private void barrierNow() {
    synchronized (commits) {
      barrier();
    }
  }

  private void barrierUnlessDone(long seen) {
    synchronized (commits) {
      if (barrierCount == seen) {
        barrier();
      }
    }
  }

  private void requestFlush() {
    if (!isFlushRequested) {
      isFlushRequested = true;
      lane.execute(this::run);
    }
  }

  private void run() {
    synchronized (queue) {
      isFlushRequested = false;
    }
    flushNow();
  }

  private void runTimed() {
    synchronized (queue) {
      timed = false;
    }
    flushNow();
  }

  private void flushNow() {
    long done;
    synchronized (commits) {
      commitQueued();
      done = flushedSequence;
    }
    release(done);
  }

  /**
   * Commits the queued batches whose entries are durable in the consensus log. The caller holds the
   * commit lock.
   */
  private void commitQueued() {
    List<FlushUnit> units = new ArrayList<>();
    RecentView records;
    synchronized (queue) {
      while (!queue.isEmpty() && queue.getFirst().appliedIndex() <= loggedIndex) {
        units.add(queue.removeFirst());
        count(units.getLast(), -1);
      }
      isHoldingBack = !queue.isEmpty();
      records = newest.recent();
    }
    if (!units.isEmpty()) {
      cache.dropped(committedRecords, records);
      committedRecords = records;
      commit(units, records);
      flushedSequence = units.getLast().sequence();
    }
  }

  /**
   * Notifies the callers that are waiting for flush units up to and including {@code sequence}.
   * Their futures are completed outside the lock.
   */
  private void release(long sequence) {
    List<Waiter> ready = new ArrayList<>();
    synchronized (queue) {
      @Nullable Waiter next = waiters.peek();
      while (next != null && next.sequence() <= sequence) {
        ready.add(waiters.remove());
        next = waiters.peek();
      }
    }
    for (Waiter waiter : ready) {
      waiter.flushed().complete(null);
    }
  }

  private void commit(List<FlushUnit> units, RecentView records) {
    long position = recent.flushedPosition();
    RecentCursor cursor = records.fromPosition(Math.min(position, records.end()));
    EngineBatch batch = new EngineBatch();
    // The last flush unit that ends within the current batch, or null if there is none yet.
    @Nullable FlushUnit whole = null;
    for (FlushUnit unit : units) {
      while (position < unit.end()) {
        if (batch.isFull()) {
          batch.commit(whole, position);
          whole = null;
        }
        InvariantViolation.check(cursor.next(), "the recent log holds all unflushed records");
        position = cursor.end();
        batch.add(cursor);
      }
      unit.mutations().forEach(batch.mutations::add);
      logBytesSinceBarrier += unit.commandBytes();
      whole = unit;
      if (batch.isFull()) {
        batch.commit(whole, position);
        whole = null;
      }
    }
    if (whole != null) {
      batch.commit(whole, position);
    }
  }

  private void barrier() {
    if (bytesSinceBarrier > 0) {
      engine.barrier();
      bytesSinceBarrier = 0;
      logBytesSinceBarrier = 0;
      durableIndex = committedIndex;
      countBarrier();
    }
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Written under `commits` only.
  private void countBarrier() {
    barrierCount++;
  }

  /** The content of one commit. */
  private final class EngineBatch {
    private final CommitBatch mutations = new CommitBatch();

    void add(RecentCursor cursor) {
      mutations.addRecord(cursor.main(), cursor.sub(), cursor.isTombstone(), cursor.stored());
    }

    boolean isFull() {
      return mutations.size() >= options.operations() || mutations.recordBytes() >= options.bytes();
    }

    /**
     * Commits the records up to {@code position}. The argument {@code state} is null if the commit
     * ends in the middle of a flush unit.
     */
    void commit(@Nullable FlushUnit state, long position) {
      bytesSinceBarrier += mutations.recordBytes() + ENTRY_BYTES;
      if (state != null) {
        addMeta(mutations, state);
        long entryBytes = ENTRY_BYTES * (state.appliedIndex() - committedIndex);
        bytesSinceBarrier += entryBytes;
        logBytesSinceBarrier += entryBytes;
      }
      engine.commit(mutations);
      recent.flushed(position);
      commitCount.increment();
      if (state != null) {
        committedIndex = state.appliedIndex();
        committedPutBytes = state.putBytes();
      }
      mutations.clear();
      if (state != null
          && Math.max(bytesSinceBarrier, logBytesSinceBarrier) >= options.barrierBytes()) {
        barrier();
      }
    }
  }

  private static void addMeta(List<Mutation> mutations, FlushUnit state) {
    mutations.add(number(Tables.APPLIED_INDEX, state.appliedIndex()));
    mutations.add(number(Tables.APPLIED_TERM, state.appliedTerm()));
    mutations.add(number(Tables.REVISION, state.revision()));
    mutations.add(number(Tables.COMPACTION_FLOOR, state.compactRevision()));
  }

  /** Returns the mutation that stores a number in {@link Tables#META}. */
  public static Mutation number(Bytes key, long value) {
    return new Mutation.Put(
        Tables.META, key, Bytes.of(ByteBuffer.allocate(Long.BYTES).putLong(value).array()));
  }
}
