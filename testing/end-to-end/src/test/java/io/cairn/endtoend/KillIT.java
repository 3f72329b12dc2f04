// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.FutureCallback;
import com.google.common.util.concurrent.Futures;
import com.google.common.util.concurrent.MoreExecutors;
import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AuthEnableRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserAddRequest;
import io.cairn.apiprotos.etcdserverpb.AuthUserGrantRoleRequest;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.conformancetests.Seeds;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeatedly kills a server under load. Every acknowledged write must survive at its revision, and
 * no revision may be assigned twice. Set {@code -Dcairn.kills=200} for a long run.
 */
@Concurrent
final class KillIT {
  private static final int KILLS = Integer.getInteger("cairn.kills", 3);
  private static final int IN_FLIGHT = 64;
  private static final int ACKNOWLEDGED_MAX = 3_000;
  private static final int CHECKED_PER_REQUEST = 1_000;
  private static final long SECONDS_MAX = 60;

  @TempDir Path dataDir;

  /**
   * The token of each acknowledged write by revision; also detects revisions that are used twice.
   */
  private final Map<Long, String> ledger = new ConcurrentHashMap<>();

  private final AtomicLong tokens = new AtomicLong();

  @Test
  void acknowledgedWritesSurviveEveryKill() throws Exception {
    Random random = new Random(Long.getLong("cairn.seed", Seeds.baseOfThisRun()));
    try (ServerProcess server = ServerProcess.start(ServerProcess.Kind.CAIRN, dataDir)) {
      for (int kill = 1; kill <= KILLS; kill++) {
        loadUntilKilled(server, 1 + random.nextInt(ACKNOWLEDGED_MAX));
        server.restart();
        checkLedger(server, kill);
      }
    }
    assertThat(ledger).hasSizeGreaterThanOrEqualTo(KILLS);
  }

  /** The login is replayed from the log, which must not give its token a new life. */
  @Test
  @Tag("soak")
  void tokenEndsWithAKill() throws Exception {
    RangeRequest read = RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
    try (ServerProcess server =
        ServerProcess.start(ServerProcess.Kind.CAIRN, dataDir, "--bcrypt-cost=4")) {
      String token = enableAuthenticationAndLogIn(server);

      server.kill();
      server.restart();

      try (GrpcClient client = new GrpcClient(server.port())) {
        assertThatThrownBy(() -> client.as(token).kv().range(read))
            .hasMessageContaining("invalid auth token");
        assertThat(client.login("root", "pw").kv().range(read).getCount()).isZero();
      }
    }
  }

  private static String enableAuthenticationAndLogIn(ServerProcess server) {
    try (GrpcClient client = new GrpcClient(server.port())) {
      var auth = client.auth();
      var _ =
          auth.userAdd(AuthUserAddRequest.newBuilder().setName("root").setPassword("pw").build());
      var _ =
          auth.userGrantRole(
              AuthUserGrantRoleRequest.newBuilder().setUser("root").setRole("root").build());
      var _ = auth.authEnable(AuthEnableRequest.getDefaultInstance());
      return auth.authenticate(
              AuthenticateRequest.newBuilder().setName("root").setPassword("pw").build())
          .getToken();
    }
  }

  private void loadUntilKilled(ServerProcess server, int acknowledgements) throws Exception {
    CountDownLatch acknowledged = new CountDownLatch(acknowledgements);
    AtomicBoolean over = new AtomicBoolean();
    try (GrpcClient client = new GrpcClient(server.port())) {
      for (int i = 0; i < IN_FLIGHT; i++) {
        put(client, acknowledged, over);
      }
      assertThat(acknowledged.await(SECONDS_MAX, TimeUnit.SECONDS)).as(server.log()).isTrue();
      server.kill();
      over.set(true);
    }
  }

  private void put(GrpcClient client, CountDownLatch acknowledged, AtomicBoolean over) {
    String token = "token-" + tokens.incrementAndGet();
    PutRequest request =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(token))
            .setValue(ByteString.copyFromUtf8(token))
            .build();
    Futures.addCallback(
        client.kvFuture().put(request),
        new FutureCallback<PutResponse>() {
          @Override
          public void onSuccess(PutResponse response) {
            String other = ledger.put(response.getHeader().getRevision(), token);
            if (other != null) {
              // The duplicate is stored under an impossible revision, so that the check reports it.
              ledger.put(-tokens.incrementAndGet(), other + " shares a revision with " + token);
            }
            acknowledged.countDown();
            if (!over.get()) {
              put(client, acknowledged, over);
            }
          }

          @Override
          public void onFailure(Throwable failure) {
            // The server was killed. The outcome of this write is unknown, so the test asserts
            // nothing about it.
            over.set(true);
          }
        },
        MoreExecutors.directExecutor());
  }

  private void checkLedger(ServerProcess server, int kill) {
    Map<String, Long> found = new ConcurrentHashMap<>();
    try (GrpcClient client = new GrpcClient(server.port())) {
      ByteString from = ByteString.copyFromUtf8("token-");
      boolean more = true;
      while (more) {
        var page =
            client
                .kv()
                .range(
                    RangeRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(ByteString.copyFromUtf8("token."))
                        .setLimit(CHECKED_PER_REQUEST)
                        .build());
        for (KeyValue kv : page.getKvsList()) {
          found.put(kv.getKey().toStringUtf8(), kv.getModRevision());
          from = kv.getKey().concat(ByteString.copyFrom(new byte[1]));
        }
        more = page.getMore();
      }
    }
    ledger.forEach((revision, token) ->
        assertThat(found.get(token))
            .as("revision of acknowledged '%s' after kill %d", token, kill)
            .isEqualTo(revision));
  }
}
