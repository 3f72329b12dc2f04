// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Every option of the server: those of etcd 3.7 under their names, and Cairn's own. Only this table
 * records which options have no effect, and why. {@code docs/configuration.md} is checked against
 * this table.
 */
final class OptionTable {
  /** Flags of very old releases that etcd still accepts silently. */
  static final Set<String> SILENTLY_IGNORED =
      Set.of(
          "cluster-active-size",
          "cluster-remove-delay",
          "cluster-sync-interval",
          "config",
          "force",
          "max-result-buffer",
          "max-retry-attempts",
          "peer-heartbeat-interval",
          "peer-election-timeout",
          "retry-interval",
          "snapshot",
          "v",
          "vv",
          "test.coverprofile",
          "test.outputdir");

  /** All options by section, in the order of etcd's help. */
  static final List<OptionSection> SECTIONS =
      Stream.of(StoreOptions.sections(), ServiceOptions.sections(), StoreOptions.lastSections())
          .flatMap(List::stream)
          .toList();

  /** All options as a flat list. */
  static final List<Option> ALL =
      SECTIONS.stream().flatMap(section -> section.options().stream()).toList();

  private static final Map<String, Option> BY_NAME = byName();

  private OptionTable() {}

  /** The option of that name, or null. */
  static @Nullable Option find(String name) {
    return BY_NAME.get(name);
  }

  private static Map<String, Option> byName() {
    Map<String, Option> byName = new LinkedHashMap<>();
    ALL.forEach(option -> byName.put(option.name(), option));
    return byName;
  }
}
