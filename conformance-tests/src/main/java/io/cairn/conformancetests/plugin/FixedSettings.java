// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.plugin;

import com.google.common.base.Suppliers;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.internal.UsedOptions;
import io.cairn.environment.FileDisk;
import io.cairn.environment.GoDuration;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.OptionValues;
import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.environment.ThreadLanes;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ProcessExit;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.spi.metrics.MetricRegistry;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginRegistry;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tracing.RequestTracer;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The options of one plugin in a test, parsed and checked by the server's code. A kit's report
 * lists them. The server's own options and listen addresses are not available.
 *
 * <p>An option takes the first of these values: the given one, the system property {@code
 * cairn.option.NAME} (which {@code --option} sets), its environment variable, and its default.
 */
public final class FixedSettings implements Settings {
  private static final long CLIENT_BYTES = 64 << 20;
  private static final EventLog LOG =
      new JsonEventLog(
          List.of(new FileOutputStream(FileDescriptor.err)),
          EventLog.Level.WARN,
          JsonEventLog.Form.CONSOLE);

  private final Map<String, Option> options = new TreeMap<>();
  private final Map<String, String> given = new TreeMap<>();
  private final Supplier<Path> directory = Suppliers.memoize(() -> Scratch.create("cairn-member"));

  private FixedSettings(Plugin plugin, Map<String, String> fixed) {
    for (Option option : plugin.options()) {
      String name = option.name();
      options.put(name, option);
      Optional.ofNullable(fixed.get(name))
          .or(() -> Optional.ofNullable(System.getProperty(UsedOptions.PROPERTY + name)))
          .or(() ->
              Optional.ofNullable(System.getenv(option.variable()))
                  .filter(value -> !value.isEmpty()))
          .ifPresent(value -> given.put(name, normalize(option, value)));
    }
    fixed.keySet().forEach(this::requireDeclared);
  }

  /**
   * Returns the plugin's settings, after {@link Plugin#check} has accepted them.
   *
   * @throws IllegalArgumentException if the plugin does not declare or accept an option
   */
  public static Settings of(Plugin plugin, Map<String, String> given) {
    Settings settings = new FixedSettings(plugin, given);
    plugin.check(settings);
    UsedOptions.add(plugin, settings);
    return settings;
  }

  /**
   * Returns the settings of {@link #of}, with the services that every member offers. The data
   * directory is temporary. It lasts until the JVM exits, and so do the lanes.
   *
   * @param parts what the plugin needs from other plugins, and services that replace the usual ones
   */
  public static PluginContext context(Plugin plugin, Map<String, String> given, Object... parts) {
    Settings settings = of(plugin, given);
    ProcessExit exit =
        (what, cause) -> {
          throw new AssertionError("the plugin stops its member: " + what, cause);
        };
    Stream<Object> usual =
        Stream.of(
            LOG,
            exit,
            new ThreadLanes(exit),
            new SystemTime(),
            SplitMixRng.unpredictable(),
            new FileDisk(settings.dataDirectory()),
            new ClientMemory(CLIENT_BYTES, System::nanoTime, LOG),
            new MetricRegistry(),
            RequestTracer.OFF,
            new PluginRegistry());
    return PluginContext.of(settings, Stream.concat(Stream.of(parts), usual).toArray());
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
    throw new IllegalStateException("only a server can resolve the addresses of --" + name);
  }

  @Override
  public Path dataDirectory() {
    return directory.get();
  }

  @Override
  public void warn(String message, String field, String value) {
    LOG.warn(message, EventLog.field(field, value));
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
