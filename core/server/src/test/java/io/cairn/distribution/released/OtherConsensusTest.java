// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.released;

import static org.assertj.core.api.Assertions.assertThat;

import dagger.BindsInstance;
import dagger.Component;
import dagger.Module;
import dagger.Provides;
import io.cairn.apigrpc.GrpcTransportModule;
import io.cairn.backendlmdb.LmdbBackendModule;
import io.cairn.consensusraft.runtime.RaftConsensus;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.EnvironmentModule;
import io.cairn.distribution.Server;
import io.cairn.distribution.StartException;
import io.cairn.networkgrpc.GrpcPeerNetworkModule;
import io.cairn.server.config.ServerConfig;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import jakarta.inject.Singleton;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A distribution whose consensus engine the server does not know. */
final class OtherConsensusTest {
  @TempDir Path data;

  @Test
  void storeRunsOnAnyConsensusEngine() throws Exception {
    CALLS.clear();
    Bytes key = Bytes.utf8("greeting");
    try (EmbeddedServer server = start()) {
      var put = PutRequest.of(key, Bytes.utf8("hello"));
      server.store().kv().put(Caller.LOCAL, put).toCompletableFuture().join();
    }

    try (EmbeddedServer server = start()) {
      var range = RangeRequest.of(KeyRange.single(key));
      var found = server.store().kv().range(Caller.LOCAL, range).toCompletableFuture().join();
      assertThat(found.kvs()).hasSize(1);
    }

    assertThat(CALLS).contains("start", "propose", "stop");
  }

  private EmbeddedServer start() throws StartException {
    return EmbeddedServer.start(
        (config, log) ->
            DaggerOtherConsensusTest_OtherServer.factory().create(config, log).server(),
        "--data-dir=" + data,
        "--backend=lmdb",
        "--log-outputs=/dev/null");
  }

  /** The calls that the server has made. */
  private static final List<String> CALLS = new ArrayList<>();

  /** Delegates to Raft through a class that the server cannot know. */
  @Module
  interface OtherConsensusModule {
    @Provides
    @Singleton
    static Consensus consensus(RaftConsensus raft) {
      return (Consensus)
          Proxy.newProxyInstance(
              Consensus.class.getClassLoader(),
              new Class<?>[] {Consensus.class},
              (_, method, arguments) -> {
                synchronized (CALLS) {
                  CALLS.add(method.getName());
                }
                try {
                  return method.invoke(raft, arguments);
                } catch (InvocationTargetException e) {
                  throw e.getCause();
                }
              });
    }
  }

  @Singleton
  @Component(
      modules = {
        EnvironmentModule.class,
        GrpcPeerNetworkModule.class,
        GrpcTransportModule.class,
        LmdbBackendModule.class,
        OtherConsensusModule.class
      })
  interface OtherServer {
    Server server();

    @Component.Factory
    interface Factory {
      OtherServer create(@BindsInstance ServerConfig config, @BindsInstance EventLog log);
    }
  }
}
