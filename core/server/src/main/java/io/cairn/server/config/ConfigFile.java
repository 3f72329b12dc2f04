// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.TypedText;
import io.cairn.server.config.ConfigDocument.Item;
import io.cairn.server.config.Configuration.Notice;
import io.cairn.server.config.Entry.Fate;
import io.cairn.server.discovery.DiscoveryOptions;
import io.cairn.spi.plugin.Option;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads etcd's configuration file: YAML, and therefore JSON too.
 *
 * <p>Keys are the names of options, without regard to case; a null value keeps the default, and a
 * duration without a unit is in nanoseconds. Unknown keys are ignored with a warning, because a
 * member must be able to start with the file of another release. They become entries too, so that
 * {@link ProtectionCheck} sees them.
 */
final class ConfigFile {
  /** Options that cannot be set in a file. */
  private static final Set<String> FLAGS_ONLY =
      Set.of(
          "config-file",
          "version",
          "raft-read-timeout",
          "raft-write-timeout",
          "discovery-fallback",
          "v2-deprecation");

  /** For each section of the file, maps the section's keys to option names. */
  private static final Map<String, Map<String, String>> SECTIONS =
      new TreeMap<>(
          Map.of(
              "client-transport-security",
              SecurityOptions.CLIENT_KEYS,
              "peer-transport-security",
              SecurityOptions.PEER_KEYS,
              "socket-options",
              Map.of("reuse-port", "socket-reuse-port", "reuse-address", "socket-reuse-address"),
              "discovery-config",
              DiscoveryOptions.KEYS));

  /**
   * This key is meant to disable the check that a client's certificate matches its address. Neither
   * etcd nor Cairn makes that check, so the key has no effect.
   */
  private static final String ANY_CLIENT_ADDRESS =
      "client-transport-security.skip-client-san-verification";

  private static final String UNKNOWN = "unknown key in the configuration file has no effect";

  /** The YAML 1.1 spellings of true and false, which etcd accepts. */
  static final Map<String, String> SWITCHES =
      Map.of("yes", "true", "y", "true", "on", "true", "no", "false", "n", "false", "off", "false");

  /** Options that keep their default if the file sets them to an empty string. */
  private static final Set<String> UNSET_IF_EMPTY =
      Set.of("cors", "host-whitelist", "initial-cluster-state");

  private final Path path;
  private final OptionTable table;
  private final List<Notice> notices;
  private final ConfigErrors errors;
  private final List<Entry> entries = new ArrayList<>();
  private final List<Synonym> synonyms = new ArrayList<>();

  /** A key of a security section that sets an option under another name than etcd's. */
  private record Synonym(String key, Option option, Item item) {}

  private ConfigFile(Path path, OptionTable table, List<Notice> notices, ConfigErrors errors) {
    this.path = path;
    this.table = table;
    this.notices = notices;
    this.errors = errors;
  }

  /**
   * Returns an entry for each key of the file.
   *
   * @param notices receives a warning for each key that has no effect
   * @param errors receives the invalid values
   */
  static List<Entry> read(
      Path path,
      ConfigDocument document,
      OptionTable table,
      List<Notice> notices,
      ConfigErrors errors) {
    ConfigFile file = new ConfigFile(path, table, notices, errors);
    document.items().forEach(file::take);
    file.synonyms.forEach(file::take);
    return file.entries;
  }

  /** Returns the key that sets an option, after its section if it has one. */
  static String keyOf(String option) {
    for (var section : SECTIONS.entrySet()) {
      for (var key : section.getValue().entrySet()) {
        if (key.getValue().equals(option)) {
          return section.getKey() + "." + key.getKey();
        }
      }
    }
    return option;
  }

  /**
   * Returns the value of a key, or null if the key is absent. This method can be used before all
   * options are known.
   */
  static @Nullable String peek(ConfigDocument document, String key) {
    return document.items().stream()
        .filter(item -> item.key().equals(key) && isApplied(item) && item.value() != null)
        .map(item -> scalar(item.value()))
        .findFirst()
        .orElse(null);
  }

  private static boolean isApplied(Item item) {
    return item.fate() == Fate.APPLIED;
  }

  private void take(Item item) {
    String key = item.key();
    Map<String, String> section = SECTIONS.get(key);
    Option option = table.find(key);
    if (section != null) {
      if (isApplied(item) && item.value() != null && !(item.value() instanceof Map)) {
        errors.add(wrong("'" + key + "' must be a section with keys"));
      }
      item.inner().forEach(inner -> takeIn(key, section, inner.key(), inner));
    } else if (FLAGS_ONLY.contains(key)) {
      warn(
          key,
          item,
          "key in the configuration file has no effect; set it with a command-line flag");
    } else if (option != null) {
      put(key, option, item);
    } else {
      List<String> known =
          Stream.concat(table.all().stream().map(Option::name), SECTIONS.keySet().stream())
              .toList();
      String missing = table.missingPlugin(key);
      warn(key, item, UNKNOWN + (missing.isEmpty() ? meant(key, known) : missing));
      String near = NearestName.of(key, SECTIONS.keySet());
      Map<String, String> names = near == null ? Map.of() : requireNonNull(SECTIONS.get(near));
      ignore(key, key, names, item);
    }
  }

