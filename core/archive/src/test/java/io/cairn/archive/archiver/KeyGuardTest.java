// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.archive.archiver.ArchivingMember.keys;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** However a member comes to lack the archive's key, it uploads nothing and says why. */
final class KeyGuardTest {
  private static final ArchiveKeys KEY = keys("a".repeat(64));

  enum Slip {
    NO_KEY,
    OTHER_KEY,
    NO_KEY_AFTER_ENCRYPTION_WAS_ENABLED,
    NO_KEY_AND_EMPTY_LOCATION,
    NO_KEY_AND_FORCED_CLUSTER
  }

  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  private void restartWith(Slip slip) {
    if (slip == Slip.NO_KEY_AFTER_ENCRYPTION_WAS_ENABLED) {
      member.start().crash();
    }
    member.keys = KEY;
    member.start().put("key", "secret");
    member.settle();
    member.crash();
    member.keys = slip == Slip.OTHER_KEY ? keys("b".repeat(64)) : ArchiveKeys.NONE;
    member.isForced = slip == Slip.NO_KEY_AND_FORCED_CLUSTER;
    if (slip == Slip.NO_KEY_AND_EMPTY_LOCATION) {
      member.store.objects().clear();
    }
    assertRefuses(member);
    member.isForced = false;
  }

  private static void assertRefuses(ArchivingMember leader) {
    Map<String, Bytes> before = new TreeMap<>(leader.store.objects());
    leader.start().put("key", "another secret");
    leader.time.passMillis(400_000);

    assertThat(leader.store.objects()).isEqualTo(before);
    assertThat(leader.archiver().status().problems()).isNotEmpty();
    assertThat(leader.logged).anyMatch(line -> line.contains("--archive-accept-key-loss"));
  }

  @ParameterizedTest
  @EnumSource
  void archiveContinuesWhenTheKeyIsBack(Slip slip) throws IOException {
    restartWith(slip);

    member.keys = KEY;
    member.restart();

    if (slip == Slip.NO_KEY_AND_FORCED_CLUSTER) {
      // The takeover has begun another timeline.
      assertThat(member.metric("revision")).isEqualTo((double) member.revision());
    } else {
      member.assertRestores(member.reader(), 3);
    }
  }

  @ParameterizedTest
  @EnumSource
  void lossOfTheKeyNeedsToBeAcceptedOnlyOnce(Slip slip) {
    restartWith(slip);

    member.acceptsKeyLoss = true;
    member.restart();
    member.acceptsKeyLoss = false;
    member.restart();
    member.put("key", "public");
    member.settle();

    assertThat(member.metric("revision")).isEqualTo((double) member.revision());
  }

  @Test
  void restoredClusterWithoutTheKeyAddsNothingToAnEncryptedArchive() {
    member.keys = KEY;
    member.start();

    try (ArchivingMember restored = new ArchivingMember(2, member.store, new VirtualTime())) {
      assertRefuses(restored);
    }
  }
}
