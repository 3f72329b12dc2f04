// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.wal;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.consensusraft.fakes.RunSeeds;
import io.cairn.virtualtime.MemberStopped;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Crashes the process or the machine at any disk operation. All synced entries must be recovered,
 * and unsynced entries may be lost only from the tail.
 */
final class WalCrashTest {
  static Stream<Long> seeds() {
    return RunSeeds.with(300);
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("seeds")
  void syncedEntriesSurviveCrash(long seed) throws IOException {
    Random dice = new Random(seed);
    VirtualDisk disk = new VirtualDisk();
    LogScript script = new LogScript(dice, disk);

    int crashes = 0;
    for (int life = 0; life < 8; life++) {
      disk.stopAfter(dice.nextInt(60));
      try {
        for (int i = 0; i < 40; i++) {
          script.anything();
        }
      } catch (MemberStopped e) {
        crashes++;
      }
      crash(dice, disk);
      // Recovery writes too, and may be interrupted as well.
      disk.stopAfter(dice.nextInt(6));
      try {
        script.reopen();
      } catch (MemberStopped e) {
        crash(dice, disk);
        script.reopen();
      }
      disk.keepPower();
    }

    assertThat(crashes).isPositive();
  }

  private static void crash(Random dice, VirtualDisk disk) {
    if (dice.nextInt(3) == 0) {
      disk.processDied();
    } else {
      disk.powerFailed(dice);
    }
  }
}
