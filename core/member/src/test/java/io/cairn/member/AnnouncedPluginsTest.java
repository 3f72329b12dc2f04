// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.command.VersionLabels;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class AnnouncedPluginsTest {
  private static final AnnouncedPlugins OWN =
      published(Map.of("distribution", "acme 1.1", "plugin a", "2.0+b=1"), Map.of("days", "01"));

  private static AnnouncedPlugins published(
      Map<String, String> versions, Map<String, String> options) {
    List<String> labels = new AnnouncedPlugins(List.of(), List.of(), versions, options).labels();
    return AnnouncedPlugins.parse(VersionLabels.append("3.7.1", labels)).orElseThrow();
  }

  @Test
  void eachDifferenceIsNamed() {
    var other = published(Map.of("distribution", "acme 1.0", "plugin a", ""), Map.of("key", "02"));

    assertThat(OWN.differencesOf(other))
        .satisfiesExactly(
            text -> assertThat(text).contains("acme 1.0", "acme 1.1"),
            text -> assertThat(text).contains("plugin a", "2.0+b=1"),
            text -> assertThat(text).contains("--days"),
            text -> assertThat(text).contains("--key"));
  }

  @Test
  void whatAMemberDoesNotAnnounceIsNotCompared() {
    assertThat(OWN.differencesOf(published(Map.of(), Map.of()))).isEmpty();
    assertThat(OWN.differencesOf(published(Map.of("distribution", "acme 1.1"), OWN.options())))
        .isEmpty();
  }
}
