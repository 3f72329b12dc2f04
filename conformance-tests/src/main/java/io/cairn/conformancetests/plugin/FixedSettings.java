// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.plugin;

import com.google.common.base.Suppliers;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.internal.UsedOptions;
import io.cairn.environment.FileDisk;
import io.cairn.environment.GivenSettings;
import io.cairn.environment.JsonEventLog;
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
public final class FixedSettings {
  private static final long CLIENT_BYTES = 64 << 20;
  private static final EventLog LOG =
      new JsonEventLog(
          List.of(new FileOutputStream(FileDescriptor.err)),
          EventLog.Level.WARN,
          JsonEventLog.Form.CONSOLE);

  private FixedSettings() {}

  private static Map<String, String> withEnvironment(Plugin plugin, Map<String, String> fixed) {
    Map<String, String> given = new TreeMap<>(fixed);
    for (Option option : plugin.options()) {
      Optional.ofNullable(System.getProperty(UsedOptions.PROPERTY + option.name()))
          .or(() ->
              Optional.ofNullable(System.getenv(option.variable()))
                  .filter(value -> !value.isEmpty()))
          .ifPresent(value -> given.putIfAbsent(option.name(), value));
    }
    return given;
  }

  /**
   * Returns the plugin's settings, after {@link Plugin#check} has accepted them.
   *
   * @throws IllegalArgumentException if the plugin does not declare or accept an option
   */
  public static Settings of(Plugin plugin, Map<String, String> given) {
    Settings settings = new WithDirectory(plugin, given);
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

  private static final class WithDirectory extends GivenSettings {
    private final Supplier<Path> directory =
        Suppliers.memoize(() -> Scratch.create("cairn-member"));

    WithDirectory(Plugin plugin, Map<String, String> fixed) {
      super(plugin.options(), withEnvironment(plugin, fixed));
    }

    @Override
    public Path dataDirectory() {
      return directory.get();
    }

    @Override
    public void warn(String message, String field, String value) {
      LOG.warn(message, EventLog.field(field, value));
    }
  }
}
