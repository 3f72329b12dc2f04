// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ToolException;
import java.util.List;
import picocli.AutoComplete;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl completion}: prints a shell completion script. */
final class CompletionCommand implements Command {
  /**
   * The supported shells. The script is written for bash, and loads zsh's bash compatibility layer
   * when run under zsh.
   */
  private static final List<String> SHELLS = List.of("bash", "zsh");

  private CompletionCommand() {}

  static CommandSpec specification() {
    return new CompletionCommand()
        .describedAs("Prints a script that completes commands: source <(cairnutl completion bash)")
        .addPositional(
            SharedOptions.operands("bash|zsh")
                .completionCandidates(SHELLS)
                .description("The shell.")
                .build());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    List<String> shells = arguments.matchedPositionalValue(0, List.of());
    if (shells.size() != 1) {
      throw new ToolException("accepts 1 arg(s), received " + shells.size());
    }
    if (!SHELLS.contains(shells.getFirst())) {
      throw new ToolException(
          "no completion for \"" + shells.getFirst() + "\"; the supported shells are " + SHELLS);
    }
    terminal
        .out()
        .print(AutoComplete.bash(Cairnutl.NAME, arguments.commandSpec().root().commandLine()));
  }
}
