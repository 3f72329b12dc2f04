// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.command;

import picocli.CommandLine.ParseResult;

/** A command of the tool. Each command is the user object of its picocli specification. */
public interface Command {
  void run(ParseResult arguments, Terminal terminal) throws ToolException;
}
