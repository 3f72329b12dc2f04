// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.apigrpc.GrpcPlugin;
import io.cairn.authrbac.RbacPlugin;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.consensusraft.runtime.RaftPlugin;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.networkgrpc.GrpcNetworkPlugin;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.LoginPlugin;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.interceptor.Interceptor;
import io.cairn.spi.interceptor.InterceptorPlugin;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.PluginDescriptor.Kind;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member does not serve while a way to log in, or a policy that it has run, has no effect. */
final class GuardedStartTest {
  private static final String PASSWORD = "--root-password=secret";
  private static final Plugin RBAC = new RbacPlugin();
  private static final Plugin LOGIN = new Login(_ -> {});

  @TempDir Path data;

  private record Login(Consumer<PluginContext> lookup) implements LoginPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of("accounts", Kind.LOGIN, PluginDescriptor.SPI_VERSION, "");
    }

    @Override
    public Optional<PasswordCheck> create(PluginContext context) {
      lookup.accept(context);
      return Optional.of((_, _) -> Optional.empty());
    }
  }

  private record Rules(boolean isEnabled, boolean guards) implements InterceptorPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of("keep", Kind.INTERCEPTOR, PluginDescriptor.SPI_VERSION, "");
    }

    @Override
    public Optional<Interceptor> create(PluginContext context) {
      return isEnabled ? Optional.of(_ -> {}) : Optional.empty();
    }

    @Override
    public boolean isPolicy() {
      return guards;
    }
  }

  private record Observer(CompletableFuture<PluginContext> member) implements ExtensionPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of("observer", Kind.EXTENSION, PluginDescriptor.SPI_VERSION, "");
    }

    @Override
    public Optional<Extension> create(PluginContext context) {
      member.complete(context);
      return Optional.empty();
    }

    CompletableFuture<Identity> identify(Caller caller) {
      PluginContext context = member.join();
      return context
          .get(Authenticator.class)
          .identify(caller, context.get(AccessControl.class).view())
          .toCompletableFuture();
    }
  }

  @Test
  void issuerNeedsAuthenticationAndTheFirstAdviceEnablesIt() throws Exception {
    String issuer = "--oidc-issuer-url=https://127.0.0.1:1";
    String audience = "--oidc-client-id=cairn";

    assertThatThrownBy(() -> start(List.of(RBAC), issuer, audience))
        .isInstanceOf(StartException.class)
        .hasMessageContainingAll("--oidc-issuer-url", "--root-password");

    try (EmbeddedServer server = start(List.of(RBAC), issuer, audience, PASSWORD)) {
      assertThatThrownBy(() -> call(server, new AuthRequest.Disable()))
          .hasMessageContaining("[default]");
    }
  }

  @Test
  void authenticationIsDisabledOnlyAfterTheLoginPluginIsRemoved() throws Exception {
    try (EmbeddedServer server = start(List.of(RBAC, LOGIN), PASSWORD)) {
      assertThatThrownBy(() -> call(server, new AuthRequest.Disable()))
          .hasMessageContaining("login plugin");
    }
    try (EmbeddedServer server = start(List.of(RBAC))) {
      assertThat(call(server, new AuthRequest.Disable())).isInstanceOf(AuthResult.Done.class);
    }

    assertThatThrownBy(() -> start(List.of(RBAC, LOGIN)))
        .hasMessageContainingAll("'accounts'", "auth enable");
  }

  @Test
  void loginPluginWithoutAccessControlIsRefused() {
    assertThatThrownBy(() -> start(List.of(LOGIN)))
        .hasMessageContainingAll("[accounts]", "access control");
  }

  @Test
  void loginPluginThatAsksForTheAccessControlIsRefused() {
    Plugin curious = new Login(context -> context.get(AccessControl.class));

    assertThatThrownBy(() -> start(List.of(RBAC, curious), PASSWORD))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("[rbac, accounts]");
  }

  @Test
  void pluginsRefuseATokenFromBeforeTheStart() throws Exception {
    Observer before = new Observer(new CompletableFuture<>());
    Observer after = new Observer(new CompletableFuture<>());
    Caller root;
    try (EmbeddedServer server = start(List.of(RBAC, before), PASSWORD)) {
      var login = (AuthResult.Token) call(server, new AuthRequest.Authenticate("root", "secret"));
      root = new Caller(login.token(), null, false, false, Caller.Call.ENDLESS);
      assertThat(before.identify(root).join().user()).isEqualTo("root");
    }

    try (EmbeddedServer _ = start(List.of(RBAC, after))) {
      assertThatThrownBy(after.identify(root)::join).hasMessageContaining("InvalidAuthToken");
      assertThat(after.member().join().get(Authenticator.class))
          .isNotInstanceOf(LoginAuthenticator.class);
    }
  }

  @Test
  void pluginsAdmitNobodyUntilTheMemberServes() throws Exception {
    Observer observer = new Observer(new CompletableFuture<>());
    var early = observer.member().thenApply(member -> member.get(AccessControl.class).view());
    var identity = observer.member().thenCompose(_ -> observer.identify(Caller.LOCAL));

    try (EmbeddedServer _ = start(List.of(RBAC, observer))) {
      assertThat(early.join().enabled()).isTrue();
      assertThat(early.join().check(Identity.ANONYMOUS, new Access.Known())).isNotNull();
      assertThat(identity).isCompletedExceptionally();
      assertThat(observer.member().join().get(AccessControl.class).view().enabled()).isFalse();
    }
  }

  @Test
  void policyIsRequiredUntilItIsReleased() throws Exception {
    String release = "--release-policies=keep";
    List<Plugin> policy = List.of(new Rules(true, true));
    start(policy).close();

    assertThatThrownBy(() -> start(List.of())).hasMessageContaining(release);
    assertThatThrownBy(() -> start(List.of(new Rules(false, true)))).hasMessageContaining(release);
    assertThatThrownBy(() -> start(policy, release)).hasMessageContaining("[keep]");

    start(List.of(), release).close();
    start(List.of()).close();
  }

  @Test
  void interceptorThatGuardsNothingIsNotRequired() throws Exception {
    start(List.of(new Rules(true, false))).close();

    try (EmbeddedServer server = start(List.of())) {
      assertThat(server.store().isServing()).isTrue();
    }
  }

  private static AuthResult call(EmbeddedServer server, AuthRequest request) {
    return server.store().auth().execute(Caller.LOCAL, request).toCompletableFuture().join();
  }

  private EmbeddedServer start(List<Plugin> plugins, String... more) throws StartException {
    Distribution smallest =
        () ->
            Set.of(
                new MemoryBackend(), new RaftPlugin(), new GrpcNetworkPlugin(), new GrpcPlugin());
    List<String> options = new ArrayList<>(List.of(more));
    options.addAll(List.of("--data-dir=" + data, "--log-level=fatal", "--unsafe-no-fsync"));
    return EmbeddedServer.start(
        smallest.with(plugins.toArray(Plugin[]::new)), options.toArray(String[]::new));
  }
}
