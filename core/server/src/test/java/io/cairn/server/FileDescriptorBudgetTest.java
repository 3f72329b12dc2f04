// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FileDescriptorBudgetTest {
  /**
   * Java and its libraries have about 90 files open; the log may open 40, and two engines may open
   * another 40.
   */
  private static final int OTHERS = 170;

  @ParameterizedTest
  @ValueSource(longs = {400, 1024, 4096, 65_536, 1 << 20})
  void sharesLeaveRoomForEverythingElse(long limit) {
    FileDescriptorBudget plan = FileDescriptorBudget.of(limit);

    assertThat(plan.clients() + plan.peers() + 2L * plan.engineFiles()).isLessThan(limit - OTHERS);
    assertThatCode(plan::requireEnough).doesNotThrowAnyException();
  }

  @Test
  void unlimitedProcessHasBoundsAllTheSame() {
    FileDescriptorBudget plan = FileDescriptorBudget.of(Long.MAX_VALUE);

    assertThat(plan).isEqualTo(new FileDescriptorBudget(Integer.MAX_VALUE, 256, 8192));
  }

  @Test
  void tooFewDescriptorsAreRefusedWithTheRemedy() {
    FileDescriptorBudget plan = FileDescriptorBudget.of(200);

    assertThatThrownBy(plan::requireEnough)
        .isInstanceOf(StartFailure.class)
        .hasMessageContaining("LimitNOFILE");
  }

  @Test
  void largeStoreKeepsItsFilesOpenWithoutDisplacingClients() {
    assertThat(FileDescriptorBudget.of(10_000).clients()).isGreaterThan(8_000);
    FileDescriptorBudget plan = FileDescriptorBudget.of(20_000);
    assertThat(plan.clients()).isGreaterThan(14_000);
    assertThat(plan.engineFiles() * 8L).as("megabytes in open files").isGreaterThan(16_000);
  }
}
