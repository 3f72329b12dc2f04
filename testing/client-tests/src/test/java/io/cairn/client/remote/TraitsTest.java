// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TraitsTest {
  @ParameterizedTest
  @CsvSource({
    "3.3.27, true, true, true",
    "3.4.33, true, true, true",
    "3.4.35, false, true, true",
    "3.4.36, false, false, true",
    "3.5.0-rc.1, true, true, false",
    "3.5.16, false, true, false",
    "3.5.18, false, false, false",
    "3.7.1, false, false, false",
    "'', false, false, false"
  })
  void faultsFollowFromTheVersion(
      String version, boolean progress, boolean deletions, boolean list) {
    assertThat(new Traits(version, false, false))
        .extracting(Traits::misreportsProgress, Traits::omitsDeletions, Traits::listsMembersLocally)
        .containsExactly(progress, deletions, list);
  }
}
