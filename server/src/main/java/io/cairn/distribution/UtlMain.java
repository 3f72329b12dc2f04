// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.distribution.plugins.Plugins;
import io.cairn.spi.plugin.Plugin;
import io.cairn.spi.storage.StorageBackend;
import jakarta.inject.Provider;
import java.util.List;
import java.util.Map;

/** The entry point of {@code cairnutl}. It runs the tool with a distribution's plugins. */
public final class UtlMain {
  private UtlMain() {}

  /**
   * Runs {@code cairnutl} with the {@linkplain Distribution#installed installed} distribution's
   * plugins, and exits.
   */
  public static void main(String[] arguments) {
    run(List.of(arguments), Distribution.installed());
  }

  /** Runs {@code cairnutl} with the given distribution's plugins, and exits. */
  public static void run(List<String> arguments, Distribution distribution) {
    run(arguments, new ToolParts(Assembler.of(distribution).plugins(), System.getenv()));
  }

  /** Runs the tool with {@code backends} and the other plugins on the class path, and exits. */
  public static void run(List<String> arguments, Map<String, Provider<StorageBackend>> backends) {
    List<Plugin> others =
        Plugins.find(UtlMain.class.getClassLoader()).stream()
            .filter(plugin -> !(plugin instanceof StorageBackend))
            .toList();
    run(
        arguments,
        new ToolParts(
            BoundParts.withBackends(Plugins.of(others), backends)::withDropIns, System.getenv()));
  }

  @SuppressWarnings("SystemOut") // This is a command-line tool.
  private static void run(List<String> arguments, ToolParts parts) {
    System.exit(
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(System.out, System.err))
            .run(arguments));
  }
}
