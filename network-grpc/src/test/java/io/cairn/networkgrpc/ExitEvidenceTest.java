// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ExitEvidenceTest {
  private static final InetSocketAddress USED =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
  private static final InetSocketAddress OTHER =
      new InetSocketAddress(InetAddress.getLoopbackAddress(), 2);

  private final ExitEvidence evidence = new ExitEvidence();

  @Test
  void refusalCountsOnlyAtTheAddressThatWorked() {
    assertThat(evidence.failed(USED, true)).isFalse();

    evidence.responded(USED);

    assertThat(evidence.failed(OTHER, true)).isFalse();
    assertThat(evidence.failed(USED, true)).isTrue();
  }

  @Test
  void proxyMustCloseThreeAttemptsInARow() {
    for (int round = 0; round < 2; round++) {
      evidence.responded(USED);
      assertThat(evidence.failed(USED, false)).isFalse();
      assertThat(evidence.failed(USED, false)).isFalse();
    }

    assertThat(evidence.failed(USED, false)).isTrue();
  }

  @Test
  void memberThatClosesItsPortIsReportedGone() throws Exception {
    try (TestMember one = new TestMember(1, 1).start()) {
      try (TestMember other = new TestMember(2, 1).start()) {
        TestMember.connect(one, other);
        assertThat(one.gone).isEmpty();
      }

      assertThat(one.gone.poll(1, TimeUnit.MINUTES)).isEqualTo(2);
    }
  }
}
