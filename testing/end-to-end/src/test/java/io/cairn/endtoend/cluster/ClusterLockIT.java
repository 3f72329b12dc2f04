// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.LockContest;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Locks of a cluster whose leader is killed. */
@Tag("soak")
final class ClusterLockIT {
  private static final int CONTENDERS = 20;
  private static final int ROUNDS = 5;
  private static final int LEADERS = 2;

  @TempDir Path folder;

  @Test
  void lockIsNeverHeldTwice() throws Exception {
    try (Cluster cluster = Cluster.start("locks", 3, folder)) {
      LockContest contest = new LockContest(cluster.clients());
      CompletableFuture<List<Integer>> present =
          CompletableFuture.supplyAsync(() -> {
            try {
              return contest.run(CONTENDERS, ROUNDS, 4 * Cluster.PATIENCE.toSeconds());
            } catch (Exception e) {
              throw new CompletionException(e);
            }
          });

      for (int i = 0; i < LEADERS; i++) {
        ClusterMember leader = cluster.leader();
        leader.kill();
        long _ = cluster.write(Cluster.PATIENCE, cluster.without(leader));
        leader.start();
        cluster.awaitAgreement();
      }

      assertThat(present.join()).hasSize(CONTENDERS * ROUNDS).containsOnly(1);
    }
  }
}
