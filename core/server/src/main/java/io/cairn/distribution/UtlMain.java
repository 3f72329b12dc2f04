// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.Terminal;
import io.cairn.server.RestoredFounding;
import io.cairn.server.ToolParts;
import io.cairn.server.process.LibraryLog;
import java.util.List;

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
  @SuppressWarnings("SystemOut") // This is a command-line tool.
  public static void run(List<String> arguments, Distribution distribution) {
    ToolParts parts = new ToolParts(Main.plugins(distribution), System.getenv());
    LibraryLog.install(new ConsoleLog(System.err));
    System.exit(
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(System.out, System.err))
            .run(arguments));
  }
}
