// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.LeaseKeepAliveRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseKeepAliveResponse;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.GrpcClient;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Two leases with the same TTL and one key each. One is renewed, and the other is abandoned. */
final class LeasePair implements AutoCloseable {
  private static final long RENEWED = 1;
  private static final long ABANDONED = 2;
  private static final long TTL_SECONDS = 6;
  private static final long RENEWAL_MILLIS = 250;

  private final List<GrpcClient> clients;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final AtomicLong lowestTtl = new AtomicLong(Long.MAX_VALUE);

  // Written by gRPC's threads, read by the test.
  private volatile @Nullable Throwable lastFailure;

  private LeasePair(List<GrpcClient> clients) {
    this.clients = clients;
  }

  /** Grants the renewed lease first. Without its renewals, that lease would also expire first. */
  static LeasePair grant(Cluster cluster) {
    GrpcClient client = cluster.clients().getFirst();
    for (long lease : List.of(RENEWED, ABANDONED)) {
      client.grant(lease, TTL_SECONDS);
      client.attach(keyOf(lease), lease);
    }
    LeasePair pair = new LeasePair(cluster.clients());
    var _ =
        pair.timer.scheduleWithFixedDelay(pair::renew, 0, RENEWAL_MILLIS, TimeUnit.MILLISECONDS);
    return pair;
  }

  void assertOnlyTheRenewedOneSurvives() throws Exception {
    for (GrpcClient client : clients) {
      Eventually.holds(
          "the expiry of the abandoned lease", Cluster.PATIENCE, () -> !hasKey(client, ABANDONED));
      assertThat(hasKey(client, RENEWED))
          .as("the renewed lease has its key; the last failure of a renewal was %s", lastFailure)
          .isTrue();
    }
    assertThat(lowestTtl).as("the lowest TTL that a renewal returned").hasValue(TTL_SECONDS);
  }

  @Override
  public void close() {
    timer.close();
  }

  /** Sends a renewal to every member without waiting, because any member may be paused or down. */
  private void renew() {
    for (GrpcClient client : clients) {
      client.reconnect();
      var requests = client.leaseStreams().leaseKeepAlive(new Responses());
      requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(RENEWED).build());
      requests.onCompleted();
    }
  }

  private static boolean hasKey(GrpcClient client, long lease) {
    return client.get(keyOf(lease)).getCount() > 0;
  }

  private static String keyOf(long lease) {
    return "~lease-" + lease;
  }

  private final class Responses implements StreamObserver<LeaseKeepAliveResponse> {
    @Override
    public void onNext(LeaseKeepAliveResponse response) {
      lowestTtl.accumulateAndGet(response.getTTL(), Math::min);
    }

    @Override
    public void onError(Throwable failure) {
      lastFailure = failure;
    }

    @Override
    public void onCompleted() {}
  }
}
