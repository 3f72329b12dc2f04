// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.metrics.ServerMetrics;
import io.cairn.distribution.process.IndexLimit;
import io.cairn.distribution.process.MemoryPlan;
import io.cairn.environment.FileDisk;
import io.cairn.environment.SystemMemory;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.kernel.repair.EngineRebuild;
import io.cairn.kernel.state.Tables;
import io.cairn.restore.RestoredRows;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Probe;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.tracing.RequestTracer;
import jakarta.inject.Inject;
import java.io.IOException;
import java.nio.file.Path;

/** Opens the storage engine, and creates the kernel from the state stored in that engine. */
final class KernelFactory {
  private static final String NATIVES = "natives";
  private static final long NANOS_PER_MILLI = 1_000_000;

  private final ServerConfig config;
  private final EventLog log;
  private final DataDirectory home;
  private final FileDisk disk;
  private final ThreadLanes lanes;
  private final TimeSource time;
  private final Rng rng;
  private final ServerMetrics metrics;
  private final MemberParts parts;
  private final RequestTracer tracer;
  private final ClientMemory clients;

  @Inject
  KernelFactory(
      ServerConfig config,
      EventLog log,
      DataDirectory home,
      FileDisk disk,
      ThreadLanes lanes,
      TimeSource time,
      Rng rng,
      ServerMetrics metrics,
      MemberParts parts,
      RequestTracer tracer,
      ClientMemory clients) {
    this.config = config;
    this.log = log;
    this.home = home;
    this.disk = disk;
    this.lanes = lanes;
    this.time = time;
    this.rng = rng;
    this.metrics = metrics;
    this.parts = parts;
    this.tracer = tracer;
    this.clients = clients;
  }

  /** Returns the engine directories in the data directory, without opening an engine. */
  EngineDirectories engines(
      StorageBackend backend, MemoryPlan plan, FileDescriptorBudget descriptors)
      throws IOException {
    EngineDirectories.Opener opener = opener(backend, plan, descriptors);
    EngineDirectories engines =
        new EngineDirectories(
            disk,
            directory -> metrics.measured(opener.open(directory)),
            parts.consensus()::truncatedIndex);
    if (backend.descriptor().offers(StorageBackend.DURABLE)) {
      engines.keepIndexImage(home.identity());
    }
    return engines;
  }

  /** Returns a function that opens engines with the member's options. */
  EngineDirectories.Opener opener(
      StorageBackend backend, MemoryPlan plan, FileDescriptorBudget descriptors)
      throws IOException {
    disk.createDirectories(NATIVES);
    Path natives = disk.resolve(NATIVES);
    return directory -> {
      StorageEngine engine =
          backend.open(
              new StorageOptions(
                  disk.resolve(directory),
                  Tables.ALL,
                  plan.engineBytes(),
                  natives,
                  descriptors.engineFiles()));
      if (!backend.descriptor().offers(StorageBackend.DURABLE)) {
        loadRestoredRows(engine, directory, plan);
      }
      return engine;
    };
  }

  private void loadRestoredRows(StorageEngine engine, String directory, MemoryPlan plan) {
    try {
      RestoredRows.load(
          disk,
          directory,
          batch -> {
            // The last batch may exceed the limit, as the last writes to a full store do.
            if (engine.size().inUseBytes() > plan.dataBytesMax()) {
              throw new IllegalStateException(
                  "the restored data exceeds the %d MiB that this backend may keep in memory; raise --memory-budget"
                      .formatted(plan.dataBytesMax() >> 20));
            }
            engine.commit(batch);
          });
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
  }

  /**
   * Returns the components for rebuilding the engine from a fetched snapshot. A rebuild runs
   * without a kernel.
   */
  EngineRebuild.Parts rebuildParts(EngineDirectories engines) {
    return new EngineRebuild.Parts(
        engines,
        parts.consensus(),
        parts.network(),
        lanes,
        home.identity().clusterId(),
        indexBytes());
  }

  Kernel open(EngineDirectories engines, MemoryPlan plan) throws IOException {
    long begun = time.nanos();
    Consensus replication = parts.consensus();
    AccessPlugin.Parts access = parts.access();
    StorageEngine engine = engines.open();
    log.info(
        "opened backend db",
        field("path", disk.resolve(engines.current()).toString()),
        field("took", (time.nanos() - begun) / 1_000 + "µs"));
    begun = time.nanos();
    Kernel kernel;
    try {
      kernel =
          Kernel.open(
              kernelOptions(plan),
              new Kernel.Parts(
                  engine,
                  engines,
                  replication,
                  parts.network(),
                  access.control(),
                  access.authenticator()),
              new Kernel.Environment(
                  lanes,
                  time,
                  rng,
                  log,
                  Probe.NONE,
                  tracer,
                  config.limits().warnings(),
                  time,
                  // The kernel may borrow spare system memory only if no memory budget is
                  // configured. A configured budget limits the whole process.
                  config.memoryBytes() == 0
                      ? borrowed -> MemoryPlan.spareBytes(SystemMemory.read(), borrowed)
                      : SpareMemory.NONE));
    } catch (RuntimeException e) {
      engine.close();
      throw e;
    }
    clients.setCapacity(plan.clientBytes());
    kernel.shareHeapWith(clients);
    if (config.values().isTrue("learner-serves-reads")) {
      kernel.memberStatus().serveReadsAsLearner();
    }
    metrics.add(kernel);
    log.info(
        "kvstore restored",
        field("current-rev", kernel.published().state().revision()),
        field("applied-index", kernel.published().state().appliedIndex()),
        field("took", (time.nanos() - begun) / 1_000 + "µs"));
    return kernel;
  }

  private KernelOptions kernelOptions(MemoryPlan plan) {
    MemberIdentity self = home.identity();
    KernelOptions defaults = KernelOptions.defaults(self.clusterId(), self.memberId());
    KernelOptions.Flush flush = defaults.flush();
    return new KernelOptions(
        self.clusterId(),
        self.memberId(),
        config.listen().transport().requestBytesMax(),
        config.limits().txnOperationsMax(),
        plan.quotaBytes(config.limits().quotaBytes()),
        config.cluster().electionMillis(),
        DataDirectory.requestTimeoutMillis(config.cluster()),
        true,
        KernelOptions.Watch.of(
            (int) (config.limits().progressIntervalNanos() / NANOS_PER_MILLI),
            config.listen().transport().requestBytesMax()),
        new KernelOptions.Cluster(
            config.name(),
            config.listen().advertisedClientUrls(),
            config.cluster().strictReconfiguration(),
            config.cluster().learnersMax(),
            config.cluster().leaseCheckpoints(),
            config.cluster().corruptionAlarms(),
            home.joinedMembers(),
            config.cluster().comparisons()),
        config.limits().compaction(),
        plan.kernel().withIndexBytes(indexBytes()),
        new KernelOptions.Flush(
            flush.operations(),
            flush.bytes(),
            flush.millis(),
            plan.unflushedBytes(),
            flush.barrierBytes()));
  }

  private long indexBytes() {
    long budget =
        config.memoryBytes() == 0 ? 2 * Runtime.getRuntime().maxMemory() : config.memoryBytes();
    IndexLimit limit = new IndexLimit(SystemMemory.read().totalBytes(), budget);
    limit.warnIfShort(config.limits().indexBytes(), log);
    return limit.bytes(config.limits().indexBytes());
  }
}
