// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import dagger.Binds;
import dagger.BindsOptionalOf;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.Multibinds;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.tracing.OpenTelemetryTracer;
import io.cairn.environment.FileDisk;
import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.networkgrpc.PeerNetworkOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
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
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.tls.TlsOptions;
import jakarta.inject.Singleton;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;

/** The real clock, threads, files and log. */
@Module
public interface EnvironmentModule {
  /** The space in a peer message in addition to the largest request. */
  int MESSAGE_ROOM_BYTES = 4 << 20;

  /**
   * The minimum size limit for peer messages, regardless of this member's request limit. Peers may
   * have another limit, for example during a rolling change, and the log and the store keep data
   * written under an earlier limit. A log entry has at most 14 MiB.
   */
  int MESSAGE_BYTES_MIN = 18 << 20;

  /** Each lane runs on a thread. */
  @Binds
  Scheduler scheduler(ThreadLanes lanes);

  /** The drop-in loaders; empty unless a module contributes one. */
  @Multibinds
  Set<PluginLoader> dropIns();

  /** Additional metrics of a distribution; empty unless a module contributes some. */
  @Multibinds
  Set<MetricSource> metricSources();

  /** Optional access control. Without it, every client may do everything. */
  @BindsOptionalOf
  AccessControl access();

  /** The authenticator that accompanies access control. */
  @BindsOptionalOf
  Authenticator authenticator();

  /** Optional. Without a binding, every stopped member is assumed to have peers that rely on it. */
  @BindsOptionalOf
  StoppedMember stoppedMember();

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

  @Provides
  static PeerNetworkOptions networkOptions(ServerConfig config) {
    List<String> advertised = config.cluster().origin().advertisedPeerUrls();
    PeerNetworkOptions options =
        PeerNetworkOptions.standard(
                advertised,
                // The largest entry or snapshot part, plus its envelope.
                config.listen().transport().requestBytesMax() + MESSAGE_ROOM_BYTES,
                config.cluster().electionMillis())
            .withMessagesUpTo(MESSAGE_BYTES_MIN)
            .withConnectionsMax(DescriptorPlan.ofThisProcess().peers());
    InetAddress local =
        config.cluster().dialsFromAdvertisedAddress() ? LocalAddress.of(advertised) : null;
    return local == null ? options : options.withLocalAddress(local);
  }

  /** For distributions with {@link io.cairn.tls.TlsModule}. */
  @Provides
  static TlsOptions tlsOptions(ServerConfig config) {
    return config.listen().tls();
  }

  /** For distributions with {@link io.cairn.authrbac.RbacModule}. */
  @Provides
  static LoginOptions loginOptions(ServerConfig config) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    long budget = config.memoryBytes();
    return config.login().withHeapBytes(budget == 0 ? heapBytes : Math.min(heapBytes, budget / 2));
  }

  /** Available once the member's directory is open. */
  @Provides
  static ConsensusOptions consensusOptions(MemberHome home) {
    return home.consensusOptions();
  }
}
