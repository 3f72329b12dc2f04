// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.plugin.Option;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class OptionTableTest {
  private static Map<String, String> defaultsOfEtcd() throws Exception {
    Map<String, String> defaults = new LinkedHashMap<>();
    try (InputStream list = OptionTableTest.class.getResourceAsStream("etcd-options.txt")) {
      assertThat(list).isNotNull();
      for (String line : new String(list.readAllBytes(), UTF_8).lines().skip(1).toList()) {
        String[] option = line.split("=", 2);
        defaults.put(option[0], option[1]);
      }
    }
    return defaults;
  }

  @Test
  void everyOptionOfEtcdIsThereWithItsDefault() throws Exception {
    Map<String, String> known = new LinkedHashMap<>();
    Standard.TABLE.all().forEach(option -> known.put(option.name(), option.defaultValue()));

    Map<String, String> defaults = defaultsOfEtcd();

    assertThat(defaults).hasSizeGreaterThan(110);
    // etcd's defaults admit every web page.
    defaults.putAll(Map.of("cors", "", "host-whitelist", ""));
    assertThat(known).containsAllEntriesOf(defaultsAsWritten(defaults, known));
  }

  /** Normalizes zero durations, which can be written as "0" or "0s". */
  private static Map<String, String> defaultsAsWritten(
      Map<String, String> defaults, Map<String, String> known) {
    Map<String, String> written = new LinkedHashMap<>(defaults);
    written.replaceAll(
        (name, value) -> value.equals("0") && "0s".equals(known.get(name)) ? "0s" : value);
    return written;
  }

  @Test
  void everyOptionWithoutEffectSaysWhy() {
    List<Option> withoutEffect =
        Standard.TABLE.all().stream().filter(option -> !option.ignoredBecause().isEmpty()).toList();

    assertThat(withoutEffect)
        .allSatisfy(option ->
            assertThat(option.ignoredBecause()).hasSizeGreaterThan(20).doesNotContain("yet"));
  }
}
