// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import dagger.Binds;
import dagger.Module;
import dagger.Provides;
import io.cairn.environment.FileDisk;
import io.cairn.environment.Release;
import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.directory.Repairs;
import io.cairn.server.config.RepairOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.server.metrics.PluginMetrics;
import io.cairn.server.process.MemoryOptions;
import io.cairn.server.process.MemoryPlan;
import io.cairn.server.tracing.OpenTelemetryTracer;
import io.cairn.server.tracing.TracingOptions;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.tracing.RequestTracer;
import jakarta.inject.Singleton;

/**
 * Binds the services that the parts of a server share: the real clock, randomness, threads and
 * files, process exit, metrics, tracing, client memory and the record of repairs.
 */
@Module
interface ServerModule {
  /** Binds the scheduler that runs each lane on its own thread. */
  @Binds
  Scheduler scheduler(ThreadLanes lanes);

  /** Uses the real file system. */
  @Binds
  Disk disk(FileDisk disk);

  /** Traces requests if tracing is enabled. */
  @Provides
  @Singleton
  static RequestTracer tracer(ServerConfig config) {
    return config.get(TracingOptions.TRACING).isPresent()
        ? new OpenTelemetryTracer(config.get(TracingOptions.TRACING).get())
        : RequestTracer.OFF;
  }

  @Provides
  static TimeSource time() {
    return new SystemTime();
  }

  @Provides
  static Rng rng() {
    return SplitMixRng.unpredictable();
  }

  /** Terminates the process after a fatal error. */
  @Binds
  ProcessExit exit(StorageFailureExit exit);

  @Provides
  @Singleton
  static MetricRegistry metrics(EventLog log, PluginMetrics plugins) {
    return new MetricRegistry(
        (source, why) ->
            log.warn(
                "an invalid metric is not published; report this to the author of its plugin",
                EventLog.field("part", source.getClass().getName()),
                EventLog.field("error", why)),
        plugins::confine);
  }

  @Provides
  @Singleton
  static ClientMemory clientMemory(
      ServerConfig config, TimeSource time, MetricRegistry metrics, EventLog log) {
    long bytes =
        MemoryPlan.of(Runtime.getRuntime().maxMemory(), config.memoryBytes()).clientBytes();
    ClientMemory memory = new ClientMemory(bytes, time::nanos, log);
    metrics.add(memory);
    return memory;
  }

  @Provides
  @Singleton
  static ThreadLanes lanes(ProcessExit exit, ServerConfig config) {
    return new ThreadLanes(exit, config.get(MemoryOptions.PARALLELISM));
  }

  @Provides
  @Singleton
  static FileDisk fileDisk(ServerConfig config) {
    return config.syncs() ? new FileDisk(config.dataDir()) : FileDisk.withoutSync(config.dataDir());
  }

  /**
   * Provides the history of automatic repairs. The history is loaded once the data directory is
   * locked.
   */
  @Provides
  @Singleton
  static Repairs repairs(
      ServerConfig config, FileDisk disk, TimeSource time, EventLog log, MetricRegistry metrics) {
    Repairs repairs = new Repairs(disk, time, log, config.get(RepairOptions.LIMIT));
    metrics.add(repairs);
    return repairs;
  }

  @Provides
  @Singleton
  static PluginRegistry plugins() {
    return new PluginRegistry(Release.current().name(), Release.findDistribution().orElse("cairn"));
  }
}
