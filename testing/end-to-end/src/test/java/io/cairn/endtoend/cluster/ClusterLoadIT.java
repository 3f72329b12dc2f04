// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.FullyOptimized;
import io.cairn.endtoend.ServerProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullyOptimized
final class ClusterLoadIT {
  @TempDir Path folder;

  @Test
  void topAddsUpTheMembersAndEachLogsAChangeOfTheMembership() throws Exception {
    try (Cluster cluster = Cluster.start("load", 3, folder)) {
      List<ClusterMember> running = List.copyOf(cluster.members());
      for (ClusterMember member : running) {
        var _ =
            member
                .client()
                .kv()
                .put(
                    PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("/counted/key"))
                        .build());
      }
      ClusterMember gone = cluster.follower();
      List<ClusterMember> others = cluster.without(gone);
      String id = Long.toHexString(gone.id());

      assertThat(top(others.getFirst()))
          .containsPattern(" 3 +0 .* put +/counted/key")
          .doesNotContain("Not included");
      gone.kill();
      assertThat(top(others.getFirst()))
          .containsPattern(" 2 +0 .* put +/counted/key")
          .contains("Not included: " + gone.name());

      cluster.remove(gone);
      for (ClusterMember member : others) {
        Eventually.holds(
            member + " logs the removal",
            Cluster.PATIENCE,
            () ->
                member.process().logLines().stream()
                    .anyMatch(line -> line.contains("removed member") && line.contains(id)));
      }
    }
  }

  private static String top(ClusterMember member) throws Exception {
    return String.join(
        "\n",
        ServerProcess.run(
                null,
                Map.of(),
                List.of(
                    ServerProcess.launcher().resolveSibling("cairnutl").toString(),
                    "top",
                    "--last=5m",
                    "--endpoints=" + member.endpoint()))
            .lines());
  }
}
