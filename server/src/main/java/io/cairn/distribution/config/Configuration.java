// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.distribution.config.Option.Kind;
import io.cairn.distribution.config.Option.Support;
import io.cairn.environment.GoDuration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Merges the command line, the environment and the configuration file by etcd's rules: a file
 * overrides everything else, and a flag conflicts with its variable.
 */
public final class Configuration {
  private final Map<String, String> given;
  private final List<Notice> notices;
  private final boolean fromFile;

  private Configuration(Map<String, String> given, List<Notice> notices, boolean fromFile) {
    this.given = given;
    this.notices = notices;
    this.fromFile = fromFile;
  }

  /**
   * A message to log once the log is open.
   *
   * @param warning whether it is a warning
   * @param message the message
   * @param field the name of its one field
   * @param value the field's value
   */
  public record Notice(boolean warning, String message, String field, String value) {}

  /**
   * Reads the configuration.
   *
   * @param arguments the command line
   * @param environment the environment variables
   * @throws ConfigException if it is invalid
   */
  public static Configuration read(List<String> arguments, Map<String, String> environment) {
    Map<String, String> flags = FlagParser.parse(arguments);
    String file =
        flags.getOrDefault("config-file", environment.getOrDefault("ETCD_CONFIG_FILE", ""));
    List<Notice> notices = new ArrayList<>();
    if (flags.containsKey("version") || file.isEmpty()) {
      return new Configuration(merge(flags, environment, notices), notices, false);
    }
    notices.add(
        new Notice(
            false,
            "loaded server configuration, other configuration command line flags and environment"
                + " variables will be ignored if provided",
            "path",
            file));
    return new Configuration(ConfigFile.read(Path.of(file), notices), notices, true);
  }

  private static Map<String, String> merge(
      Map<String, String> flags, Map<String, String> environment, List<Notice> notices) {
    Map<String, String> values = new LinkedHashMap<>(flags);
    Mistakes mistakes = new Mistakes();
    for (Option option : OptionTable.ALL) {
      String value = environment.get(option.variable());
      if (value == null || option.name().equals("version")) {
        continue;
      }
      if (flags.containsKey(option.name())) {
        mistakes.add(
            ConfigException.invalid(
                "conflicting environment variable \""
                    + option.variable()
                    + "\" is shadowed by corresponding command-line flag (either unset environment"
                    + " variable or disable flag))"));
        continue;
      }
      if (value.isEmpty()) {
        continue;
      }
      try {
        values.put(option.name(), FlagParser.check(option, value, option.variable()));
      } catch (ConfigException e) {
        mistakes.add(e.asInvalid());
        continue;
      }
      notices.add(
          new Notice(
              false,
              "recognized and used environment variable",
              option.variable(),
              Secrets.shown(option.variable(), value)));
    }
    mistakes.throwIfAny();
    List<String> known =
        OptionTable.ALL.stream().map(Option::variable).collect(Collectors.toList());
    environment.keySet().stream()
        .filter(variable -> variable.startsWith("ETCD_") && !known.contains(variable))
        .sorted()
        .forEach(variable ->
            notices.add(
                new Notice(
                    true,
                    "unrecognized environment variable",
                    "environment-variable",
                    variable
                        + "="
                        + Secrets.shown(variable, String.valueOf(environment.get(variable))))));
    return values;
  }

  /** Whether only the version is asked for. */
  public boolean asksForVersion() {
    return isTrue("version");
  }

  /** Messages about the sources of the configuration, and about options that have no effect. */
  public List<Notice> notices() {
    List<Notice> all = new ArrayList<>(notices);
    optionsBy(support -> support instanceof Support.NoEffect(String reason) ? reason : null)
        .forEach((reason, options) ->
            all.add(
                new Notice(true, "options without effect: " + reason, "options", shown(options))));
    return List.copyOf(all);
  }

  /** Adds a warning about an option, unless it has been added already. */
  void warn(String message, String field, String value) {
    Notice warning = new Notice(true, message, field, value);
    if (!notices.contains(warning)) {
      notices.add(warning);
    }
  }

  /**
   * Resolves options that are not used. As in etcd, an error in them does not prevent the start.
   *
   * @param why the reason that they are not used, for the warning
   * @return {@code fallback} if they are invalid
   */
  <T> T orIgnored(String why, Supplier<T> options, T fallback) {
    try {
      return options.get();
    } catch (ConfigException | IllegalArgumentException e) {
      warn("ignoring invalid options because " + why, "error", String.valueOf(e.getMessage()));
      return fallback;
    }
  }

  /**
   * Validates all options and returns the typed configuration.
   *
   * @throws ConfigException naming the option that is invalid or not available
   */
  public ServerConfig resolve() {
    Mistakes mistakes = new Mistakes();
    ConfigResolver resolver = new ConfigResolver(this);
    resolver.check(mistakes);
    mistakes.throwIfAny();
    return resolver.resolve();
  }

  boolean isFromFile() {
    return fromFile;
  }

  boolean isGiven(String name) {
    return given.containsKey(name);
  }

  String text(String name) {
    Option option = OptionTable.find(name);
    if (option == null) {
      throw new IllegalArgumentException("there is no option '" + name + "'");
    }
    String value = given.getOrDefault(name, option.defaultValue());
    // Scripts pass empty URL lists from unset variables. etcd keeps the default then.
    return value.isEmpty() && option.kind() == Kind.URLS ? option.defaultValue() : value;
  }

  boolean isTrue(String name) {
    return text(name).equals("true");
  }

  long number(String name) {
    return Long.parseLong(text(name));
  }

  /** Returns the number, clamped to an {@code int}. This suits limits that are never reached. */
  int count(String name) {
    return Math.clamp(number(name), Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  long nanos(String name) {
    return GoDuration.parse(text(name));
  }

  List<String> words(String name) {
    return text(name).isEmpty()
        ? List.of()
        : List.of(text(name).split(",", -1)).stream().map(String::strip).toList();
  }

  /**
   * Groups the options with non-default values by applying {@code group} to their support. Options
   * for which it returns null are omitted.
   */
  private Map<String, List<Option>> optionsBy(Function<Support, @Nullable String> group) {
    Map<String, List<Option>> groups = new LinkedHashMap<>();
    for (Option option : OptionTable.ALL) {
      String key = group.apply(option.support());
      if (key != null && !text(option.name()).equals(option.defaultValue())) {
        groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(option);
      }
    }
    return groups;
  }

  private String shown(List<Option> options) {
    return options.stream()
        .map(option -> "--" + option.name() + "=" + text(option.name()))
        .collect(Collectors.joining(", "));
  }
}
