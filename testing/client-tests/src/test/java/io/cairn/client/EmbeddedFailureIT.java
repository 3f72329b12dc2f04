// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.Distribution;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.plugin.Extension;
import io.cairn.spi.plugin.ExtensionPlugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.store.Caller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fatal error stops an embedded server that has a callback, and this JVM continues. */
final class EmbeddedFailureIT {
  private static final Duration LONG = Duration.ofMinutes(1);

  private final IOException cause = new IOException("the disk is gone");
  private final CompletableFuture<Throwable> reported = new CompletableFuture<>();

  @TempDir Path directory;

  @Test
  void failedServerStaysSilent() throws StartException {
    CompletableFuture<Void> trigger = new CompletableFuture<>();
    CompletableFuture<Lane> bystander = new CompletableFuture<>();
    AtomicBoolean hasContinued = new AtomicBoolean();
    Consumer<PluginContext> sabotage =
        context -> {
          ProcessExit exit = context.get(ProcessExit.class);
          bystander.complete(context.scheduler().lane("bystander"));
          var _ =
              trigger.thenRunAsync(
                  () -> {
                    try {
                      throw exit.fail("cannot sync", cause);
                    } finally {
                      hasContinued.set(true);
                    }
                  },
                  context.scheduler().lane("victim")::execute);
        };
    try (EmbeddedServer server = start(sabotage);
        CairnClient other = CairnClient.of(server.store())) {
      Lock lock = server.client().lock("l", Duration.ofHours(1));
      int port = server.clientUrl().getPort();

      trigger.complete(null);

      assertThat(reported).succeedsWithin(LONG);
      bystander.join().execute(() -> hasContinued.set(true));
      assertThat(reported.join()).hasMessage("cannot sync").hasCause(cause);
      assertThat(lock.isHeld()).isFalse();
      assertThatThrownBy(() -> other.get("k")).hasMessageContaining("Stopped");
      assertThatThrownBy(() -> other.put("k", "v")).hasMessageContaining("Stopped");
      assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
          .isInstanceOf(ConnectException.class);
    }
    assertThatThrownBy(() -> start(_ -> {}))
        .as("a second server in the directory")
        .isInstanceOf(StartException.class);
    assertThat(hasContinued).isFalse();
  }

  /** An application may remove the directory in its callback, so no task may still write there. */
  @Test
  void failureIsReportedAfterTheTasksInProgress() throws StartException {
    CompletableFuture<Scheduler> scheduler = new CompletableFuture<>();
    CompletableFuture<Boolean> isReportedEarly = new CompletableFuture<>();
    try (EmbeddedServer _ = start(context -> scheduler.complete(context.scheduler()))) {
      Lane victim = scheduler.join().lane("victim");

      scheduler
          .join()
          .lane("bystander")
          .execute(() -> {
            victim.execute(() -> {
              throw new UncheckedIOException(cause);
            });
            isReportedEarly.complete(
                reported.thenApply(_ -> true).completeOnTimeout(false, 2, TimeUnit.SECONDS).join());
          });

      assertThat(isReportedEarly).succeedsWithin(LONG).isEqualTo(false);
      assertThat(reported).succeedsWithin(LONG);
    }
  }

  @Test
  void failureOfTheStartingThreadFailsTheStart() {
    assertThatThrownBy(() ->
            start(context -> {
              throw context.get(ProcessExit.class).fail("cannot sync", cause);
            }))
        .isInstanceOf(StartException.class)
        .hasRootCause(cause);
    assertThat(reported).isNotDone();
  }

  @Test
  void clusterContinuesWithoutAFailedLeader() throws Exception {
    List<String> peers = Stream.generate(RemoteSuite::freeUrl).limit(3).toList();
    Map<EmbeddedServer, Lane> members = new HashMap<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (var started :
          IntStream.range(0, 3).mapToObj(i -> threads.submit(() -> member(i, peers))).toList()) {
        members.putAll(started.get());
      }
      String[] urls =
          members.keySet().stream()
              .map(member -> member.clientUrl().toString())
              .toArray(String[]::new);
      try (CairnClient cairn = CairnClient.builder().endpoints(urls).timeout(LONG).connect()) {
        cairn.put("k", "v");

        members.entrySet().stream()
            .filter(each -> leads(each.getKey()))
            .findFirst()
            .orElseThrow()
            .getValue()
            .execute(() -> {
              throw new UncheckedIOException(cause);
            });

        assertThat(reported).succeedsWithin(LONG);
        assertThat(cairn.update("k", "", old -> old + "w")).isEqualTo("vw");
      }
    } finally {
      members.keySet().forEach(EmbeddedServer::close);
    }
  }

  @Test
  void healthyServerReleasesItsDirectory() throws StartException {
    try (EmbeddedServer server = start(_ -> {})) {
      server.client().put("k", "v");
    }

    try (EmbeddedServer server = start(_ -> {})) {
      assertThat(server.client().get("k")).isPresent();
    }
    assertThat(reported).isNotDone();
  }

  private static boolean leads(EmbeddedServer member) {
    var status = member.store().maintenance().status(Caller.LOCAL).toCompletableFuture().join();
    return status.leader() == status.header().memberId();
  }

  private Map<EmbeddedServer, Lane> member(int number, List<String> peers) throws StartException {
    CompletableFuture<Lane> lane = new CompletableFuture<>();
    EmbeddedServer server =
        start(
            context -> lane.complete(context.scheduler().lane("victim")),
            "--name=m" + number,
            "--data-dir=" + directory.resolve("m" + number),
            "--initial-cluster=m0=%s,m1=%s,m2=%s"
                .formatted(peers.get(0), peers.get(1), peers.get(2)),
            "--listen-peer-urls=" + peers.get(number),
            "--initial-advertise-peer-urls=" + peers.get(number));
    return Map.of(server, lane.join());
  }

  private EmbeddedServer start(Consumer<PluginContext> sabotage, String... more)
      throws StartException {
    Stream<String> options =
        Stream.of(
            "--data-dir=" + directory,
            "--backend=lmdb",
            "--memory-budget=256M",
            "--log-level=error");
    return EmbeddedServer.start(
        Distribution.installed().with(new Saboteur(sabotage)),
        reported::complete,
        Stream.concat(options, Stream.of(more)).toArray(String[]::new));
  }

  private record Saboteur(Consumer<PluginContext> action) implements ExtensionPlugin {
    @Override
    public PluginDescriptor descriptor() {
      return PluginDescriptor.of(
          "saboteur",
          PluginDescriptor.Kind.EXTENSION,
          PluginDescriptor.SPI_VERSION,
          "fails on demand");
    }

    @Override
    public Optional<Extension> create(PluginContext context) {
      action.accept(context);
      return Optional.empty();
    }
  }
}
