// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import io.cairn.operations.ToolException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * A command of the tool. The command's picocli specification holds this instance as its {@code
 * userObject}.
 */
public interface Command {
  void run(ParseResult arguments, Terminal terminal) throws ToolException;

  /** Creates a specification that runs this command. The caller adds the options. */
  default CommandSpec describedAs(String description) {
    CommandSpec specification = CommandSpec.wrapWithoutInspection(this);
    specification.usageMessage().description(description);
    return specification;
  }
}
