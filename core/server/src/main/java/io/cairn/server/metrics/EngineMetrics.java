// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.Histogram;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageSize;
import io.cairn.spi.storage.StorageView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Measures the calls to storage engines. A snapshot from another member replaces the engine, so a
 * server may have several engines. Their calls are counted together.
 */
@ThreadSafe
final class EngineMetrics implements MetricSource {
  private final TimeSource time;
  private final MetricRegistry registry;
  private final Histogram commits = Histogram.ofSeconds(0.001, 14);
  private final Histogram reclaims = Histogram.ofSeconds(0.1, 13);
  private final LongAdder reclaiming = new LongAdder();
  private final LongAdder openViews = new LongAdder();

  /**
   * The open engines that publish metrics. Only the first is registered, because it serves
   * requests; a second may be loading a snapshot. Guarded by this.
   */
  private final List<MetricSource> sources = new ArrayList<>();

  EngineMetrics(TimeSource time, MetricRegistry registry) {
    this.time = time;
    this.registry = registry;
  }

  /**
   * Wraps the engine to measure its calls.
   *
   * @param publish registers an engine as a source of its own. If this class collected the engine's
   *     metrics, they would pass for the server's.
   */
  synchronized StorageEngine measured(StorageEngine engine, Consumer<MetricSource> publish) {
    if (engine instanceof MetricSource source) {
      sources.add(source);
      publish.accept(sources.getFirst());
    }
    return new Measured(engine, publish);
  }

  @SuppressWarnings("ReferenceEquality") // A plugin decides what equals means for its engines.
  private synchronized void withdraw(MetricSource source, Consumer<MetricSource> publish) {
    sources.removeIf(each -> each == source);
    registry.remove(source);
    sources.stream().findFirst().ifPresent(publish);
  }

  @Override
  public void collect(MetricSink sink) {
    sink.histogram(
            "etcd_disk_backend_commit_duration_seconds",
            "Time taken by each commit to the storage engine.")
        .add(commits);
    sink.histogram(
            "etcd_disk_backend_defrag_duration_seconds", "Time taken by each defragmentation.")
        .add(reclaims);
    sink.gauge(
            "etcd_disk_defrag_inflight",
            "1 while this member defragments its storage, otherwise 0.")
        .add(reclaiming.sum());
    sink.gauge("etcd_mvcc_db_open_read_transactions", "Open views of the storage engine.")
        .add(openViews.sum());
  }

  private final class Measured implements StorageEngine {
    private final StorageEngine engine;
    private final Consumer<MetricSource> publish;

    Measured(StorageEngine engine, Consumer<MetricSource> publish) {
      this.engine = engine;
      this.publish = publish;
    }

    @Override
    public StorageView view() {
      return new CountedView(engine.view(), openViews);
    }

    @Override
    public void commit(List<Mutation> batch) {
      long begun = time.nanos();
      engine.commit(batch);
      commits.record(time.nanos() - begun);
    }

    /**
     * In etcd, the commit metric includes the time to make the data durable. Here the barrier does
     * that work, so its duration counts toward the same metric.
     */
    @Override
    public void barrier() {
      long begun = time.nanos();
      engine.barrier();
      commits.record(time.nanos() - begun);
    }

    @Override
    public StorageSize size() {
      return engine.size();
    }

    @Override
    public void reclaim() {
      long begun = time.nanos();
      reclaiming.increment();
      try {
        engine.reclaim();
      } finally {
        reclaiming.decrement();
      }
      reclaims.record(time.nanos() - begun);
    }

    @Override
    public void stopReclaiming() {
      engine.stopReclaiming();
    }

    @Override
    public void close() {
      if (engine instanceof MetricSource source) {
        withdraw(source, publish);
      }
      engine.close();
    }
  }
}
