// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.released;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.BindsInstance;
import dagger.Component;
import io.cairn.authrbac.RbacModule;
import io.cairn.authrbac.login.LoginOptions;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.consensusraft.runtime.RaftConsensusModule;
import io.cairn.environment.FileDisk;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.networkgrpc.GrpcPeerNetwork;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;
import io.cairn.networkgrpc.PeerNetworkOptions;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.network.PeerNetwork;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.Protocols;
import io.cairn.tls.TlsModule;
import io.cairn.tls.TlsOptions;
import jakarta.inject.Singleton;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Components that list a plugin's module without a server, as the fixtures of the kits do. */
final class ModulesWithoutServerTest {
  private static final String SECRET = "secret";

  @TempDir Path folder;

  @AutoClose
  private final ThreadLanes lanes =
      new ThreadLanes((what, cause) -> new AssertionError(what, cause));

  private final EventLog log =
      new JsonEventLog(List.of(), EventLog.Level.INFO, JsonEventLog.Form.JSON);

  @Test
  void rbacModuleAcceptsTheTokensThatItIssues() {
    var options = new LoginOptions(new LoginOptions.TokenKind.Simple(), 1L << 40, 4);
    Rbac rbac =
        DaggerModulesWithoutServerTest_Rbac.factory().create(options, lanes, new SystemTime(), log);
    var logins = (LoginAuthenticator) rbac.authenticator();
    String hash = logins.hash(Caller.LOCAL, SECRET).toCompletableFuture().join();
    List<Mutation> rows = new ArrayList<>();
    rbac.access().apply(1, new AuthRequest.UserAdd("root", hash, false), rows);
    rbac.access().apply(2, new AuthRequest.UserGrantRole("root", "root"), rows);
    rbac.access().apply(3, new AuthRequest.Enable(), rows);
    var users = (AccessDirectory) rbac.access().view();

    var request = new AuthRequest.Authenticate("root", SECRET);
    var login =
        (Login.Command) logins.login(Caller.LOCAL, request, users).toCompletableFuture().join();
    var issued = (AuthResult.Token) rbac.access().apply(4, login.command(), rows);

    Caller caller =
        new Caller(login.secret() + issued.token(), null, false, false, Caller.Call.ENDLESS);
    assertThat(logins.identify(caller, users).toCompletableFuture().join().user())
        .isEqualTo("root");
  }

  @Test
  void tlsModuleUsesTheBoundOptionsAndOffersItsMetrics() {
    var peers =
        new TlsOptions.Port(
            Optional.empty(),
            Optional.empty(),
            Optional.of(folder.resolve("ca.crt")),
            Optional.empty(),
            TlsOptions.Checks.NONE);
    var options = new TlsOptions(TlsOptions.Port.NONE, peers, Protocols.DEFAULT);

    Tls tls = DaggerModulesWithoutServerTest_Tls.factory().create(options, lanes, log);

    assertThat(tls.provider().hasPeerCas()).isTrue();
    assertThat(tls.metrics()).singleElement().isSameAs(tls.provider());
  }

  @Test
  void raftAndNetworkModulesCreateOneInstanceEach() {
    Raft raft =
        DaggerModulesWithoutServerTest_Raft.factory()
            .create(
                new ConsensusOptions(
                    7, 1, 1, 1, List.of(), 100, 1000, false, 7000, 1 << 20, 100, false, 0),
                PeerNetworkOptions.standard(List.of("http://127.0.0.1:0"), 1 << 20, 1000),
                new FileDisk(folder),
                lanes,
                new SystemTime(),
                new SplitMixRng(1),
                log,
                (what, cause) -> new AssertionError(what, cause));

    assertThat(raft.consensus()).isInstanceOf(RaftConsensus.class).isSameAs(raft.consensus());
    assertThat(raft.network()).isSameAs(raft.grpc());
  }

  @Test
  void componentThatBindsOnlyAContextInjectsThePartsOfThatContext() {
    Class<?>[] types = {
      AccessControl.class, Authenticator.class, Consensus.class, PeerNetwork.class
    };
    Object[] parts = Stream.of(types).map(ModulesWithoutServerTest::standIn).toArray();
    PluginContext context = PluginContext.of(standIn(Settings.class), parts);

    OwnContext own = DaggerModulesWithoutServerTest_OwnContext.factory().create(context);

    assertThat(own.access()).isSameAs(parts[0]);
    assertThat(own.authenticator()).isSameAs(parts[1]);
    assertThat(own.consensus()).isSameAs(parts[2]);
    assertThat(own.network()).isSameAs(parts[3]);
  }

  /** Returns an implementation that is not Cairn's and must not be called. */
  private static <T> T standIn(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              throw new AssertionError(method);
            }));
  }

  @Component(modules = {GrpcPeerNetworkModule.class, RaftConsensusModule.class, RbacModule.class})
  interface OwnContext {
    AccessControl access();

    Authenticator authenticator();

    Consensus consensus();

    PeerNetwork network();

    @Component.Factory
    interface Factory {
      OwnContext create(@BindsInstance PluginContext context);
    }
  }

  @Singleton
  @Component(modules = RbacModule.class)
  interface Rbac {
    AccessControl access();

    Authenticator authenticator();

    @Component.Factory
    interface Factory {
      Rbac create(
          @BindsInstance LoginOptions options,
          @BindsInstance Scheduler lanes,
          @BindsInstance TimeSource time,
          @BindsInstance EventLog log);
    }
  }

  @Singleton
  @Component(modules = TlsModule.class)
  interface Tls {
    TlsProvider provider();

    Set<MetricSource> metrics();

    @Component.Factory
    interface Factory {
      Tls create(
          @BindsInstance TlsOptions options,
          @BindsInstance Scheduler lanes,
          @BindsInstance EventLog log);
    }
  }

  @Singleton
  @Component(modules = {GrpcPeerNetworkModule.class, RaftConsensusModule.class})
  interface Raft {
    Consensus consensus();

    PeerNetwork network();

    GrpcPeerNetwork grpc();

    @Component.Factory
    interface Factory {
      Raft create(
          @BindsInstance ConsensusOptions options,
          @BindsInstance PeerNetworkOptions peers,
          @BindsInstance Disk disk,
          @BindsInstance Scheduler lanes,
          @BindsInstance TimeSource time,
          @BindsInstance Rng rng,
          @BindsInstance EventLog log,
          @BindsInstance ProcessExit exit);
    }
  }
}
