// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.released;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.Binds;
import dagger.BindsInstance;
import dagger.BindsOptionalOf;
import dagger.Component;
import dagger.Module;
import dagger.multibindings.IntoMap;
import dagger.multibindings.StringKey;
import io.cairn.apigrpc.GrpcSettings;
import io.cairn.apigrpc.GrpcTransport;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.apigrpc.HttpFrontend;
import io.cairn.apihttp.HttpApiModule;
import io.cairn.authrbac.RbacModule;
import io.cairn.authrbac.login.RbacAuthenticator;
import io.cairn.authrbac.login.SecretSource;
import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.backendlmdb.LmdbBackendModule;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.distribution.DropInModule;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.EnvironmentModule;
import io.cairn.distribution.HttpModule;
import io.cairn.distribution.Main;
import io.cairn.distribution.Server;
import io.cairn.distribution.StartException;
import io.cairn.networkgrpc.GrpcPeerNetwork;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;
import io.cairn.server.config.ServerConfig;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.Transport;
import io.cairn.tls.PemTlsProvider;
import io.cairn.tls.TlsModule;
import jakarta.inject.Singleton;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Components that build a whole server. */
final class ReleasedWiringTest {
  @TempDir Path folder;

  @Test
  void modulesThatBindCairnsClassesThemselvesServeWithTheServersOptions() throws Exception {
    try (EmbeddedServer server =
            start(
                (config, log) ->
                    DaggerReleasedWiringTest_OwnModules.factory().create(config, log).server(),
                "--enable-console=false");
        HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      server.client().put("key", "value");

      assertThat(get(http, server, "/metrics").body())
          .contains("etcd_debugging_mvcc_keys_total 1")
          .containsPattern("\ncairn_release\\{release=\"R[0-9]+\"} 1")
          .containsPattern("\ncairn_client_memory_bytes [1-9]");
      assertThat(get(http, server, "/console/").statusCode()).isEqualTo(404);
    }
  }

  @Test
  void modulesThatBindCairnsClassesThemselvesInjectThePartsOfTheServer() throws Exception {
    assertInjectsTheServersParts(DaggerReleasedWiringTest_OwnModules.factory());
  }

  @Test
  void listedModulesInjectThePartsOfTheServer() throws Exception {
    assertInjectsTheServersParts(DaggerReleasedWiringTest_ListedModules.factory());
  }

  private void assertInjectsTheServersParts(Maker<?> maker) throws Exception {
    List<Parts> made = new ArrayList<>();
    Main.Assembly assembly =
        (config, log) -> {
          made.add(maker.create(config, log));
          return made.getFirst().server();
        };
    String url = "https://127.0.0.1:0";
    try (EmbeddedServer server =
        start(
            assembly,
            "--bcrypt-cost=5",
            "--auto-tls",
            "--listen-client-urls=" + url,
            "--advertise-client-urls=" + url)) {
      var add = new AuthRequest.UserAdd("ann", "secret", false);
      server.store().auth().execute(Caller.LOCAL, add).toCompletableFuture().join();

      Parts parts = made.getFirst();
      UserRecord stored = Objects.requireNonNull(parts.access().view().findUser("ann"));
      assertThat(stored.password().toUtf8()).contains("$05$");
      assertThat(parts.consensus().status().committedIndex()).isPositive();
      assertThat(parts.context().get(Authenticator.class)).isSameAs(parts.authenticator());
      assertThat(parts.context().get(TlsProvider.class)).isSameAs(parts.tls());
      assertThat(parts.context().get(PeerNetwork.class)).isSameAs(parts.network());
    }
  }

  private EmbeddedServer start(Main.Assembly assembly, String... more) throws StartException {
    Stream<String> common =
        Stream.of("--data-dir=" + folder, "--backend=lmdb", "--log-outputs=/dev/null");
    return EmbeddedServer.start(
        assembly, Stream.concat(common, Stream.of(more)).toArray(String[]::new));
  }

  private static HttpResponse<String> get(HttpClient http, EmbeddedServer server, String path)
      throws Exception {
    HttpRequest request = HttpRequest.newBuilder(server.clientUrl().resolve(path)).build();
    return http.send(request, HttpResponse.BodyHandlers.ofString());
  }

  interface Parts {
    Server server();

    PluginContext context();

    RbacAccess access();

    RbacAuthenticator authenticator();

    Consensus consensus();

    GrpcPeerNetwork network();

    TlsProvider tls();
  }

  interface Maker<C extends Parts> {
    C create(@BindsInstance ServerConfig config, @BindsInstance EventLog log);
  }

  @Singleton
  @Component(
      modules = {
        DropInModule.class,
        EnvironmentModule.class,
        GrpcPeerNetworkModule.class,
        GrpcTransportModule.class,
        HttpApiModule.class,
        HttpModule.class,
        LmdbBackendModule.class,
        RaftConsensusModule.class,
        RbacModule.class,
        TlsModule.class
      })
  interface ListedModules extends Parts {
    @Component.Factory
    interface Factory extends Maker<ListedModules> {}
  }

  @Singleton
  @Component(
      modules = {
        EnvironmentModule.class,
        GrpcPeerNetworkModule.class,
        HttpModule.class,
        LmdbBackendModule.class,
        OwnModule.class
      })
  interface OwnModules extends Parts {
    @Component.Factory
    interface Factory extends Maker<OwnModules> {}
  }

  /** Before there were plugins, a program that wrapped a part had to replace the part's module. */
  @Module
  interface OwnModule {
    @Binds
    AccessControl control(RbacAccess rbac);

    @Binds
    Authenticator logins(RbacAuthenticator rbac);

    @Binds
    IssuedTokens tokens(RbacAuthenticator rbac);

    @Binds
    Consensus consensus(RaftConsensus raft);

    @Binds
    TlsProvider certificates(PemTlsProvider pem);

    @Binds
    @IntoMap
    @StringKey("grpc")
    Transport clients(GrpcTransport grpc);

    @BindsOptionalOf
    SecretSource secrets();

    @BindsOptionalOf
    GrpcSettings grpcSettings();

    @BindsOptionalOf
    HttpFrontend http();

    @BindsOptionalOf
    RequestTracer traces();
  }
}
