// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ToolException;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl help [command]}: the same as {@code --help}. */
final class HelpCommand implements Command {
  private HelpCommand() {}

  static CommandSpec specification() {
    return new HelpCommand()
        .describedAs("Shows the help of a command.")
        .addPositional(
            SharedOptions.operands("COMMAND")
                .description("The command, such as 'snapshot restore'.")
                .build());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    CommandLine shown = arguments.commandSpec().root().commandLine();
    List<String> names = arguments.matchedPositionalValue(0, List.of());
    for (String name : names) {
      CommandLine next = shown.getSubcommands().get(name);
      if (next == null) {
        throw new ToolException(
            "unknown command \"%s\"; the commands are %s"
                .formatted(String.join(" ", names), shown.getSubcommands().keySet()));
      }
      shown = next;
    }
    shown.usage(terminal.out());
  }
}
