// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.cairn.distribution.Distribution;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.operations.ClusterFounding.Founders;
import io.cairn.operations.ClusterFounding.Origin;
import io.cairn.operations.ToolException;
import io.cairn.server.plugins.Plugins;
import io.cairn.spi.store.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RestoredFoundingTest {
  private static final String ONE = "http://127.0.0.1:2380";
  private static final String TWO = "http://127.0.0.2:2380";
  private static final String BOTH = "m2=" + TWO + ",m1=" + ONE;

  private final RestoredFounding founding =
      new RestoredFounding(
          new ToolParts(Plugins.of(Distribution.installed().plugins())::withDropIns, Map.of()));

  @Test
  void foundersAreThoseOfTheServer() throws ToolException {
    Founders founders = founding.decide(new Origin("m2", BOTH, "token", TWO));

    assertThat(founders.self()).isEqualTo(MemberIds.ofInitialMember(List.of(TWO), "token"));
    assertThat(founders.members())
        .extracting(Member::name, Member::peerUrls)
        .containsExactly(tuple("m1", List.of(ONE)), tuple("m2", List.of(TWO)));
  }

  @Test
  void contradictionsAreRefusedInTheServersWords() {
    refuses(new Origin("m3", BOTH, "token", TWO), "couldn't find local name \"m3\"");
    refuses(
        new Origin("m1", BOTH, "token", TWO),
        "--initial-cluster has m1=" + ONE + " but missing from --initial-advertise-peer-urls");
    refuses(new Origin("m1", "m1=" + ONE + ",m2=" + ONE, "token", ONE), "has duplicate url");
    refuses(new Origin("m1", "m1=127.0.0.1", "token", ONE), "a URL must begin with http://");
  }

  @Test
  void logIsPlacedWhereTheServerFindsIt(@TempDir Path scratch) throws Exception {
    Path data = scratch.resolve("data");
    Files.createDirectories(data.resolve("member"));
    FileDisk disk = new FileDisk(data);
    Path wal = scratch.resolve("disk/wal");

    founding.placeLog(data, disk, wal);

    new FileVolume(data, disk, Optional.of(wal)).prepareLog();
    assertThat(data.resolve("member/wal").toRealPath()).isEqualTo(wal.toRealPath());
  }

  private void refuses(Origin origin, String why) {
    assertThatThrownBy(() -> founding.decide(origin))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining(why);
  }
}
