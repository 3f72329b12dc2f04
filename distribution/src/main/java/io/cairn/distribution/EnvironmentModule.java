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
  /** What a message between members may hold beside the largest request. */
  int MESSAGE_ROOM_BYTES = 4 << 20;

  /**
   * What a member accepts from others, and sends to them, however small the largest request of its
   * own clients is: others may have another limit, for example while it is being changed member by
   * member, and log and store keep what was written under a former one. An entry of the log has at
   * most 14 MiB.
   */
  int MESSAGE_BYTES_MIN = 18 << 20;

  /** Lanes are threads. */
  @Binds
  Scheduler scheduler(ThreadLanes lanes);

  /** None, unless the distribution has a module with some. */
  @Multibinds
  Set<PluginLoader> dropIns();

  /** Further measurements that a distribution publishes; none, unless a module has some. */
  @Multibinds
  Set<MetricSource> metricSources();

  /** Without a module that has it, every client may do everything. */
  @BindsOptionalOf
  AccessControl access();

  /** Goes with access control. */
  @BindsOptionalOf
  Authenticator authenticator();

  /** Without a module that has it, each stopped member counts as one that others rely on. */
  @BindsOptionalOf
  StoppedMember stoppedMember();

  /** Files are files. */
  @Binds
  Disk disk(FileDisk disk);

  /** Traces requests if the operator wants that. */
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

  /** A process that goes wrong ends. */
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
                // An entry of the largest request, or a part of a state, with room for what is
                // around.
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

  /** Known once the member's directory is open. */
  @Provides
  static ConsensusOptions consensusOptions(MemberHome home) {
    return home.consensusOptions();
  }
}
