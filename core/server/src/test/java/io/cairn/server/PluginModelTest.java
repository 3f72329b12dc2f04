// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.authrbac.RbacPlugin;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.networkgrpc.GrpcNetworkPlugin;
import io.cairn.spi.auth.LoginPlugin;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.auth.PasswordCheck.Account;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.transport.Transport;
import io.cairn.spi.transport.TransportOptions;
import io.cairn.spi.transport.TransportPlugin;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plugins of each kind in a running member. */
final class PluginModelTest {
  @TempDir Path data;

  private static PluginDescriptor describe(String name, Kind kind) {
    return PluginDescriptor.of(name, kind, PluginDescriptor.SPI_VERSION, "for a test");
  }

  /** Accepts the name of the plugin as the password of any user, and grants that name as a role. */
  private record Login(String name) implements LoginPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return describe(name, Kind.LOGIN);
    }

    @Override
    public Optional<PasswordCheck> create(PluginContext context) {
      return Optional.of((user, password) -> {
        if (password.equals("outage")) {
          throw new IOException("the directory does not answer");
        }
        return Optional.of(new Account(user.equals("alias") ? "root" : user, List.of(name)))
            .filter(_ -> password.equals(name));
      });
    }
  }

  /** A transport that records what the server does with it. */
  private static final class Probe
      implements TransportPlugin, Transport, HealthCheck, MetricSource {
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private @Nullable PluginContext context;

    @Override
    public PluginDescriptor descriptor() {
      return describe("probe", Kind.TRANSPORT);
    }

    @Override
    public List<Option> options() {
      return List.of(Option.of("probe-urls", Option.Type.URLS, "", "Where to listen."));
    }

    @Override
    public List<ListenAddress> addresses(Settings settings) {
      return settings.addresses("probe-urls");
    }

    @Override
    public Transport create(PluginContext context) {
      this.context = context;
      return this;
    }

    @Override
    public List<InetSocketAddress> start(
        StoreService store, List<InetSocketAddress> addresses, TransportOptions options) {
      calls.add("start " + addresses.getFirst().getPort());
      return addresses;
    }

    @Override
    public void drain(long timeoutMillis) {
      calls.add("drain");
    }

    @Override
    public void stop() {
      calls.add("stop");
    }

    @Override
    public List<Problem> problems() {
      return List.of(new Problem(Severity.WARNING, "It is a test.", "Do nothing."));
    }

    @Override
    public void collect(MetricSink sink) {
      calls.add("collect");
    }
  }

  /** The smallest distribution has no TLS, access control or HTTP. */
  private static Distribution smallest() {
    return () ->
        Set.of(new MemoryBackend(), new RaftPlugin(), new GrpcNetworkPlugin(), new GrpcPlugin());
  }

  private EmbeddedServer start(Distribution distribution, String... flags) throws StartException {
    return EmbeddedServer.start(
        distribution,
        Stream.concat(
                Stream.of("--data-dir=" + data.resolve("member"), "--log-level=fatal"),
                Stream.of(flags))
            .toArray(String[]::new));
  }

  @Test
  void secondTransportRunsWithItsOptionMetricsAndHealth() throws Exception {
    Probe probe = new Probe();

    try (EmbeddedServer server = start(smallest().with(probe), "--probe-urls=http://127.0.0.1:7")) {
      PluginContext context = Objects.requireNonNull(probe.context);
      new Socket(server.clientUrl().getHost(), server.clientUrl().getPort()).close();
      MetricSink sink =
          (MetricSink)
              Proxy.newProxyInstance(
                  getClass().getClassLoader(),
                  new Class<?>[] {MetricSink.class},
                  (_, _, _) -> null);
      context.get(MetricRegistry.class).collect(sink, (_, _) -> {});

      PluginRegistry registry = context.get(PluginRegistry.class);
      assertThat(registry.health()).containsEntry("probe", probe.problems());
      assertThat(registry.running())
          .extracting(entry -> entry.descriptor().name())
          .containsExactlyInAnyOrder("memory", "raft", "peer-grpc", "grpc", "probe");
    }

    assertThat(probe.calls).containsExactly("start 7", "collect", "drain", "stop");
  }

  @Test
  void transportWithoutAddressesIsNotCreated() throws Exception {
    Probe probe = new Probe();

    start(smallest().with(probe)).close();

    assertThat(probe.context).isNull();
  }

  @Test
  void choiceMustBeMadeAmongSeveralPluginsWithoutADefault() {
    assertThatThrownBy(() -> start(smallest().with(new SqliteBackend())))
        .hasMessageContainingAll("--backend", "[memory, sqlite]");
    assertThatThrownBy(() -> start(smallest(), "--consensus=paxos"))
        .hasMessageContainingAll("'paxos'", "[raft]");
    assertThat(data.resolve("member")).doesNotExist();
  }

  @Test
  void distributionWithoutTlsRefusesToRunUnprotected() throws Exception {
    Path file =
        Files.writeString(
            data.resolve("cairn.yml"), "client-transport-security:\n  client-cert-auth: true");

    assertThatThrownBy(() -> start(smallest(), "--config-file=" + file))
        .hasMessageContaining("needs the plugin 'tls'");
    assertThatThrownBy(() -> start(smallest(), "--listen-client-urls=https://127.0.0.1:0"))
        .hasMessageContaining("built without TLS");
  }

  @Test
  void pluginThatCannotCreateItsPartStopsTheStart() {
    LoginPlugin broken =
        new LoginPlugin() {
          @Override
          public PluginDescriptor descriptor() {
            return describe("broken", Kind.LOGIN);
          }

          @Override
          public Optional<PasswordCheck> create(PluginContext context) {
            throw new IllegalArgumentException("--broken-file does not exist");
          }
        };

    assertThatThrownBy(() -> start(smallest().with(new RbacPlugin(), broken)))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("'broken'", "--broken-file");
    assertThat(data.resolve("member")).doesNotExist();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void loginPluginsStandBesideTheStoredUsers(boolean signed) throws Exception {
    Path key =
        Files.writeString(data.resolve("key"), "a key of thirty-two bytes or more, for HS256");
    Distribution distribution =
        smallest().with(new RbacPlugin(), new Login("root"), new Login("guest"));
    try (EmbeddedServer server =
        start(
            distribution,
            "--bcrypt-cost=4",
            "--root-password=stored",
            "--auth-token=" + (signed ? "jwt,sign-method=HS256,priv-key=" + key : "simple"))) {
      AuthService auth = server.store().auth();
      Caller ada = login(auth, "ada", "root");
      assertThat(call(auth, ada, new AuthRequest.UserList())).isInstanceOf(AuthResult.Names.class);
      assertThat(call(auth, login(auth, "root", "stored"), new AuthRequest.UserList()))
          .isInstanceOf(AuthResult.Names.class);
      Caller guest = login(auth, "bob", "guest");
      assertRefused(
          () -> call(auth, guest, new AuthRequest.UserList()),
          Reason.PermissionDenied.class,
          Reason.UserNotFound.class);
      assertRefused(() -> login(auth, "ada", "wrong"), Reason.AuthenticationFailed.class);
      assertRefused(() -> login(auth, "root", "guest"), Reason.AuthenticationFailed.class);
      assertRefused(() -> login(auth, "alias", "guest"), Reason.AuthenticationFailed.class);
      assertRefused(() -> login(auth, "ada", "outage"), Reason.Internal.class);

      var _ = call(auth, Caller.LOCAL, new AuthRequest.UserAdd("bob", "stored", false));
      var _ = call(auth, Caller.LOCAL, new AuthRequest.UserGrantRole("bob", "root"));
      assertRefused(
          () -> call(auth, guest, new AuthRequest.UserList()),
          Reason.InvalidAuthToken.class,
          Reason.AuthRevisionOld.class);
    }
  }

  private static void assertRefused(Runnable call, Class<?>... reasons) {
    assertThatThrownBy(call::run)
        .cause()
        .isInstanceOfSatisfying(
            StoreException.class, e -> assertThat(e.reason()).isInstanceOfAny(reasons));
  }

  private static AuthResult call(AuthService auth, Caller caller, AuthRequest request) {
    return auth.execute(caller, request).toCompletableFuture().join();
  }

  private static Caller login(AuthService auth, String name, String password) {
    Caller anonymous = new Caller(null, null, false, false, Caller.Call.ENDLESS);
    AuthResult.Token token =
        (AuthResult.Token) call(auth, anonymous, new AuthRequest.Authenticate(name, password));
    return new Caller(token.token(), null, false, false, Caller.Call.ENDLESS);
  }

  @Test
  void stopCancelsADefragmentation() throws Exception {
    EndlessReclaim backend = new EndlessReclaim();
    CompletableFuture<Void> defragmented;
    try (EmbeddedServer server = start(smallest().with(backend), "--backend=endless")) {
      defragmented = server.store().maintenance().defragment(Caller.LOCAL).toCompletableFuture();
      backend.begun.get();
    }

    assertThat(defragmented).isCompletedExceptionally();
  }

  /** A backend that reclaims space until it is told to stop. */
  private static final class EndlessReclaim implements StorageBackend {
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    @Override
    public PluginDescriptor descriptor() {
      return describe("endless", Kind.STORAGE);
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      StorageEngine engine = new MemoryBackend().open(options);
      return (StorageEngine)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {StorageEngine.class},
              (_, method, arguments) -> {
                if (method.getName().equals("reclaim")) {
                  begun.complete(null);
                  stopped.join();
                } else if (method.getName().equals("stopReclaiming")) {
                  stopped.complete(null);
                }
                return method.invoke(engine, arguments);
              });
    }
  }
}
