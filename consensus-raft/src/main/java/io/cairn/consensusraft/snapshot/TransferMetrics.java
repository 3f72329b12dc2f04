// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.snapshot;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the snapshots exchanged with each member, and measures how long they take. */
@ThreadSafe
public final class TransferMetrics implements MetricSource {
  private final Direction outgoing = new Direction("send", "To");
  private final Direction incoming = new Direction("receive", "From");

  /** Returns the metrics for the snapshots that this member sends. */
  Direction outgoing() {
    return outgoing;
  }

  /** Returns the metrics for the snapshots that this member receives. */
  Direction incoming() {
    return incoming;
  }

  /** Per-peer metrics for either sent or received snapshots. */
  static final class Direction {
    private final String verb;
    private final String label;
    private final Map<Long, Transfers> members = new ConcurrentSkipListMap<>();

    private static final class Transfers {
      private final LongAdder inFlight = new LongAdder();
      private final LongAdder failures = new LongAdder();
      private final LongAdder successes = new LongAdder();
      private final Histogram durations = Histogram.ofSeconds(0.1, 10);
    }

    private Direction(String verb, String label) {
      this.verb = verb;
      this.label = label;
    }

    private Transfers of(long member) {
      return members.computeIfAbsent(member, _ -> new Transfers());
    }

    void begun(long member) {
      of(member).inFlight.increment();
    }

    void succeeded(long member, long nanos) {
      Transfers transfers = of(member);
      transfers.inFlight.decrement();
      transfers.successes.increment();
      transfers.durations.record(nanos);
    }

    void failed(long member) {
      Transfers transfers = of(member);
      transfers.inFlight.decrement();
      transfers.failures.increment();
    }

    private void collect(MetricSink sink) {
      String name = "etcd_network_snapshot_" + verb;
      MetricSink.Values successes =
          sink.counter(name + "_success", "Snapshot " + verb + "s that succeeded.");
      MetricSink.Values failures =
          sink.counter(name + "_failures", "Snapshot " + verb + "s that failed.");
      MetricSink.Values inFlight =
          sink.gauge(name + "_inflights_total", "Snapshot " + verb + "s in progress.");
      MetricSink.Distributions durations =
          sink.histogram(
              name + "_total_duration_seconds", "Time taken by each snapshot " + verb + ".");
      members.forEach((member, transfers) -> {
        String id = Long.toHexString(member);
        successes.add(transfers.successes.sum(), label, id);
        failures.add(transfers.failures.sum(), label, id);
        inFlight.add(transfers.inFlight.sum(), label, id);
        durations.add(transfers.durations, label, id);
      });
    }
  }

  @Override
  public void collect(MetricSink sink) {
    outgoing.collect(sink);
    incoming.collect(sink);
  }
}
