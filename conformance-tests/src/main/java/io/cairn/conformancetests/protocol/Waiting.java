// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Helper methods for calls that block while they are queued for a lock or an election. */
final class Waiting {
  /**
   * The TTL of the leases. It is longer than any test, so that a lease never expires before it is
   * revoked.
   */
  static final long TTL_SECONDS = 600;

  /**
   * If a call gets no response for this long, the tests treat it as blocked. A call that is not
   * blocked completes sooner, unless the server is busy.
   */
  private static final long QUIET_MILLIS = 200;

  private Waiting() {}

  /** The key that represents a lease in the queue of the named lock or election. */
  static ByteString keyOf(ByteString name, long lease) {
    return name.concat(Requests.bytes("/" + Long.toHexString(lease)));
  }

  /**
   * Starts a lock or election call. Returns after checking that the call's key is in the queue and
   * that the call is blocked.
   */
  static <R> Future<R> enqueue(Client client, ByteString key, Supplier<Future<R>> call) {
    Watchers watchers = client.watchers();
    var _ = watchers.begin(Requests.watch(key));
    Future<R> future = call.get();
    client.afterwards(() -> future.cancel(true));
    assertThat(watchers.events(1).getFirst().getKv().getKey()).isEqualTo(key);
    assertWaits(future);
    return future;
  }

  static void assertWaits(Future<?> call) {
    assertThatThrownBy(
            () -> call.get(QUIET_MILLIS, TimeUnit.MILLISECONDS),
            "the call must wait for its predecessor")
        .isInstanceOf(TimeoutException.class);
  }

  /**
   * Returns the response of a call. If the call is refused, this method throws the same exception
   * as a blocking stub.
   */
  static <R> R responseOf(Client client, Future<R> call) throws Exception {
    try {
      return call.get(client.patience().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      throw e.getCause() instanceof StatusRuntimeException refusal ? refusal : e;
    }
  }
}
