// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class LocalZoneTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "GMT+3, -03:00",
    "UTC-5:30, +05:30",
    "JST-9, +09:00",
    "<+04>-4, +04:00",
    "EST5, -05:00",
    "'', Z",
    "Europe/Berlin, Europe/Berlin",
    ":../localtime, Europe/Berlin"
  })
  void variableMeansWhatItMeansToTheCLibrary(String variable, ZoneId expected) throws IOException {
    assertThat(zone(variable)).isEqualTo(expected);
  }

  /** Only Berlin's zone is installed, so {@code date} would show UTC for Tokyo. */
  @ParameterizedTest
  @ValueSource(strings = {"JST", "GMT+0300", "Asia/Tokyo", "CET-1CEST,M3.5.0,M10.5.0/3"})
  void uncertainZoneIsRefused(String variable) {
    assertThatThrownBy(() -> zone(variable)).hasMessageContaining("TZ=" + variable);
  }

  private ZoneId zone(String variable) throws IOException {
    Path berlin =
        Files.createFile(
            Files.createDirectories(folder.resolve("zoneinfo/Europe")).resolve("Berlin"));
    Files.createSymbolicLink(folder.resolve("localtime"), berlin);
    return LocalZone.of(Map.of("TZ", variable, "TZDIR", folder.resolve("zoneinfo").toString()));
  }
}
