// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.Terminal;
import io.cairn.server.process.LibraryLog;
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

  /**
   * <b>Deprecated:</b> pass a {@link Distribution} instead. Runs the tool with {@code backends} and
   * the other plugins on the class path, and exits.
   */
  public static void run(List<String> arguments, Map<String, Provider<StorageBackend>> backends) {
    run(arguments, new ToolParts(BoundParts.forTool(backends)::withDropIns, System.getenv()));
  }

  @SuppressWarnings("SystemOut") // This is a command-line tool.
  private static void run(List<String> arguments, ToolParts parts) {
    LibraryLog.install(new ConsoleLog(System.err));
    System.exit(
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(System.out, System.err))
            .run(arguments));
  }
}
