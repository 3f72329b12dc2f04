// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.operations.StandardPlugin;
import io.cairn.server.audit.AuditOptions;
import io.cairn.server.discovery.DiscoveryOptions;
import io.cairn.server.option.OptionSection;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.Installed;
import io.cairn.server.plugins.PluginException;
import io.cairn.server.plugins.Plugins;
import io.cairn.server.process.LogOptions;
import io.cairn.server.process.MemoryOptions;
import io.cairn.server.tracing.TracingOptions;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The options of the server and of its plugins. The documentation in {@code
 * docs/reference/configuration.md} is generated from the default distribution's options.
 */
final class OptionTable {
  /** Flags of very old etcd releases, which etcd still accepts without a warning. */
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

  private static final Set<String> HELP = Set.of("h", "help");

  private final Plugins plugins;
  private final List<OptionSection> sections = new ArrayList<>();
  private final Map<String, Option> byName = new LinkedHashMap<>();
  private final Map<String, Installed> owners = new HashMap<>();

  /** The protecting options, by the letters of their other names. */
  private final Map<String, Option> byOtherName = new HashMap<>();

  /**
   * Collects the options.
   *
   * @throws PluginException if a plugin declares an option that is reserved or that another plugin
   *     has, or an invalid default
   */
  OptionTable(Plugins plugins) {
    this.plugins = plugins;
    Collections.addAll(
        sections,
        MemberOptions.SECTION,
        MemoryOptions.SECTION,
        ClientOptions.SECTION,
        ClusterOptions.SECTION,
        DiscoveryOptions.SECTION,
        RepairOptions.SECTION,
        HistoryOptions.SECTION,
        FirstStateOptions.SECTION,
        InitialUsers.SECTION,
        ArchiveSettings.SECTION,
        AuditOptions.SECTION,
        LogOptions.SECTION,
        TracingOptions.SECTION,
        FeatureGates.SECTION,
        IgnoredOptions.SECTION,
        choices());
    sections.forEach(section -> section.options().forEach(each -> byName.put(each.name(), each)));
    plugins.all().stream()
        .sorted(Comparator.comparing(Installed::isForeign))
        .forEach(plugin -> plugin.options().forEach(option -> declare(option, plugin)));
    for (Installed plugin : plugins.all()) {
      OptionSection section =
          new OptionSection(
              "Plugin '" + plugin.name() + "' (" + plugin.descriptor().summary() + ")");
      plugin.options().forEach(section::add);
      sections.add(section);
    }
    all().forEach(option -> option.protection().ifPresent(rules -> declare(option, rules)));
  }

  private void declare(Option option, Protection rules) {
    rules.otherNames().forEach(name -> byOtherName.put(NearestName.lettersOf(name), option));
    for (String name :
        Stream.concat(rules.neededWith().stream(), rules.alternatives().stream()).toList()) {
      if (find(name) == null) {
        throw new PluginException(
            "%s makes --%s depend on the option '%s', which does not exist"
                .formatted(owners.get(option.name()), option.name(), name));
      }
    }
  }

  private void declare(Option option, Installed plugin) {
    String name = option.name();
    Option earlier = byName.put(name, option);
    if (earlier != null || SILENTLY_IGNORED.contains(name) || HELP.contains(name)) {
      throw new PluginException(
          "%s declares the option --%s, which belongs to %s; give it a name that begins with 'plugin-%s-'"
              .formatted(
                  plugin, name, Objects.toString(owners.get(name), "the server"), plugin.name()));
    }
    owners.put(name, plugin);
    try {
      var _ = FlagParser.check(option, option.defaultValue(), "--" + name);
    } catch (ConfigException e) {
      throw new PluginException(plugin + " declares an invalid default: " + e.getMessage());
    }
  }

  private OptionSection choices() {
    OptionSection section = new OptionSection("Choice of plugins");
    for (Choice choice : Choice.values()) {
      String names =
          plugins.candidates(choice).stream()
              .map(Installed::name)
              .collect(Collectors.joining(", "));
      section.add(
          Option.of(
              choice.option(),
              Option.Type.TEXT,
              plugins.standard(choice).map(Installed::name).orElse(""),
              "The " + choice.noun() + ": " + names + "."));
    }
    return section;
  }

  Plugins plugins() {
    return plugins;
  }

  /** Returns all options, grouped into sections in the order of the help text. */
  List<OptionSection> sections() {
    return sections;
  }

  Collection<Option> all() {
    return byName.values();
  }

  /** Returns the option with the given name, or null if there is none. */
  @Nullable Option find(String name) {
    return byName.get(name);
  }

  /**
   * Returns the option that a name stands for, even if it is misspelled. That may be a protecting
   * option of a plugin that this distribution lacks.
   */
  Optional<Option> findMeant(String name) {
    return Optional.ofNullable(find(name))
        .or(() ->
            StandardPlugin.findOwner(name)
                .filter(owner -> owner.protecting().contains(name))
                .map(_ -> Option.text(name, "").protecting(Protection.REPLACEABLE)))
        .or(() -> Optional.ofNullable(byOtherName.get(NearestName.lettersOf(name))))
        .or(() -> Optional.ofNullable(NearestName.of(name, byName.keySet())).map(byName::get));
  }

  /** Whether this is only one of the {@link Protection#otherNames} of an option. */
  boolean isOtherName(String name) {
    return find(name) == null && byOtherName.containsKey(NearestName.lettersOf(name));
  }

  /** Whether one of the {@link Protection#otherNames} is this variable, as it is written. */
  boolean isOtherVariable(String variable) {
    return Optional.ofNullable(byOtherName.get(NearestName.lettersOf(variable)))
        .flatMap(Option::protection)
        .filter(rules -> rules.otherNames().contains(variable))
        .isPresent();
  }

  boolean isSwitch(String name) {
    Option option = find(name);
    return option != null && option.type() == Option.Type.BOOL;
  }

  /** Returns a clause that names the missing plugin of an unknown option, or an empty string. */
  String missingPlugin(String option) {
    return StandardPlugin.findOwner(option)
        .filter(owner -> !plugins.has(owner.kind(), owner.name()))
        .map(owner ->
            "; it needs the plugin '%s' (%s of io.cairn:%s), which this distribution lacks"
                .formatted(owner.name(), owner.moduleName(), owner.artifact()))
        .orElse("");
  }

  /** Whether a plugin of another author declares the option. */
  boolean isForeign(Option option) {
    Installed owner = owners.get(option.name());
    return owner != null && owner.isForeign();
  }
}
