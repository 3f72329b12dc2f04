// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.store.StoreException;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Counts the learner promotions that succeed or are refused while this member is the leader. */
@ThreadSafe
final class PromotionMetrics {
  private final LongAdder successes = new LongAdder();

  /**
   * Maps each failure reason to its count. The map stays small, because there are only a few
   * reasons.
   */
  private final Map<String, LongAdder> failures = new ConcurrentSkipListMap<>();

  void promoted(@Nullable Throwable failure) {
    if (failure == null) {
      successes.increment();
      return;
    }
    String reason =
        StoreFutures.cause(failure) instanceof StoreException refusal
            ? refusal.reason().getClass().getSimpleName()
            : "Internal";
    failures.computeIfAbsent(reason, _ -> new LongAdder()).increment();
  }

  void collect(MetricSink sink) {
    sink.counter(
            "etcd_server_learner_promote_successes",
            "Learners that this member has promoted as leader.")
        .add(successes.sum());
    MetricSink.Values failed =
        sink.counter(
            "etcd_server_learner_promote_failures",
            "Promotions that this member has refused as leader, by reason.");
    failures.forEach((reason, count) -> failed.add(count.sum(), "Reason", reason));
  }
}
