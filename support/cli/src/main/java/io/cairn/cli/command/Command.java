// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import picocli.CommandLine.ParseResult;

/**
 * A command of the tool. The command's picocli specification holds this instance as its {@code
 * userObject}.
 */
public interface Command {
  void run(ParseResult arguments, Terminal terminal) throws ToolException;
}
