// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.released;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.Binds;
import dagger.BindsInstance;
import dagger.BindsOptionalOf;
import dagger.Component;
import dagger.Module;
import dagger.Provides;
import dagger.multibindings.IntoMap;
import dagger.multibindings.StringKey;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.GrpcTransport;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.backendmemory.MemoryBackendModule;
import io.cairn.consensusraft.network.GrpcPeerNetworkModule;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.EnvironmentModule;
import io.cairn.distribution.Main;
import io.cairn.distribution.Server;
import io.cairn.distribution.StartException;
import io.cairn.networkgrpc.GrpcPeerNetwork;
import io.cairn.networkgrpc.PeerPages;
import io.cairn.server.config.ClusterOptions;
import io.cairn.server.config.ServerConfig;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.transport.Transport;
import io.netty.channel.ChannelHandler;
import jakarta.inject.Singleton;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Programs whose form belongs to one release. */
final class ReleasedProgramsTest {
  @TempDir Path folder;

  @Test
  void r1BindsTheTransportAndDeclaresOnlyItsSettings() throws Exception {
    try (EmbeddedServer server = start(ReleasedProgramsTest::r1)) {
      assertThat(server.client().put("key", "value")).isEqualTo(2);
      assertThat(server.clientUrl().getPort()).isPositive();
    }
  }

  @Test
  void r2WrapsThePeerNetworkAndHasItsOwnPages() throws Exception {
    Set<String> calls = ConcurrentHashMap.newKeySet();

    try (EmbeddedServer server =
        start((config, log) ->
            DaggerReleasedProgramsTest_R2.factory().create(config, log, calls::add).server())) {
      assertThat(server.client().put("key", "value")).isEqualTo(2);
    }

    assertThat(calls).contains("receive", "open");
  }

  @Test
  void r3ReadsTheConfigurationAsRecords() throws Exception {
    List<ServerConfig> given = new ArrayList<>();

    start(
            (config, log) -> {
              given.add(config);
              return r1(config, log);
            },
            "--election-timeout=700",
            "--pre-vote=false",
            "--initial-cluster-token=mine",
            "--max-txn-ops=9",
            "--watch-progress-notify-interval=2s",
            "--feature-gates=LeaseCheckpoint=true")
        .close();

    ServerConfig config = given.getFirst();
    ServerConfig.Cluster cluster = config.cluster();
    assertThat(cluster.electionMillis()).isEqualTo(700);
    assertThat(cluster.preVote()).isFalse();
    assertThat(cluster.leaseCheckpoints()).isTrue();
    assertThat(cluster.origin().token()).isEqualTo("mine");
    assertThat(cluster.origin().discovery()).isEqualTo(new ServerConfig.Discovery.None());
    assertThat(config.listen().clientUrls()).singleElement().asString().startsWith("http://");
    assertThat(config.limits().txnOperationsMax()).isEqualTo(9);
    assertThat(config.limits().progressIntervalNanos()).isEqualTo(2_000_000_000L);
    assertThat(config.log().outputs()).containsExactly(folder.resolve("log").toString());
    assertThat(config.features())
        .contains(new ServerConfig.Feature("LeaseCheckpoint", "ALPHA", true));
    assertThat(config.tracing()).isEmpty();
    assertThat(config.audit()).isEmpty();
  }

  @Test
  void r4ReadsTheConfigurationBySettings() throws Exception {
    List<Integer> read = new ArrayList<>();

    start(
            (config, log) -> {
              read.add(config.get(ClusterOptions.ELECTION_MILLIS));
              return r1(config, log);
            },
            "--election-timeout=700")
        .close();

    assertThat(read).containsExactly(700);
  }

  private static Server r1(ServerConfig config, EventLog log) {
    return DaggerReleasedProgramsTest_R1.factory().create(config, log).server();
  }

  private EmbeddedServer start(Main.Assembly assembly, String... more) throws StartException {
    Stream<String> common =
        Stream.of(
            "--data-dir=" + folder.resolve("data"),
            "--backend=memory",
            "--log-outputs=" + folder.resolve("log"));
    return EmbeddedServer.start(
        assembly, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  @Singleton
  @Component(
      modules = {
        EnvironmentModule.class,
        GrpcPeerNetworkModule.class,
        MemoryBackendModule.class,
        OwnTransport.class,
        RaftConsensusModule.class
      })
  interface R1 {
    Server server();

    @Component.Factory
    interface Factory {
      R1 create(@BindsInstance ServerConfig config, @BindsInstance EventLog log);
    }
  }

  @Module
  interface OwnTransport {
    @Binds
    @IntoMap
    @StringKey("grpc")
    Transport clients(GrpcTransport grpc);

    @BindsOptionalOf
    GrpcSettings settings();
  }

  @Singleton
  @Component(
      modules = {
        EnvironmentModule.class,
        GrpcTransportModule.class,
        MemoryBackendModule.class,
        ObservedNetwork.class,
        RaftConsensusModule.class
      })
  interface R2 {
    Server server();

    @Component.Factory
    interface Factory {
      R2 create(
          @BindsInstance ServerConfig config,
          @BindsInstance EventLog log,
          @BindsInstance Consumer<String> calls);
    }
  }

  @Module
  interface ObservedNetwork {
    @BindsOptionalOf
    PeerPages optionalPages();

    @Provides
    static PeerNetwork network(GrpcPeerNetwork grpc, Consumer<String> calls) {
      return (PeerNetwork)
          Proxy.newProxyInstance(
              PeerNetwork.class.getClassLoader(),
              new Class<?>[] {PeerNetwork.class},
              (_, method, arguments) -> {
                calls.accept(method.getName());
                return method.invoke(grpc, arguments);
              });
    }

    @Provides
    static PeerPages pages(Consumer<String> calls) {
      return new PeerPages() {
        @Override
        public void open(StoreService store) {
          calls.accept("open");
        }

        @Override
        public List<ChannelHandler> handlers() {
          return List.of();
        }
      };
    }
  }
}
