// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.FullyOptimized;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@FullyOptimized
@Tag("soak")
final class ClusterLoadIT {
  @TempDir Path folder;

  @Test
  void topAddsUpTheMembersAndEachLogsAChangeOfTheMembership() throws Exception {
    try (Cluster cluster = Cluster.start("load", 3, folder)) {
      List<ClusterMember> running = List.copyOf(cluster.members());
      for (ClusterMember member : running) {
        member.client().putZeros("/counted/key", 0);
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
        Cairnutl.run(List.of("top", "--last=5m", "--endpoints=" + member.endpoint())).lines());
  }
}
