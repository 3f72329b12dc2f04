// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.plugin.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class UnitsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @CsvSource({
    "72h, PT72H",
    "7d, P7D",
    "1w2d, P9D",
    "1.5 days, PT36H",
    "1h 30min, PT90M",
    "72H, PT72H",
    "0, PT0S"
  })
  void durationMeansTheSameInEverySource(String text, Duration expected) throws IOException {
    assertThat(fromEachSource("archive-retention", text))
        .extracting(each -> each.nanos("archive-retention"))
        .containsOnly(expected.toNanos());
  }

  @ParameterizedTest
  @CsvSource({
    "quota-backend-bytes, 8Gi, 8589934592",
    "quota-backend-bytes, 8 GB, 8589934592",
    "quota-backend-bytes, 8.589934592e+09, 8589934592",
    "max-request-bytes, 1.5MiB, 1572864",
    "max-request-bytes, 0x1b, 27",
    "audit-log-max-size, 1Gi, 1024",
    "audit-log-max-size, 5, 5",
    "election-timeout, 2s, 2000",
    "auth-token-ttl, 5m, 300"
  })
  void quantityIsConvertedToTheUnitOfItsOption(String option, String text, long expected)
      throws IOException {
    assertThat(fromEachSource(option, text))
        .extracting(each -> each.number(option))
        .containsOnly(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "archive-retention, 1M",
    "archive-retention, 7",
    "quota-backend-bytes, 1.5",
    "quota-backend-bytes, 9999999T",
    "quota-backend-bytes, 1288490188800m",
    "audit-log-max-size, 1K",
    "auth-token-ttl, -5m",
    "max-txn-ops, 1K"
  })
  void ambiguousQuantityIsRefused(String option, String text) {
    assertThatThrownBy(() -> read(Map.of(), "--" + option + "=" + text))
        .hasMessageContainingAll(option, "it must be");
  }

  @Test
  void nameOfAPluginsOptionGivesItsUnit() {
    assertThat(FlagParser.check(Option.number("space-min-bytes", 0, ""), "2Ki", ""))
        .isEqualTo("2048");
  }

  private List<Configuration> fromEachSource(String option, String text) throws IOException {
    Path file = Files.writeString(folder.resolve("conf.yml"), option + ": " + text);
    return List.of(
        read(Map.of(), "--" + option, text),
        read(Map.of(Option.text(option, "").variable(), text + "\n")),
        read(Map.of(), "--config-file=" + file));
  }

  private static Configuration read(Map<String, String> environment, String... flags) {
    return Configuration.read(List.of(flags), environment, _ -> Standard.TABLE.plugins());
  }
}
