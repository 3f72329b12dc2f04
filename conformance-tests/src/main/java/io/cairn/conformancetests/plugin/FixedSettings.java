// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.plugin;

import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The options of one plugin in a test. Pass them to {@link PluginContext#of}. There are no listen
 * addresses and no data directory.
 */
public final class FixedSettings implements Settings {
  private static final Pattern DURATION = Pattern.compile("(\\d+)(ms|s|m|h)");

  private final Map<String, String> defaults = new TreeMap<>();
  private final Map<String, String> given;

  private FixedSettings(Plugin plugin, Map<String, String> given) {
    this.given = Map.copyOf(given);
    plugin.options().forEach(option -> defaults.put(option.name(), option.defaultValue()));
    given.keySet().forEach(this::requireDeclared);
  }

  /**
   * Returns the {@code given} values, and the plugin's defaults for its other options.
   *
   * @throws IllegalArgumentException if the plugin does not declare or accept a given option
   */
  public static Settings of(Plugin plugin, Map<String, String> given) {
    Settings settings = new FixedSettings(plugin, given);
    plugin.check(settings);
    return settings;
  }

  @Override
  public boolean isDeclared(String name) {
    return defaults.containsKey(name);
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
    return given.getOrDefault(name, requireDeclared(name));
  }

  /** Parses a whole number with one of the units {@code ms}, {@code s}, {@code m} and {@code h}. */
  @Override
  public long parseNanos(String duration) {
    Matcher parts = DURATION.matcher(duration);
    if (!parts.matches()) {
      throw new IllegalArgumentException("expected a duration such as 5s, not '" + duration + "'");
    }
    TimeUnit unit =
        switch (parts.group(2)) {
          case "ms" -> TimeUnit.MILLISECONDS;
          case "s" -> TimeUnit.SECONDS;
          case "m" -> TimeUnit.MINUTES;
          default -> TimeUnit.HOURS;
        };
    return unit.toNanos(Long.parseLong(parts.group(1)));
  }

  @Override
  public List<ListenAddress> addresses(String name) {
    throw new IllegalStateException("only a server can resolve the addresses of --" + name);
  }

  @Override
  public Path dataDirectory() {
    throw new IllegalStateException("only a server has a data directory");
  }

  @Override
  public void warn(String message, String field, String value) {
    System.getLogger(FixedSettings.class.getName())
        .log(System.Logger.Level.WARNING, message + " " + field + "=" + value);
  }

  private String requireDeclared(String name) {
    String standard = defaults.get(name);
    if (standard == null) {
      throw new IllegalArgumentException(
          "no option '%s'; there are %s".formatted(name, defaults.keySet()));
    }
    return standard;
  }
}
