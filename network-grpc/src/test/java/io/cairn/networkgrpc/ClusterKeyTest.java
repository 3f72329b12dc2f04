// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.FreePorts;
import io.cairn.spi.network.PeerNetwork.Channel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How members that begin without a key come to share one, and whom that keeps out. */
final class ClusterKeyTest {
  @TempDir Path directory;

  private TestMember member(long id, long boot, String file) {
    return new TestMember(id, boot, directory.resolve(file));
  }

  private void found() throws Exception {
    try (TestMember one = member(1, 1, "one");
        TestMember two = member(2, 1, "two")) {
      one.reach(two);
      two.reach(one);
      one.start();
      two.start();
      one.events.awaitPart("peer became active");
      two.events.awaitPart("peer became active");
    }
  }

  @Test
  void foundersEndWithOneKeyThatOnlyItsOwnerReads() throws Exception {
    found();

    assertThat(directory.resolve("one"))
        .isNotEmptyFile()
        .hasSameTextualContentAs(directory.resolve("two"));
    assertThat(Files.getPosixFilePermissions(directory.resolve("one")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void memberWithTheKeyNeedsNeitherAnOpenPortNorAPlaceInTheList() throws Exception {
    found();

    try (TestMember one = member(1, 2, "one").start();
        TestMember newcomer = member(3, 1, "two").start()) {
      newcomer.reach(one);
      newcomer.send(one, Channel.CONSENSUS, "heartbeat");

      one.events.await("CONSENSUS 3 heartbeat");
    }
  }

  @Test
  void memberWithADamagedKeyLearnsItAgain() throws Exception {
    found();
    Files.writeString(directory.resolve("two"), "0");

    found();

    assertThat(directory.resolve("two")).hasSameTextualContentAs(directory.resolve("one"));
  }

  @Test
  void callerWhoseUrlIsNotYetKnownIsNotCalledAStranger() throws Exception {
    try (TestMember one = member(1, 1, "one").start();
        TestMember two = member(2, 1, "two").start()) {
      one.network.reach(2, List.of());
      two.reach(one);
      two.send(one, Channel.CONSENSUS, "heartbeat");
      two.events.awaitPart("the member is starting");

      one.reach(two);

      two.events.awaitPart("peer became active");
      assertThat(one.events.count("another process")).isZero();
    }
  }

  @Test
  void processWithAMembersIdsAndAnOlderKeyIsRefused() throws Exception {
    found();
    String key = Files.readString(directory.resolve("one"));
    Files.writeString(directory.resolve("stranger"), "0".repeat(64));

    try (TestMember one = member(1, 2, "one").start();
        TestMember two = member(2, 2, "two").start();
        TestMember stranger = member(2, 3, "stranger").start()) {
      TestMember.connect(one, two);
      stranger.reach(one);
      stranger.send(one, Channel.CONSENSUS, "vote for me");
      stranger.events.awaitPart("another process responds at its peer URL");

      one.network.reach(2, List.of("http://127.0.0.1:" + FreePorts.next()));
      stranger.events.awaitPart("it must first be reached at its peer URL");

      assertThat(one.events.count("vote for me")).isZero();
      assertThat(one.events.count("connected 2 102 3")).isZero();
    }
    assertThat(directory.resolve("one")).hasContent(key);
  }
}
