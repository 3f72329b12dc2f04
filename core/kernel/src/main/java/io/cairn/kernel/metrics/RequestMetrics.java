// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/** Measures how long requests take in the store, from the first check to the response. */
@ThreadSafe
public final class RequestMetrics {

  private final TimeSource time;

  private final OperationTimes times = new OperationTimes(0.001, 14);
  private final Histogram ranges = Histogram.ofSeconds(0.0001, 20);
  private final Histogram refusedRanges = Histogram.ofSeconds(0.0001, 20);
  private final Histogram hashes = Histogram.ofSeconds(0.01, 15);
  private final Histogram revisionHashes = Histogram.ofSeconds(0.01, 15);
  private final Histogram backups = Histogram.ofSeconds(0.01, 17);
  private final LongAdder failedProposals = new LongAdder();

  /** Creates the metrics, using {@code time} as the clock. */
  public RequestMetrics(TimeSource time) {
    this.time = time;
  }

  /**
   * Returns the current time as a request's start time, which the caller later passes to {@link
   * #ended}.
   */
  public long begun() {
    return time.nanos();
  }

  /** Records a completed request. */
  public void ended(OperationKind kind, long begunNanos, boolean success) {
    long nanos = time.nanos() - begunNanos;
    times.of(kind, success).record(nanos);

    if (kind == OperationKind.RANGE) {
      (success ? ranges : refusedRanges).record(nanos);
    }
  }

  /** Records the metrics of a request once {@code result} completes. This method does not wait. */
  public <R> CompletableFuture<R> ending(
      OperationKind kind, long begunNanos, CompletableFuture<R> result) {
    if (result.isDone()) {
      ended(kind, begunNanos, !result.isCompletedExceptionally());
    } else {
      var _ = result.whenComplete((_, failure) -> ended(kind, begunNanos, failure == null));
    }
    return result;
  }

  /** Measures how long it takes to hash the complete content. */
  public <R> CompletableFuture<R> hash(Supplier<CompletableFuture<R>> hash) {
    return timed(hashes, hash);
  }

  /** Measures how long it takes to hash the keys at a revision. */
  public <R> CompletableFuture<R> revisionHash(Supplier<CompletableFuture<R>> hash) {
    return timed(revisionHashes, hash);
  }

  private <R> CompletableFuture<R> timed(Histogram into, Supplier<CompletableFuture<R>> work) {
    long begun = time.nanos();
    CompletableFuture<R> result = work.get();
    var _ = result.thenRun(() -> into.record(time.nanos() - begun));
    return result;
  }

  /** Measures how long a backup takes, from now until {@code call} ends. */
  public void backup(Caller.Call call) {
    long begun = time.nanos();
    call.onEnd(() -> backups.record(time.nanos() - begun));
  }

  /** Counts a proposal that failed and, as far as this member knows, was not applied. */
  public void proposalFailed() {
    failedProposals.increment();
  }

  /** Reports the metrics to {@code sink}. */
  public void collect(MetricSink sink) {
    times.collect(
        sink.histogram(
            "etcd_server_request_duration_seconds",
            "Time from the arrival of a request to its response."),
        "type");
    MetricSink.Distributions rangeTimes =
        sink.histogram("etcd_server_range_duration_seconds", "Time taken to read a range.");
    rangeTimes.add(refusedRanges, "success", "false");
    rangeTimes.add(ranges, "success", "true");
    sink.histogram("etcd_mvcc_hash_duration_seconds", "Time taken to hash the whole store.")
        .add(hashes);
    sink.histogram(
            "etcd_mvcc_hash_rev_duration_seconds", "Time taken to hash the store up to a revision.")
        .add(revisionHashes);
    sink.histogram(
            "etcd_disk_backend_snapshot_duration_seconds",
            "Time taken to send a backup to a client.")
        .add(backups);
    sink.counter("etcd_mvcc_range_total", "Range requests that this member has served.")
        .add(times.count(OperationKind.RANGE));
    sink.counter(
            "etcd_server_proposals_failed_total",
            "Proposals of this member that failed or timed out.")
        .add(failedProposals.sum());
  }
}
