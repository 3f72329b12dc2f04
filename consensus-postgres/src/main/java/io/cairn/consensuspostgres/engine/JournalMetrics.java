// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricSink;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** The engine's metrics. */
@ThreadSafe
final class JournalMetrics {
  final Histogram exchanges = Histogram.ofSeconds(0.000_25, 16);
  final LongAdder failures = new LongAdder();
  final LongAdder appendedBytes = new LongAdder();

  void collect(MetricSink sink, int pending, boolean available, @Nullable Head head) {
    sink.gauge("etcd_server_proposals_pending", "Proposals that have not been committed yet.")
        .add(pending);
    sink.gauge("cairn_journal_available", "1 if this member can use the database, otherwise 0.")
        .add(available ? 1 : 0);
    sink.histogram(
            "cairn_journal_exchange_duration_seconds",
            "The duration of transactions with the database, including their commit.")
        .add(exchanges);
    sink.counter("cairn_journal_exchange_failures_total", "Transactions that were not confirmed.")
        .add(failures.sum());
    sink.counter("cairn_journal_sent_bytes_total", "Bytes of batches that this member has sent.")
        .add(appendedBytes.sum());
    sink.gauge("cairn_journal_segment_bytes", "The size of the current segment of the log.")
        .add(head == null ? 0 : head.segmentBytes());
    sink.gauge("cairn_journal_snapshot_bytes", "The size of the snapshot in the database.")
        .add(head == null ? 0 : head.snapshot().bytes());
  }
}
