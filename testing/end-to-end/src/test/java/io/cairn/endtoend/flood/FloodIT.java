// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.flood;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.v3electionpb.CampaignRequest;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.FullyOptimized;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.monitoring.MetricsPage;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * No client can crash a member. During each {@link Flood}, and during all of them at once, every
 * put of another client succeeds. Afterwards the memory is released.
 *
 * <p>{@code -Dcairn.flood.scale} multiplies the floods, and {@code -Dcairn.flood.megabytes} sets
 * the memory budget. {@code -Dcairn.flood.limits} is a shell command that runs before the server,
 * for example one that moves the shell into a control group.
 */
@FullyOptimized
final class FloodIT {
  private static final int SCALE = Integer.getInteger("cairn.flood.scale", 1);
  private static final int MEGABYTES = Integer.getInteger("cairn.flood.megabytes", 256);
  private static final String LIMITS = System.getProperty("cairn.flood.limits", "true");
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The allowance for memory that the well-behaved client and the metrics request still use. */
  private static final int REMAINING_BYTES_MAX = 256 << 10;

  @TempDir Path directory;

  @TestFactory
  Stream<DynamicTest> memberKeepsServingUnderSimultaneousFloods() throws Exception {
    return onOneMember(Map.of("all at once", Flood.TRANSIENT));
  }

  @TestFactory
  @Tag("soak")
  Stream<DynamicTest> memberKeepsServingUnderEachFlood() throws Exception {
    SequencedMap<String, List<Flood>> rounds = new LinkedHashMap<>();
    Flood.TRANSIENT.forEach(flood -> rounds.put(flood.name(), List.of(flood)));
    rounds.put("all at once", Flood.TRANSIENT);
    Flood.LASTING.forEach(flood -> rounds.put(flood.name(), List.of(flood)));
    rounds.put("all at once, with leases and roles at their limits", Flood.TRANSIENT);
    return onOneMember(rounds);
  }

  private Stream<DynamicTest> onOneMember(Map<String, List<Flood>> rounds) throws Exception {
    ServerProcess server =
        ServerProcess.startWithin(LIMITS, directory, "--memory-budget", MEGABYTES + "M");
    GrpcClient client = new GrpcClient("127.0.0.1", server.port());
    prepare(client);
    return rounds.entrySet().stream()
        .map(round ->
            DynamicTest.dynamicTest(
                round.getKey(), () -> survive(server, client, round.getValue())))
        .onClose(client::close)
        .onClose(server::close);
  }

  /** Creates what the floods refer to, and fills the record cache. */
  private static void prepare(GrpcClient client) {
    put(client, Flood.MEDIUM_KEY.toStringUtf8(), 60_000);
    for (long id = 1; id <= Flood.WAITING_LEASE; id++) {
      client.grant(id, 86_400);
    }
    var _ = client.lock().lock(LockRequest.newBuilder().setName(Flood.LOCK).setLease(1).build());
    ByteString large = ByteString.copyFrom(new byte[1_000_000]);
    var _ =
        client
            .election()
            .campaign(
                CampaignRequest.newBuilder()
                    .setName(Flood.ELECTION)
                    .setLease(1)
                    .setValue(large)
                    .build());
    for (int i = 0; i < MEGABYTES; i++) {
      put(client, "cached/" + i, 200_000);
    }
    for (int i = 0; i < MEGABYTES; i++) {
      client.get("cached/" + i);
    }
  }

  private static void survive(ServerProcess server, GrpcClient client, List<Flood> floods)
      throws Exception {
    assertThat(server.isRunning()).as("the member survived the floods before").isTrue();
    List<RawConnections> sockets = new ArrayList<>();
    List<Callable<Boolean>> senders = new ArrayList<>();
    for (Flood flood : floods) {
      RawConnections own = new RawConnections(server.port(), floods.size() == 1 ? 3_000 : 1_400);
      sockets.add(own);
      senders.add(() -> {
        flood.send(own, SCALE);
        return true;
      });
    }
    AtomicBoolean isSent = new AtomicBoolean();

    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      Future<?> puts = threads.submit(() -> putUntil(client, isSent));
      try {
        for (Future<Boolean> sender : threads.invokeAll(senders)) {
          sender.get();
        }
      } finally {
        isSent.set(true);
      }
      puts.get();
    } finally {
      for (RawConnections own : sockets) {
        own.close();
      }
      assertThat(server.isRunning()).as(server::log).isTrue();
    }

    URI url = URI.create("http://127.0.0.1:" + server.port());
    Eventually.holds(
        "the memory of the flood released",
        TIMEOUT,
        () -> MetricsPage.at(url).sum("cairn_client_memory_bytes") < REMAINING_BYTES_MAX);
    assertThat(server.logLines()).noneMatch(line -> line.contains("\"level\":\"error\""));
    assertThat(server.peakMegabytes()).isLessThanOrEqualTo(MEGABYTES * 4L / 3);
  }

  /**
   * Writes until the flood has been sent, and continues briefly while the flood's connections are
   * open.
   */
  private static void putUntil(GrpcClient client, AtomicBoolean isSent) {
    for (int after = 0, i = 0; after < 150; after += isSent.get() ? 1 : 0, i++) {
      put(client, Flood.WRITTEN + i % 2, 1_000);
    }
  }

  private static void put(GrpcClient client, String key, int bytes) {
    assertThat(client.putZeros(key, bytes)).isPositive();
  }
}
