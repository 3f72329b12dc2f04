// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The options of plugins that run without a server, and so without its options and directory. */
public class GivenSettings implements Settings {
  /** The settings of plugins that declare no option. */
  public static final Settings NONE = new GivenSettings(List.of(), Map.of());

  private final Map<String, Option> options = new TreeMap<>();
  private final Map<String, String> given = new TreeMap<>();

  /**
   * Parses {@code values} as the server does.
   *
   * @throws IllegalArgumentException if an option is not declared, or its value has another type
   */
  public GivenSettings(List<Option> declared, Map<String, String> values) {
    declared.forEach(option -> options.put(option.name(), option));
    values.forEach((name, value) -> given.put(name, normalize(requireDeclared(name), value)));
  }

  @Override
  public boolean isDeclared(String name) {
    return options.containsKey(name);
  }

  @Override
  public boolean isGiven(String name) {
    return given.containsKey(name);
  }

  @Override
  public boolean isFromFile() {
    return false;
  }

  @Override
  public String text(String name) {
    return OptionValues.orDefault(requireDeclared(name), given.get(name));
  }

  @Override
  public long parseNanos(String duration) {
    return GoDuration.parse(duration);
  }

  @Override
  public List<ListenAddress> addresses(String name) {
    if (!text(name).isEmpty()) {
      throw new IllegalStateException("only a server can resolve the addresses of --" + name);
    }
    return List.of();
  }

  @Override
  public Path dataDirectory() {
    throw new IllegalStateException("only a server has a data directory");
  }

  @Override
  public void warn(String message, String field, String value) {
    throw new IllegalArgumentException("%s (%s: %s)".formatted(message, field, value));
  }

  private static String normalize(Option option, String value) {
    return OptionValues.normalize(option, value)
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the option '%s' needs a value of the type %s"
                    .formatted(option.name(), option.type())));
  }

  private Option requireDeclared(String name) {
    Option option = options.get(name);
    if (option == null) {
      throw new IllegalArgumentException(
          "no option '%s'; there are %s".formatted(name, options.keySet()));
    }
    return option;
  }
}
