// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ArchiveSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "0, '', false",
    "0s, '', false",
    "0, true, true",
    "72h, '', true",
    "1h, false, false"
  })
  void archiveThatKeepsEverythingIsMergedOnlyOnRequest(
      String retention, String merge, boolean merges) {
    Configuration values =
        Configuration.read(
            List.of("--archive-url=/a"),
            Map.of("ETCD_ARCHIVE_RETENTION", retention, "ETCD_ARCHIVE_MERGE", merge),
            _ -> Standard.TABLE.plugins());

    assertThat(ArchiveSettings.of(values).orElseThrow().policy().mergeMillis() > 0)
        .isEqualTo(merges);
  }
}
