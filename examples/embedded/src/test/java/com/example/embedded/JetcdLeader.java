// SPDX-License-Identifier: Apache-2.0
package com.example.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.etcd.jetcd.support.Observers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/** {@link Leader} with jetcd. */
final class JetcdLeader {
  private JetcdLeader() {}

  static void lead(Client etcd, String me, Consumer<Future<Void>> work) {
    long lease = etcd.getLeaseClient().grant(15).join().getID();
    CompletableFuture<Void> lost = new CompletableFuture<>();
    var renewals =
        Observers.<LeaseKeepAliveResponse>builder()
            .onError(_ -> lost.complete(null))
            .onCompleted(() -> lost.complete(null))
            .build();
    try (var _ = etcd.getLeaseClient().keepAlive(lease, renewals)) {
      ByteSequence name = ByteSequence.from("scheduler", UTF_8);
      etcd.getElectionClient().campaign(name, lease, ByteSequence.from(me, UTF_8)).join();
      work.accept(lost);
    } finally {
      etcd.getLeaseClient().revoke(lease).exceptionally(_ -> null).join();
    }
  }
}
