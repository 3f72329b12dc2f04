// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.consensuspostgres.jdbc.PostgresServer;
import io.cairn.endtoend.WatchCall;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds, reads from and promotes a learner with {@code --learner-serves-reads}. Both engines must
 * behave the same.
 */
final class LearnerReadsIT {
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @TempDir Path directory;

  @Test
  void withRaft() throws Exception {
    readAndPromote("learner-raft");
  }

  @Test
  @Tag("soak")
  void withPostgres() throws Exception {
    try (PostgresServer database = PostgresServer.start()) {
      readAndPromote("learner-postgres", PostgresClusterIT.flags(database, database.address()));
    }
  }

  private void readAndPromote(String label, String... flags) throws Exception {
    try (Cluster cluster = Cluster.start(label, 1, directory, flags)) {
      ClusterMember voter = cluster.members().getFirst();
      ClusterMember learner = cluster.add(true);
      learner.flags("--learner-serves-reads");
      learner.start();
      assertThat(learner.status().getIsLearner()).isTrue();

      try (WatchCall watch =
          new WatchCall(learner.client(), WatchCreateRequest.newBuilder().setKey(KEY).build())) {
        assertThat(watch.next(Cluster.PATIENCE).orElseThrow().getCreated()).isTrue();
        for (int i = 0; i < 100; i++) {
          long revision = voter.client().put(KEY, ByteString.EMPTY);
          RangeResponse read = learner.client().get(KEY);
          assertThat(read.getKvs(0).getModRevision()).isEqualTo(revision);
          assertThat(watch.next(Cluster.PATIENCE).orElseThrow().getEventsList())
              .singleElement()
              .matches(event -> event.getKv().getModRevision() == revision);
        }
      }
      assertThatThrownBy(() -> learner.client().put(KEY, ByteString.EMPTY))
          .hasMessageContaining("not supported for learner");

      cluster.promote(learner);
      assertThat(learner.client().put(KEY, ByteString.EMPTY)).isEqualTo(102);
    }
  }
}
