// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ToolException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * A command that the script {@code cairnutl} starts with another class path. This class gives it
 * its entry in the help and in shell completion.
 */
record LaunchedCommand(String name) implements Command {
  static CommandSpec specification(String name, String description) {
    CommandSpec command =
        new LaunchedCommand(name)
            .describedAs("%s See 'cairnutl %s --help'.".formatted(description, name));
    command.parser().unmatchedArgumentsAllowed(true);
    return command;
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    throw new ToolException(
        "'%s' must be the first argument of cairnutl, and cannot be abbreviated".formatted(name),
        ToolException.ARGUMENTS);
  }
}
