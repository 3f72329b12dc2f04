// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.options;

import io.cairn.spi.store.Member;
import java.util.List;

/**
 * The configuration of a kernel. No option may influence the result of applying an entry, because
 * members may be configured differently.
 *
 * @param clusterId the cluster
 * @param memberId this member
 * @param maxRequestBytes the largest command, as encoded for the log
 * @param maxTxnOps the maximum number of comparisons or operations in a transaction
 * @param quotaBytes the engine's size at which puts are refused; 0 for etcd's default, negative for
 *     none
 * @param electionMillis the election timeout, from which other timeouts are derived, as in etcd
 * @param requestTimeoutMillis how long a proposal or read index may take
 * @param recoverOnLanes whether startup may distribute recovery work to other lanes and wait for
 *     them; false if all lanes share one thread
 * @param watch the parameters of watches
 * @param cluster the member's own attributes, and the checks of membership changes
 * @param retention the history that automatic compaction keeps
 * @param memory the memory limits
 * @param flush when published state is flushed to the engine
 */
public record KernelOptions(
    long clusterId,
    long memberId,
    int maxRequestBytes,
    int maxTxnOps,
    long quotaBytes,
    int electionMillis,
    int requestTimeoutMillis,
    boolean recoverOnLanes,
    Watch watch,
    Cluster cluster,
    Retention retention,
    Memory memory,
    Flush flush) {

  /** etcd's quota when none is configured. */
  public static final long DEFAULT_QUOTA_BYTES = 2L << 30;

  /**
   * The member's own attributes, and the settings for validating membership changes.
   *
   * @param name the member's name
   * @param clientUrls the member's client URLs
   * @param strictReconfigCheck whether changes that endanger the quorum are refused
   * @param learnersMax the maximum number of learners
   * @param leaseCheckpoints whether the leader records the remaining time of long-lived leases
   * @param corruptionAlarms whether an alarm is raised if the members' histories differ. The alarm
   *     stops writes. Without it, the difference is only logged
   * @param joinedMembers the member list that this member received when it joined. The list is used
   *     until those members appear in the registry
   * @param comparisons how often the leader compares the members' data
   * @param raiseDistance what a raise that this member proposes adds to the revision; 0 lets the
   *     clock choose
   */
  public record Cluster(
      String name,
      List<String> clientUrls,
      boolean strictReconfigCheck,
      int learnersMax,
      boolean leaseCheckpoints,
      boolean corruptionAlarms,
      List<Member> joinedMembers,
      Comparisons comparisons,
      long raiseDistance) {
    /** Copies the lists. */
    public Cluster {
      clientUrls = List.copyOf(clientUrls);
      joinedMembers = List.copyOf(joinedMembers);
    }

    /**
     * Creates options with etcd's default intervals for data comparisons, and with corruption
     * alarms disabled.
     */
    public Cluster(
        String name,
        List<String> clientUrls,
        boolean strictReconfigCheck,
        int learnersMax,
        boolean leaseCheckpoints,
        List<Member> joinedMembers) {
      this(
          name,
          clientUrls,
          strictReconfigCheck,
          learnersMax,
          leaseCheckpoints,
          false,
          joinedMembers,
          Comparisons.DEFAULT,
          0);
    }
  }

  /**
   * How often the leader compares the members' data.
   *
   * @param freedNanos the interval for comparing the hashes of compacted history, which is cheap
   * @param contentNanos the interval for comparing all data; 0 disables the comparison. Each
   *     comparison makes every member read all its data
   */
  public record Comparisons(long freedNanos, long contentNanos) {
    /** etcd's default intervals. */
    public static final Comparisons DEFAULT = new Comparisons(60_000_000_000L, 0);
  }

  /** The thresholds above which slow operations are logged. */
  public record Warnings(long applyNanos, long requestNanos) {
    /** Thresholds that disable the logging of slow operations. */
    public static final Warnings NONE = new Warnings(Long.MAX_VALUE, Long.MAX_VALUE);
  }

  /**
   * The parameters of watches.
   *
   * @param progressMillis the interval of progress notifications
   * @param fragmentBytes the encoded size at which a response is split, if the watcher allows
   *     fragments
   */
  public record Watch(int progressMillis, int fragmentBytes) {
    private static final int MESSAGE_OVERHEAD_BYTES = 512 << 10;

    /**
     * Creates watch parameters. The fragment size is derived from {@code maxRequestBytes}, as in
     * etcd.
     */
    public static Watch of(int progressMillis, int maxRequestBytes) {
      return new Watch(progressMillis, maxRequestBytes + MESSAGE_OVERHEAD_BYTES);
    }
  }

  /** The history that automatic compaction keeps. */
  public sealed interface Retention {
    /** Keeps all history. */
    record Everything() implements Retention {}

    /**
     * Keeps the history of the last {@code nanos} nanoseconds: every revision that was current at
     * some point in that period. The duration is positive.
     */
    record Period(long nanos) implements Retention {}

    /** Keeps the last {@code count} revisions. The count is positive. */
    record Revisions(long count) implements Retention {}
  }

  /**
   * The kernel's memory limits. Memory for responses is limited separately, by the transport.
   *
   * @param recentBytes the amount of recent history that stays in memory after it has been flushed
   * @param cacheBytes the size of the cache of records, without what it borrows
   * @param leaseBytes the memory of leases at which grants are refused
   * @param indexBytes the size of the key index at which puts are refused
   * @param holdsData whether the engine keeps its data on the heap. The quota then protects the
   *     heap
   */
  public record Memory(
      long recentBytes, long cacheBytes, long leaseBytes, long indexBytes, boolean holdsData) {
    /** The limits beside an engine with files. */
    public Memory(long recentBytes, long cacheBytes, long leaseBytes, long indexBytes) {
      this(recentBytes, cacheBytes, leaseBytes, indexBytes, false);
    }

    /** Gives leases as much as the cache, and sets no limit on the key index. */
    public Memory(long recentBytes, long cacheBytes) {
      this(recentBytes, cacheBytes, cacheBytes, Long.MAX_VALUE);
    }

    /** A copy with a limit on the key index. */
    public Memory withIndexBytes(long limit) {
      return new Memory(recentBytes, cacheBytes, leaseBytes, limit, holdsData);
    }
  }

  /**
   * The thresholds for flushing published state to the engine. A flush starts when any of them is
   * reached.
   *
   * @param operations the number of records and small mutations per engine commit
   * @param bytes bytes per engine commit
   * @param millis the maximum time that a change waits to be flushed
   * @param unflushedBytesMax the limit on unflushed bytes. Above it, the member waits for the
   *     engine before it applies more entries
   * @param barrierBytes a barrier is issued after this many bytes have been flushed or written to
   *     the log
   */
  public record Flush(
      int operations, long bytes, int millis, long unflushedBytesMax, long barrierBytes) {}

  /** etcd's defaults. */
  public static KernelOptions defaults(long clusterId, long memberId) {
    return new KernelOptions(
        clusterId,
        memberId,
        1_572_864,
        128,
        0,
        1000,
        7000,
        true,
        Watch.of(600_000, 1_572_864),
        new Cluster("default", List.of("http://localhost:2379"), true, 1, false, List.of()),
        new Retention.Everything(),
        new Memory(32L << 20, 64L << 20),
        new Flush(10_000, 8L << 20, 100, 64L << 20, 32L << 20));
  }

  /** The quota in effect: {@link Long#MAX_VALUE} if there is none. */
  public long effectiveQuotaBytes() {
    if (quotaBytes == 0) {
      return DEFAULT_QUOTA_BYTES;
    }
    return quotaBytes < 0 ? Long.MAX_VALUE : quotaBytes;
  }
}
