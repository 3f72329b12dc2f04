// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.process;

import io.cairn.environment.SystemMemory;
import io.cairn.kernel.options.KernelOptions;

/**
 * Divides the memory budget. Half of the budget is heap, and the launcher sizes the heap
 * accordingly. If the JVM has a larger heap, the excess is not used. This class divides the heap,
 * and gives the storage engine and the cache up to three eighths of the budget outside the heap.
 *
 * <p>Without a configured budget, the largest heap is only a ceiling. The limits on clients follow
 * it. Caches and buffers fill under any load, so they keep the sizes of a small heap.
 *
 * @param kernel the kernel's shares
 * @param unflushedBytes the limit on published state that has not been flushed to the engine
 * @param engineBytes the engine's caches and buffers
 * @param waitingBytes the limit on the total size of proposals that are waiting to be logged or
 *     applied. Further proposals are refused. A proposal uses twice its size in memory, because its
 *     request is retained too. A separate limit applies to large requests that have not been
 *     proposed yet
 * @param waitingProposals the limit on the number of waiting proposals, which matters for small
 *     proposals: each client call takes {@link #CALL_BYTES}
 * @param clientBytes the memory that all client connections may hold, on the heap and in network
 *     buffers.
 * @param dataBytesMax the largest quota that memory permits; {@link Long#MAX_VALUE} if the data is
 *     on disk
 */
public record MemoryPlan(
    KernelOptions.Memory kernel,
    long unflushedBytes,
    long engineBytes,
    long waitingBytes,
    int waitingProposals,
    long clientBytes,
    long dataBytesMax) {
  private static final long UNFLUSHED_BYTES_MAX = 64L << 20;

  /**
   * The maximum size of the recent log, enough for several seconds of writes at the highest rate.
   * If a watcher lags by more than this size, it reads from the engine instead.
   */
  private static final long RECENT_BYTES_MAX = 256L << 20;

  /**
   * The memory of the process apart from the heap and the storage engine: code, classes, threads,
   * sockets.
   */
  private static final long PROCESS_BYTES = 96L << 20;

  /** The approximate heap memory used by one client call, excluding the request itself. */
  private static final int CALL_BYTES = 1536;

  private static final int WAITING_PROPOSALS_MAX = 20_000;

  /** The sizes without a configured budget, which are also the smallest. */
  private static final long ENGINE_BYTES_MIN = 32L << 20;

  private static final long CACHE_BYTES_MIN = 8L << 20;

  /** The heap by which buffers are sized if no budget is configured. */
  private static final long STEADY_HEAP_BYTES = 192L << 20;

  /** The heap that pays for the buffers of one event loop and one read lane. */
  private static final long HEAP_BYTES_PER_THREAD = 64L << 20;

  /** Returns the heap that a member may use. A budget of 0 means that none is configured. */
  public static long heapBytes(long largestHeapBytes, long budgetBytes) {
    return budgetBytes == 0 ? largestHeapBytes : Math.min(largestHeapBytes, budgetBytes / 2);
  }

  /** Returns the heap from which buffers take their shares. */
  public static long steadyHeapBytes(long largestHeapBytes, long budgetBytes) {
    return Math.min(largestHeapBytes, budgetBytes == 0 ? STEADY_HEAP_BYTES : budgetBytes / 2);
  }

  /**
   * Returns the default number of event loops. The other processors are left to the log, the state
   * machine and the engine.
   */
  static int parallelism(int processors, long heapBytes) {
    return Math.clamp(Math.min(processors / 2, heapBytes / HEAP_BYTES_PER_THREAD), 2, 16);
  }

  /**
   * Whether the heap is clearly smaller than half of the budget. The check has a tolerance, because
   * the JVM may report a few percent less heap than was configured.
   */
  public static boolean isHeapSmallFor(long heapBytes, long budgetBytes) {
    return heapBytes < budgetBytes / 2 - budgetBytes / 16;
  }

  /**
   * Creates the plan for a memory budget of {@code budgetBytes}. A value of 0 selects the default
   * budget, which is twice {@code largestHeapBytes}.
   */
  public static MemoryPlan of(long largestHeapBytes, long budgetBytes) {
    long heapBytes = heapBytes(largestHeapBytes, budgetBytes);
    long steadyBytes = steadyHeapBytes(largestHeapBytes, budgetBytes);
    long outside = Math.min(budgetBytes - steadyBytes - PROCESS_BYTES, budgetBytes / 8 * 3);
    long engineBytes = Math.max(ENGINE_BYTES_MIN, outside / 3);
    return new MemoryPlan(
        new KernelOptions.Memory(
            Math.min(RECENT_BYTES_MAX, steadyBytes / 24),
            Math.max(CACHE_BYTES_MIN, outside - engineBytes),
            heapBytes / 4,
            Long.MAX_VALUE),
        Math.min(UNFLUSHED_BYTES_MAX, steadyBytes / 6),
        engineBytes,
        heapBytes / 16,
        (int) Math.min(WAITING_PROPOSALS_MAX, heapBytes / 10 / CALL_BYTES),
        heapBytes / 3,
        Long.MAX_VALUE);
  }

  /**
   * The plan for a storage engine that keeps its data on the heap. Caches and clients get less
   * memory. Writes are refused once the data fills a third of the heap, because a full heap
   * terminates the process. The limit is this low because data can occupy twice its size: a value
   * just over 1 MiB takes a whole 2 MiB heap region.
   */
  public static MemoryPlan withDataOnHeap(long largestHeapBytes, long budgetBytes) {
    MemoryPlan plan = of(largestHeapBytes, budgetBytes);
    return new MemoryPlan(
        new KernelOptions.Memory(
            plan.kernel.recentBytes(),
            CACHE_BYTES_MIN,
            plan.kernel.leaseBytes() / 4,
            Long.MAX_VALUE,
            /* holdsData= */ true),
        plan.unflushedBytes / 2,
        plan.engineBytes,
        plan.waitingBytes,
        plan.waitingProposals,
        plan.clientBytes / 2,
        heapBytes(largestHeapBytes, budgetBytes) / 3);
  }

  /**
   * Returns how much memory a member without a configured budget may borrow for its cache. The
   * result includes the {@code borrowedBytes} that the member already holds. Two limits apply: the
   * member may borrow at most a quarter of the system's memory, and at least a quarter must remain
   * available.
   */
  public static long spareBytes(SystemMemory system, long borrowedBytes) {
    long quarter = system.totalBytes() / 4;
    return Math.clamp(borrowedBytes + system.availableBytes() - quarter, 0, quarter);
  }

  /**
   * The quota in effect.
   *
   * @param configured 0 for the default, negative for none
   */
  public long quotaBytes(long configured) {
    long wanted =
        configured == 0
            ? KernelOptions.DEFAULT_QUOTA_BYTES
            : configured < 0 ? Long.MAX_VALUE : configured;
    return Math.min(wanted, dataBytesMax);
  }
}
