// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.v3electionpb.CampaignRequest;
import io.cairn.apiprotos.v3electionpb.LeaderKey;
import io.cairn.apiprotos.v3electionpb.LeaderRequest;
import io.cairn.apiprotos.v3electionpb.LeaderResponse;
import io.cairn.apiprotos.v3electionpb.ProclaimRequest;
import io.cairn.apiprotos.v3electionpb.ResignRequest;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.apiprotos.v3lockpb.LockResponse;
import io.cairn.apiprotos.v3lockpb.UnlockRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.internal.coordination.Locks;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.grpc.Context;
import io.grpc.Context.CancellableContext;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** etcd's Lock and Election services, as their clients see them. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LocksAndElectionsTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  private EmbeddedServer server;
  private GrpcClient client;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    server = EmbeddedServer.start("--data-dir=" + folder.resolve("data"), "--backend=memory");
    client = new GrpcClient(server.clientUrl().getHost(), server.clientUrl().getPort());
  }

  @AfterAll
  void stop() {
    client.close();
    server.close();
  }

  @Test
  @Tag("slow")
  void lockIsNeverHeldTwice() throws Exception {
    assertThat(new LockContest(List.of(client)).run(20, 3, 60)).hasSize(60).containsOnly(1);
  }

  @Test
  void lockOfTheSameLeaseIsTheSameLock() {
    long lease = grant();

    LockResponse first = lock("same", lease);
    ByteString owner = ByteString.copyFromUtf8("owner");
    var _ =
        client
            .kv()
            .put(
                PutRequest.newBuilder()
                    .setKey(first.getKey())
                    .setValue(owner)
                    .setLease(lease)
                    .build());
    LockResponse again = lock("same", lease);

    assertThat(first.getKey().toStringUtf8()).isEqualTo("same/" + Long.toHexString(lease));
    assertThat(again.getKey()).isEqualTo(first.getKey());
    var kv = client.get(first.getKey()).getKvs(0);
    assertThat(kv.getCreateRevision()).isEqualTo(first.getHeader().getRevision());
    assertThat(kv.getModRevision()).isEqualTo(again.getHeader().getRevision());
    assertThat(kv.getValue()).isEqualTo(owner);
  }

  @Test
  void userWhoMayOnlyWriteCanUnlock(@TempDir Path folder) throws Exception {
    try (EmbeddedServer other =
        EmbeddedServer.start("--data-dir=" + folder.resolve("data"), "--backend=memory")) {
      Locks locks = new Locks(other.store());
      Bytes key = locks.lock(Caller.LOCAL, Bytes.utf8("l"), 0).toCompletableFuture().get().key();
      for (AuthRequest request :
          List.of(
              new AuthRequest.UserAdd("root", "", true),
              new AuthRequest.UserGrantRole("root", "root"),
              new AuthRequest.RoleAdd("janitor"),
              new AuthRequest.RoleGrantPermission(
                  "janitor", new Permission(Permission.Kind.WRITE, KeyRange.single(key))),
              new AuthRequest.UserAdd("ann", "", true),
              new AuthRequest.UserGrantRole("ann", "janitor"),
              new AuthRequest.Enable())) {
        var _ = other.store().auth().execute(Caller.LOCAL, request).toCompletableFuture().get();
      }
      Caller ann = new Caller(null, "ann", false, false, Caller.Call.ENDLESS);

      assertThat(locks.unlock(ann, key).toCompletableFuture().get().deleted()).isOne();
    }
  }

  @Test
  void clientWithoutLeaseGetsOneThatEnds() {
    LockResponse lock = lock("leased", 0);

    var kv = client.get(lock.getKey()).getKvs(0);

    assertThat(lock.getKey().toStringUtf8()).isEqualTo("leased/" + Long.toHexString(kv.getLease()));
  }

  @Test
  void waitingClientThatGivesUpLeavesTheQueue() throws Exception {
    LockResponse held = lock("queue", grant());
    CancellableContext call = Context.current().withCancellation();
    Runnable waits = () -> lock("queue", grant());
    var _ = CompletableFuture.runAsync(call.wrap(waits));
    Eventually.holds("two contenders", PATIENCE, () -> contenders("queue") == 2);

    call.cancel(null);

    Eventually.holds("one contender", PATIENCE, () -> contenders("queue") == 1);
    var _ = client.lock().unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());
    assertThat(contenders("queue")).isZero();
  }

  @Test
  void repeatedWaitOutlivesTheFirstOne() throws Exception {
    LockResponse held = lock("repeated", grant());
    long lease = grant();
    RangeRequest own =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("repeated/" + Long.toHexString(lease)))
            .build();
    CancellableContext call = Context.current().withCancellation();
    Runnable waits = () -> lock("repeated", lease);
    var _ = CompletableFuture.runAsync(call.wrap(waits), Thread::startVirtualThread);
    Eventually.holds("two contenders", PATIENCE, () -> contenders("repeated") == 2);
    CompletableFuture<Void> second = CompletableFuture.runAsync(waits, Thread::startVirtualThread);
    Eventually.holds(
        "the second wait", PATIENCE, () -> client.kv().range(own).getKvs(0).getVersion() == 2);

    call.cancel(null);
    var _ = client.lock().unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());

    assertThat(second).succeedsWithin(PATIENCE);
    assertThat(contenders("repeated")).isOne();
  }

  @Test
  void lockWhoseLeaseEndsWhileItWaitsIsRefused() throws Exception {
    LockResponse held = lock("expired", grant());
    long lease = grant();
    CompletableFuture<LockResponse> waiting =
        CompletableFuture.supplyAsync(() -> lock("expired", lease));
    Eventually.holds("two contenders", PATIENCE, () -> contenders("expired") == 2);

    client.revoke(lease);
    var _ = client.lock().unlock(UnlockRequest.newBuilder().setKey(held.getKey()).build());

    assertThatThrownBy(() -> waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
        .hasMessageContaining("UNKNOWN: mutex: session is expired");
  }

  @Test
  void memberThatStopsSendsWaitingClientsToOthers(@TempDir Path folder) throws Exception {
    EmbeddedServer other =
        EmbeddedServer.start("--data-dir=" + folder.resolve("data"), "--backend=memory");
    LockRequest request =
        LockRequest.newBuilder().setName(ByteString.copyFromUtf8("stopping")).build();
    try (other;
        GrpcClient there =
            new GrpcClient(other.clientUrl().getHost(), other.clientUrl().getPort())) {
      var _ = there.lock().lock(request);
      CompletableFuture<LockResponse> waiting =
          CompletableFuture.supplyAsync(() -> there.lock().lock(request));
      Eventually.holds("two contenders", PATIENCE, () -> contenders(there, "stopping") == 2);

      other.close();

      assertThatThrownBy(() -> waiting.get(PATIENCE.toSeconds(), TimeUnit.SECONDS))
          .hasMessageContaining("UNAVAILABLE: etcdserver: server stopped");
    }
  }

  @Test
  void unknownLeaseIsRefusedAsEtcdDoes() {
    assertThatThrownBy(() -> lock("unknown", 4711))
        .hasMessage("UNKNOWN: etcdserver: requested lease not found");
  }

  @Test
  void observerSeesEachLeaderAndValue() throws Exception {
    ByteString name = ByteString.copyFromUtf8("election");
    assertThatThrownBy(
            () -> client.election().leader(LeaderRequest.newBuilder().setName(name).build()))
        .hasMessage("UNKNOWN: election: no leader");
    Iterator<LeaderResponse> observed =
        client.election().observe(LeaderRequest.newBuilder().setName(name).build());

    LeaderKey first = campaign(name, "first");
    assertThat(observed.next().getKv().getValue().toStringUtf8()).isEqualTo("first");
    var _ = client.election().proclaim(proclaim(first, "changed"));
    assertThat(observed.next().getKv().getValue().toStringUtf8()).isEqualTo("changed");

    CompletableFuture<LeaderKey> second =
        CompletableFuture.supplyAsync(() -> campaign(name, "second"));
    Eventually.holds("two contenders", PATIENCE, () -> contenders("election") == 2);
    assertThat(second).isNotDone();
    var _ = client.election().resign(ResignRequest.newBuilder().setLeader(first).build());

    LeaderKey next = second.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
    LeaderResponse seen = observed.next();
    assertThat(seen.getKv().getKey()).isEqualTo(next.getKey());
    assertThat(seen.getKv().getCreateRevision()).isEqualTo(next.getRev());
    assertThat(seen.getKv().getValue().toStringUtf8()).isEqualTo("second");
    assertThatThrownBy(() -> client.election().proclaim(proclaim(first, "late")))
        .hasMessage("UNKNOWN: election: not leader");
    assertThatThrownBy(() -> client.election().resign(ResignRequest.getDefaultInstance()))
        .hasMessage("UNKNOWN: \"leader\" field must be provided");
  }

  /** The server is a process, so that its memory for responses is less than the values need. */
  @Test
  @Tag("soak")
  void observersHoldNoMemoryForValuesThatTheyHaveRead(@TempDir Path folder) throws Exception {
    ByteString name = ByteString.copyFromUtf8("large");
    ByteString value = ByteString.copyFrom(new byte[1 << 20]);
    try (ServerProcess process =
            ServerProcess.start(
                ServerProcess.Kind.CAIRN, folder.resolve("data"), "--memory-budget=256M");
        GrpcClient there = new GrpcClient("127.0.0.1", process.port())) {
      var _ =
          there
              .election()
              .campaign(CampaignRequest.newBuilder().setName(name).setValue(value).build());
      // A read of few keys in memory would need no reservation.
      for (int contender = 0; contender < 300; contender++) {
        ByteString key = ByteString.copyFromUtf8("large/" + contender);
        there.put(key, ByteString.EMPTY);
      }

      for (int observer = 0; observer < 40; observer++) {
        var observed = there.election().observe(LeaderRequest.newBuilder().setName(name).build());
        assertThat(observed.next().getKv().getValue().size()).isEqualTo(value.size());
      }
    }
  }

  private static ProclaimRequest proclaim(LeaderKey leader, String value) {
    return ProclaimRequest.newBuilder()
        .setLeader(leader)
        .setValue(ByteString.copyFromUtf8(value))
        .build();
  }

  private LeaderKey campaign(ByteString name, String value) {
    return client
        .election()
        .campaign(
            CampaignRequest.newBuilder()
                .setName(name)
                .setLease(grant())
                .setValue(ByteString.copyFromUtf8(value))
                .build())
        .getLeader();
  }

  private LockResponse lock(String name, long lease) {
    return client
        .lock()
        .lock(
            LockRequest.newBuilder()
                .setName(ByteString.copyFromUtf8(name))
                .setLease(lease)
                .build());
  }

  private long grant() {
    return client.grant(60);
  }

  private long contenders(String name) {
    return contenders(client, name);
  }

  private static long contenders(GrpcClient client, String name) {
    return client
        .kv()
        .range(
            RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(name + "/"))
                .setRangeEnd(ByteString.copyFromUtf8(name + "0"))
                .setCountOnly(true)
                .build())
        .getCount();
  }
}
