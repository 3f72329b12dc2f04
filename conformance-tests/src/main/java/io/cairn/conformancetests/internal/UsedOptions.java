// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.internal;

import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.Settings;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the options with which plugins are created, on this thread and on those that it starts. A
 * fixture creates its own subject, so a kit has no other way to learn them.
 */
public final class UsedOptions implements AutoCloseable {
  /** The start of a system property that sets an option. */
  public static final String PROPERTY = "cairn.option.";

  /** The help line of the flag that sets such a property. */
  public static final String OPTION_LINE =
      "--option NAME=VALUE  an option of the plugin; may be repeated";

  private static final InheritableThreadLocal<@Nullable UsedOptions> CURRENT =
      new InheritableThreadLocal<>();

  private record Use(Option option, String value, boolean isGiven) {}

  private final @Nullable UsedOptions outer = CURRENT.get();
  private final Map<String, Use> uses = new ConcurrentSkipListMap<>();

  // Set by the thread that creates a plugin, and read by the thread that records.
  private volatile boolean hasPlugin;

  private UsedOptions() {}

  /** Begins a recording, which the same thread must close. */
  public static UsedOptions record() {
    UsedOptions used = new UsedOptions();
    CURRENT.set(used);
    return used;
  }

  /** Adds a plugin's options to all open recordings. The first value of each is kept. */
  public static void add(Plugin plugin, Settings settings) {
    for (UsedOptions used = CURRENT.get(); used != null; used = used.outer) {
      used.hasPlugin = true;
      for (Option option : plugin.options()) {
        String name = option.name();
        used.uses.putIfAbsent(name, new Use(option, settings.text(name), settings.isGiven(name)));
      }
    }
  }

  /** Whether any plugin has been given its settings. */
  public boolean hasPlugin() {
    return hasPlugin;
  }

  /** The lines of a report, without secrets. */
  public Map<String, String> parameters() {
    Map<String, String> lines = new TreeMap<>();
    uses.forEach((name, use) -> {
      String shown =
          use.option.secret()
              ? "(secret)"
              : use.value.replaceAll("(?<=://).*@|(?i)(?<=password=).*", "...");
      lines.put("option --" + name, use.isGiven ? shown : (shown + " (default)").strip());
    });
    return lines;
  }

  /** The values that are not defaults, by name. */
  public Map<String, String> given() {
    return uses.values().stream()
        .filter(Use::isGiven)
        .collect(Collectors.toMap(use -> use.option.name(), Use::value));
  }

  /** Describes an option that a system property sets, but that no plugin has declared. */
  public Optional<String> findUnused() {
    return System.getProperties().stringPropertyNames().stream()
        .filter(name -> name.startsWith(PROPERTY))
        .map(name -> name.substring(PROPERTY.length()))
        .filter(name -> !uses.containsKey(name))
        .sorted()
        .findFirst()
        .map(name ->
            hasPlugin
                ? "the plugin has no option '%s'; its options are %s".formatted(name, uses.keySet())
                : "the option '%s' cannot reach the plugin; let the fixture create it with FixedSettings.context"
                    .formatted(name));
  }

  @Override
  public void close() {
    CURRENT.set(outer);
  }
}
