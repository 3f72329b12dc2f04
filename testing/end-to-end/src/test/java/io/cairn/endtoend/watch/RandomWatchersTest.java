// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest.FilterType;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.endtoend.GrpcClient;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * While one client writes, other clients act at random. They create and cancel watchers, request
 * progress and fragments, stop reading and resume after broken connections. Each watcher must
 * receive every matching event exactly once and in order.
 *
 * <p>A seed determines the actions, but not the order in which the server's threads run.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
final class RandomWatchersTest {
  private static final int CLIENTS = 6;
  private static final int WATCHERS_MAX = 6;
  private static final int REVISIONS = Integer.getInteger("cairn.watch.revisions", 300);

  /** The maximum number of revisions by which a watcher may start in the future. */
  private static final int AHEAD_MAX = 20;

  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private EmbeddedServer server;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server =
        EmbeddedServer.start(
            "--data-dir=" + folder.resolve("data"),
            "--backend=memory",
            "--watch-progress-notify-interval=50ms");
  }

  @AfterAll
  void stop() {
    server.close();
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyWatcherReceivesItsEventsOnceAndInOrder(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    URI url = server.clientUrl();
    String prefix = seed + "/";
    List<WatchingClient> clients =
        Stream.generate(() -> new WatchingClient(url)).limit(CLIENTS).toList();
    try (GrpcClient connection = new GrpcClient(url.getHost(), url.getPort())) {
      RandomWriter writer = new RandomWriter(connection, prefix, random.split());
      long first = writer.revision();

      CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> writer.write(REVISIONS));
      while (!writing.isDone()) {
        WatchingClient client = clients.get(random.nextInt(CLIENTS));
        switch (random.nextInt(24)) {
          case 0, 1, 2 -> {
            if (client.size() < WATCHERS_MAX) {
              client.create(request(random, prefix, first, writer.revision()));
            }
          }
          case 3 -> client.cancelAny(random);
          case 4, 5 -> client.requestProgress();
          case 6 -> client.reconnect();
          default -> client.read(random.nextInt(40), Duration.ofMillis(1));
        }
      }
      writing.join();
      writer.write(AHEAD_MAX);

      for (WatchingClient client : clients) {
        client.finish(writer.revision(), PATIENCE);
        client.verify(writer.events());
      }
    } finally {
      clients.forEach(WatchingClient::close);
    }
  }

  private static WatchCreateRequest request(
      SplittableRandom random, String prefix, long first, long present) {
    WatchCreateRequest.Builder request =
        WatchCreateRequest.newBuilder()
            .setPrevKv(random.nextBoolean())
            .setFragment(random.nextBoolean())
            .setProgressNotify(random.nextInt(3) == 0);
    int from = random.nextInt(9);
    request.setKey(ByteString.copyFromUtf8(prefix + from));
    switch (random.nextInt(4)) {
      case 0 -> {} // A single key.
      case 1 -> request.setRangeEnd(ByteString.copyFromUtf8(prefix + (from + 1)));
      default -> request.setRangeEnd(ByteString.copyFromUtf8(prefix + "~"));
    }
    switch (random.nextInt(4)) {
      case 0 -> request.setStartRevision(present + random.nextInt(AHEAD_MAX));
      case 1 -> request.setStartRevision(first + random.nextLong(present - first + 1));
      default -> {} // From now on.
    }
    if (random.nextInt(6) == 0) {
      request.addFilters(random.nextBoolean() ? FilterType.NOPUT : FilterType.NODELETE);
    }
    return request.build();
  }
}
