// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.client.CairnClient;
import io.cairn.client.Election;
import io.cairn.client.Keys;
import io.cairn.client.Watch;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.etcd.jetcd.Client;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Runs each recipe together with its jetcd counterpart, on one store. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class RecipesTest {
  private EmbeddedServer server;
  private CairnClient cairn;
  private Client etcd;

  @BeforeAll
  void start(@TempDir Path data) throws StartException {
    server = EmbeddedServer.start("--data-dir=" + data, "--backend=memory", "--log-level=error");
    cairn = server.client();
    etcd = Client.builder().endpoints(server.clientUrl()).build();
  }

  @AfterAll
  void stop() {
    etcd.close();
    server.close();
  }

  @Test
  void candidatesLeadOneAtATime() {
    Election election = cairn.election("scheduler");
    List<Optional<String>> leaders = new CopyOnWriteArrayList<>();
    CompletableFuture<Void> bobQueued = new CompletableFuture<>();

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      Leader.lead(
          cairn,
          "ann",
          _ -> {
            try (Watch _ = cairn.watch(Keys.prefix("scheduler/"), _ -> bobQueued.complete(null))) {
              threads.execute(
                  () -> JetcdLeader.lead(etcd, "bob", _ -> leaders.add(election.leader())));
              bobQueued.join();
              leaders.add(election.leader());
            }
          });
    }

    assertThat(leaders).containsExactly(Optional.of("ann"), Optional.of("bob"));
    assertThat(election.leader()).isEmpty();
  }

  @Test
  void cachesFollowTheirPrefix() {
    cairn.put("config/host", "db");
    cairn.put("config/debug", "true");

    try (Settings ours = new Settings(cairn);
        JetcdSettings theirs = new JetcdSettings(etcd)) {
      cairn.delete("config/debug");
      cairn.put("config/port", "5432");

      for (var get : List.<Function<String, Optional<String>>>of(ours::get, theirs::get)) {
        while (get.apply("port").isEmpty()) {
          assertThat(Thread.currentThread().isInterrupted()).as("timed out").isFalse();
          new CompletableFuture<>().completeOnTimeout(true, 2, TimeUnit.MILLISECONDS).join();
        }
        assertThat(get.apply("host")).hasValue("db");
        assertThat(get.apply("debug")).isEmpty();
      }
    }
  }

  @Test
  void countersLoseNoIncrement() {
    List<Long> results = new CopyOnWriteArrayList<>();

    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 100; i++) {
        threads.execute(() -> results.add(Counter.increment(cairn, "hits")));
      }
      for (int i = 0; i < 4; i++) {
        threads.execute(() -> results.add(JetcdCounter.increment(etcd, "hits")));
      }
    }

    assertThat(results)
        .containsExactlyInAnyOrderElementsOf(LongStream.rangeClosed(1, 104).boxed().toList());
  }
}
