// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class LimitRulesTest {
  @Test
  void memberWithShortRequestIdsMayAcceptLargerRequests() {
    assertThat(LimitRules.idBytesMin(0xcdee_6605_741f_006eL)).isEqualTo(8);
    assertThat(LimitRules.idBytesMin(0xcdee_6605_741f_0000L)).isEqualTo(1);
    assertThat(LimitRules.idBytesMin(0xcdee_6605_741f_0100L)).isEqualTo(9);
    assertThat(LimitRules.idBytesMin(0xcdee_6605_741f_ffffL)).isEqualTo(9);
  }
}
