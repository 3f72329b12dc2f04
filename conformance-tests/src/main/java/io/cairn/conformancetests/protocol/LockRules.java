// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Refusals.assertRefused;
import static io.cairn.conformancetests.protocol.Waiting.assertWaits;
import static io.cairn.conformancetests.protocol.Waiting.keyOf;
import static io.cairn.conformancetests.protocol.Waiting.responseOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.apiprotos.v3lockpb.LockResponse;
import io.cairn.apiprotos.v3lockpb.UnlockRequest;
import io.cairn.conformancetests.report.TestsRule;
import io.grpc.Status.Code;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** The rules for the Lock service. */
@ProtocolRules
final class LockRules {
  @Test
  @TestsRule("LOCK-1")
  @RuleText(
      "a lock's key consists of the lock name and the lease ID, and is attached to that lease")
  void aLockIsAKey(Client client) throws Exception {
    long lease = client.lease(Waiting.TTL_SECONDS);

    ByteString key = responseOf(client, lock(client, lease)).getKey();

    assertThat(key).isEqualTo(keyOf(name(client), lease));
    assertThat(client.get(key).orElseThrow().getLease()).isEqualTo(lease);
  }

  @Test
  @TestsRule("LOCK-2")
  @RuleText("Unlock deletes the key of the lock")
  void unlockDeletesTheKey(Client client) throws Exception {
    var _ = unlock(client, hold(client));

    assertThat(client.all().getKvsList()).isEmpty();
  }

  @Test
  @TestsRule("LOCK-3")
  @RuleText("waiters get the lock one at a time, in the order in which they asked")
  void waitersAreServedInOrder(Client client) throws Exception {
    ByteString held = hold(client);
    Future<LockResponse> second = enqueue(client.elsewhere());
    Future<LockResponse> third = enqueue(client);

    long released = unlock(client, held);

    LockResponse next = responseOf(client, second);
    assertThat(next.getHeader().getRevision()).isGreaterThanOrEqualTo(released);
    assertWaits(third);
    released = unlock(client, next.getKey());
    assertThat(responseOf(client, third).getHeader().getRevision())
        .isGreaterThanOrEqualTo(released);
  }

  @Test
  @TestsRule("LOCK-4")
  @RuleText("when the holder's lease ends, the next waiter gets the lock")
  void theLockEndsWithItsLease(Client client) throws Exception {
    long lease = client.lease(Waiting.TTL_SECONDS);
    var _ = responseOf(client, lock(client, lease));
    Future<LockResponse> second = enqueue(client.elsewhere());

    client.revoke(lease);

    assertThat(client.get(responseOf(client, second).getKey())).isPresent();
  }

  @Test
  @TestsRule("LOCK-5")
  @RuleText("a holder that locks again with the same lease gets the same key immediately")
  void theHolderMayAskAgain(Client client) throws Exception {
    long lease = client.lease(Waiting.TTL_SECONDS);
    ByteString key = responseOf(client, lock(client, lease)).getKey();

    assertThat(responseOf(client, lock(client.elsewhere(), lease)).getKey()).isEqualTo(key);
    assertThat(client.all().getCount()).isEqualTo(1);
  }

  @Test
  @TestsRule("LOCK-6")
  @RuleText("a lock with an unknown lease is refused")
  void theLeaseMustExist(Client client) throws Exception {
    long lease = client.lease(Waiting.TTL_SECONDS);
    client.revoke(lease);

    assertRefused(
        Code.UNKNOWN, Refusals.LEASE_NOT_FOUND, () -> responseOf(client, lock(client, lease)));
  }

  private static ByteString name(Client client) {
    return client.key("lock");
  }

  private static Future<LockResponse> lock(Client client, long lease) {
    return client
        .endpoint()
        .locks()
        .lock(LockRequest.newBuilder().setName(name(client)).setLease(lease).build());
  }

  private static ByteString hold(Client client) throws Exception {
    return responseOf(client, lock(client, client.lease(Waiting.TTL_SECONDS))).getKey();
  }

  private static Future<LockResponse> enqueue(Client client) {
    long lease = client.lease(Waiting.TTL_SECONDS);
    return Waiting.enqueue(client, keyOf(name(client), lease), () -> lock(client, lease));
  }

  /** Releases a lock, and returns the revision at which it was released. */
  private static long unlock(Client client, ByteString key) throws Exception {
    return responseOf(
            client,
            client.endpoint().locks().unlock(UnlockRequest.newBuilder().setKey(key).build()))
        .getHeader()
        .getRevision();
  }
}
