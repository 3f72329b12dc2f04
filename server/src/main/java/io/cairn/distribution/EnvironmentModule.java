// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.Multibinds;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.plugins.Plugins;
import io.cairn.distribution.process.MemoryPlan;
import io.cairn.distribution.tracing.OpenTelemetryTracer;
import io.cairn.environment.FileDisk;
import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.kernel.directory.Repairs;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Set;

/**
 * Binds the services that the parts of a member share: the real clock, randomness, threads and
 * files, process exit, metrics, tracing, client memory, the record of repairs, and options.
 *
 * <p>This module also declares the plugins and the optional parts that other modules may bind.
 */
@Module
public interface EnvironmentModule {

  /** Binds the scheduler that runs each lane on its own thread. */
  @Binds
  Scheduler scheduler(ThreadLanes lanes);

  /** The plugins contributed by the Dagger component's modules. */
  @Multibinds
  Set<Plugin> plugins();

  /** The plugins, if they were loaded before the component was created. */
  @BindsOptionalOf
  Plugins loaded();

  /** The options and services for plugins. */
  @Binds
  PluginContext context(MemberParts parts);

  /** Backends that Dagger modules bind directly, rather than through plugins. */
  @Multibinds
  Map<String, StorageBackend> backends();

  /** Transports that Dagger modules bind directly, rather than through plugins. */
  @Multibinds
  Map<String, Transport> transports();

  /** A consensus engine that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  Consensus consensus();

  /** A TLS provider that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  TlsProvider tls();

  /** Additional metrics of a distribution; empty unless a module contributes some. */
  @Multibinds
  Set<MetricSource> metricSources();

  /** Access control that a Dagger module binds directly, rather than through a plugin. */
  @BindsOptionalOf
  AccessControl access();

  /** The authenticator that accompanies {@link #access}. */
  @BindsOptionalOf
  Authenticator authenticator();

  /**
   * An optional component that inspects the files of a stopped member. The files show whether the
   * rest of the cluster relies on that member. Without this component, the server assumes that the
   * member is needed.
   */
  @BindsOptionalOf
  StoppedMember stoppedMember();

  /** Lets a module that binds the gRPC transport itself share the member's memory limit. */
  @BindsOptionalOf
  ClientMemory optionalMemory();

  /** Uses the real file system. */
  @Binds
  Disk disk(FileDisk disk);

  /** Traces requests if tracing is enabled. */
  @Provides
  @Singleton
  static RequestTracer tracer(ServerConfig config) {
    return config.tracing().isPresent()
        ? new OpenTelemetryTracer(config.tracing().get())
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
  static MetricRegistry metrics() {
    return new MetricRegistry();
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
  static ThreadLanes lanes(ProcessExit exit) {
    return new ThreadLanes(exit);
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
    Repairs repairs = new Repairs(disk, time, log, config.values().count("repair-limit"));
    metrics.add(repairs);
    return repairs;
  }

  /** Provides the consensus options. The member's data directory must already be open. */
  @Provides
  static ConsensusOptions consensusOptions(MemberParts parts) {
    return parts.consensusOptions();
  }
}