  private void takeIn(String section, Map<String, String> names, String key, Item item) {
    String whole = section + "." + key;
    Option option = table.find(names.getOrDefault(key, ""));
    Option synonym = table.find(SecurityOptions.synonym(key, names));
    if (option != null) {
      put(whole, option, item);
    } else if (!names.containsKey(key) && item.value() instanceof Map) {
      item.inner().forEach(inner -> takeIn(section, names, key + "." + inner.key(), inner));
    } else if (synonym != null && item.value() != null) {
      synonyms.add(new Synonym(whole, synonym, item));
    } else if (!whole.equals(ANY_CLIENT_ADDRESS)) {
      String missing = table.missingPlugin(names.getOrDefault(key, ""));
      warn(whole, item, UNKNOWN + (missing.isEmpty() ? meant(key, names.keySet()) : missing));
      ignore(whole, key, names, item);
    }
  }

  /**
   * Sets an option from a synonym. If the file also has the option's standard key, the standard key
   * wins. The result then matches etcd, which ignores synonyms.
   */
  private void take(Synonym synonym) {
    String name = synonym.option().name();
    Item item = synonym.item();
    if (Entry.values(entries).getOrDefault(name, "").isEmpty()) {
      String message =
          "key in the configuration file is treated as --" + name + "; etcd ignores it";
      warn(synonym.key(), item, message);
      put(synonym.key(), synonym.option(), item);
    } else {
      String message = "key in the configuration file has no effect; another key sets --";
      warn(synonym.key(), item, message + name);
      String value = text(synonym.option(), item.value());
      entries.add(new Entry(origin(synonym.key()), name, value, Fate.REPLACED));
    }
  }

  /**
   * Adds entries for an unknown key and for all keys below it.
   *
   * @param names the keys of the section that it is in, or whose name it resembles
   */
  private void ignore(String whole, String key, Map<String, String> names, Item item) {
    String near = NearestName.of(key, names.keySet());
    // The section may be a part of the option's name, or only the wrong place.
    for (String name :
        near == null ? List.of(whole, item.key()) : List.of(requireNonNull(names.get(near)))) {
      entries.add(
          Entry.unknown(origin(whole), name, item.value() == null ? "" : scalar(item.value())));
    }
    item.inner().forEach(inner -> ignore(whole + "." + inner.key(), inner.key(), names, inner));
  }

  private void warn(String key, Item item, String message) {
    if (isApplied(item) && item.value() != null) {
      notices.add(new Notice(true, message, "key", TypedText.name(key)));
    }
  }

  private static String meant(String key, Collection<String> known) {
    String near = NearestName.of(key, known);
    return near == null ? "" : "; did you mean '" + near + "'?";
  }

  private String origin(String key) {
    return "the key '%s' in '%s'".formatted(TypedText.name(key), path);
  }

  private void put(String key, Option option, Item item) {
    String text = text(option, item.value());
    if (!isApplied(item)) {
      entries.add(new Entry(origin(key), option.name(), text, item.fate()));
    } else if (item.value() == null || (text.isEmpty() && UNSET_IF_EMPTY.contains(option.name()))) {
      entries.add(new Entry(origin(key), option.name(), "", Fate.UNSET));
    } else if (!UTF_8.newEncoder().canEncode(text)) {
      // An escape sequence can produce an unpaired surrogate, which is invalid in a file name.
      errors.add(wrong("the value of '" + option.name() + "' is not valid Unicode"));
    } else {
      try {
        String checked = FlagParser.check(option, text, "'" + option.name() + "'");
        entries.add(new Entry(origin(key), option.name(), checked, Fate.APPLIED));
      } catch (ConfigException e) {
        errors.add(wrong(String.valueOf(e.getMessage())));
      }
    }
  }

  private static String text(Option option, @Nullable Object value) {
    if (value == null) {
      return "";
    }
    if (option.type() == Option.Type.WORDS && value instanceof Map<?, ?> pairs) {
      return pairs.entrySet().stream()
          .map(pair -> pair.getKey() + "=" + scalar(pair.getValue()))
          .collect(Collectors.joining(","));
    }
    return switch (option.type()) {
      case DURATION -> value instanceof Number ? scalar(value) + "ns" : scalar(value);
      case BOOL -> {
        String word = String.valueOf(value);
        yield SWITCHES.getOrDefault(word.toLowerCase(Locale.ROOT), word);
      }
      case TEXT, UNSIGNED, SIGNED, URLS, WORDS ->
          value instanceof List<?> list
              ? list.stream().map(ConfigFile::scalar).collect(Collectors.joining(","))
              : scalar(value);
    };
  }

  /**
   * Formats a scalar. Whole numbers are always formatted without an exponent, because a file
   * generated from a template may contain 8.589934592e+09 for 8589934592.
   */
  private static String scalar(@Nullable Object value) {
    return value instanceof Double number && Double.isFinite(number) && number == Math.rint(number)
        ? new BigDecimal(number).toPlainString()
        : String.valueOf(value);
  }

  private ConfigException wrong(String what) {
    return ConfigException.invalid("in the configuration file '" + path + "': " + what);
  }
}
