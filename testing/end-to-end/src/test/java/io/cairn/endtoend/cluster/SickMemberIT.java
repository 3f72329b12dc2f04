// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.apiprotos.v3lockpb.UnlockRequest;
import io.cairn.client.CairnClient;
import io.cairn.client.Lock;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.Http;
import io.cairn.endtoend.WatchCall;
import io.cairn.kernel.inspection.Changes;
import io.cairn.operations.inspection.InspectionJson;
import io.cairn.operations.inspection.Question;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Clients leave a member that cannot serve, and operators can still inspect it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SickMemberIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("refused");
  private static final PutRequest PUT = PutRequest.newBuilder().setKey(KEY).build();
  private static final RangeRequest GET = RangeRequest.newBuilder().setKey(KEY).build();

  private Cluster cluster;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    cluster = Cluster.start("sick-member", 3, folder);
  }

  @AfterAll
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void memberThatIsCutOffSendsClientsAwayAndTakesThemBack() throws Exception {
    ClusterMember sick = cluster.follower();
    Eventually.holds("readiness", Cluster.PATIENCE, () -> get(sick, "/readyz").equals("ok\n"));
    GrpcClient go = sick.client().withHeader("client-api-version", "3.7");
    var health = sick.client().health().watch(HealthCheckRequest.getDefaultInstance());
    assertThat(health.next().getStatus()).isEqualTo(ServingStatus.SERVING);
    LockRequest lock = LockRequest.newBuilder().setName(ByteString.copyFromUtf8("lock")).build();
    var held = go.lock().lock(lock);
    var waiter =
        CompletableFuture.supplyAsync(() ->
            sick.client()
                .withHeader("hasleader", "true")
                .lock()
                .withDeadlineAfter(Duration.ofMinutes(5))
                .lock(lock));
    Eventually.holds(
        "a waiter",
        Cluster.PATIENCE,
        () -> get(sick, "/metrics").contains("\netcd_debugging_mvcc_watcher_total 1"));
    WatchCreateRequest watch = WatchCreateRequest.newBuilder().setKey(KEY).build();

    try (WatchCall resuming = new WatchCall(go, watch);
        WatchCall strict = new WatchCall(sick.client().withHeader("hasleader", "true"), watch)) {
      assertThat(resuming.next(Cluster.PATIENCE)).isPresent();
      assertThat(strict.next(Cluster.PATIENCE)).isPresent();
      cluster
          .links()
          .between(
              List.of(sick.name()),
              cluster.without(sick).stream().map(ClusterMember::name).toList(),
              new Link.Rule.Silent());

      assertThat(get(sick, "/readyz"))
          .as("a probe in flight")
          .contains("[-]linearizable_read", "cannot serve");
      assertThat(health.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
      assertThatThrownBy(() -> resuming.next(Cluster.PATIENCE))
          .hasMessageContaining("UNAVAILABLE: cairn:");
      assertThatThrownBy(() -> strict.next(Cluster.PATIENCE))
          .hasMessageContaining("etcdserver: no leader");
      assertThat(isAccepted(go, watch)).as("a new watch").isFalse();
      Eventually.holds(
          "a watch that keeps coming back", Cluster.PATIENCE, () -> isAccepted(go, watch));
      assertThatThrownBy(() -> go.kv().put(PUT))
          .hasMessageStartingWith("DEADLINE_EXCEEDED: cairn:");
      assertThatThrownBy(() -> go.kv().range(GET))
          .hasMessageStartingWith("DEADLINE_EXCEEDED: cairn:");
      assertThat(go.kv().range(GET.toBuilder().setSerializable(true).build()).getCount()).isZero();
      assertThat(sick.status().getLeader()).isZero();

      assertThat(get(sick, "/readyz?exclude=linearizable_read")).isEqualTo("ok\n");
      assertThat(get(sick, "/livez")).isEqualTo("ok\n");
      assertThat(get(sick, "/metrics")).contains("\ncairn_serving 0");
    } finally {
      cluster.links().heal();
    }

    assertThat(health.next().getStatus()).isEqualTo(ServingStatus.SERVING);
    assertThat(go.kv().range(GET).getCount()).as("the refused put").isZero();
    var _ = go.lock().unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
    assertThat(waiter).as("a lock that required a leader").succeedsWithin(Cluster.PATIENCE);
  }

  @Test
  void memberThatHasCaughtUpDatesChangesAsItsPeersDo() throws Exception {
    ClusterMember late = cluster.follower();
    ClusterMember leader = cluster.leader();
    late.stop();
    var _ =
        leader.client().kv().put(PUT.toBuilder().setKey(ByteString.copyFromUtf8("missed")).build());
    long writtenNanos = System.nanoTime();
    late.start();

    try (CairnClient client = CairnClient.builder().endpoints(late.endpoint()).connect()) {
      long ageMillis = Duration.ofNanos(System.nanoTime() - writtenNanos).toMillis();
      var question = new Question.History(KeyRange.single(Bytes.utf8("missed")), 0, 0, 1);
      Bytes response =
          client
              .store()
              .inspect(Caller.LOCAL, InspectionJson.encode(question))
              .toCompletableFuture()
              .join();

      assertThat(InspectionJson.decode(response, Changes.class).puts().getFirst().firstAgeMillis())
          .isGreaterThanOrEqualTo(ageMillis);
    }
  }

  @Test
  void javaClientLeavesAFrozenMemberWithItsLockAndWithoutAwaitingItsTimeout() throws Exception {
    try (CairnClient client =
            CairnClient.builder()
                .endpoints(String.join(",", cluster.endpoints()))
                .timeout(Duration.ofHours(1))
                .connect();
        Lock lock = client.lock("frozen")) {
      long id =
          client
              .store()
              .maintenance()
              .status(Caller.LOCAL)
              .toCompletableFuture()
              .join()
              .header()
              .memberId();
      ClusterMember used =
          cluster.members().stream().filter(member -> member.id() == id).findAny().orElseThrow();

      used.pause();
      try {
        assertThat(client.async().put("stranded", ""))
            .failsWithin(Cluster.PATIENCE)
            .withThrowableThat()
            .withCauseInstanceOf(OutcomeUnknownException.class);
        assertThat(client.put("moved", "")).isPositive();
        assertThat(lock.isHeld()).isTrue();
      } finally {
        used.resume();
      }
    }
  }

  private static boolean isAccepted(GrpcClient client, WatchCreateRequest watch) throws Exception {
    try (WatchCall call = new WatchCall(client, watch)) {
      return catchThrowable(() -> call.next(Cluster.PATIENCE).orElseThrow()) == null;
    }
  }

  private static String get(ClusterMember member, String path) throws Exception {
    return Http.get(member.endpoint() + path).body();
  }
}
