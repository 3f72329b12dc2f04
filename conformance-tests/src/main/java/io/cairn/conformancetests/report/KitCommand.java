// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.io.PrintStream;
import java.util.List;

/**
 * A subcommand that runs one conformance kit. The runner handles {@code --level}, {@code --seed},
 * {@code --rule}, {@code --fail-fast}, {@code --json} and {@code --html}, prints the report, and
 * sets the exit code.
 */
public interface KitCommand {
  /** The subcommand's name on the command line, such as {@code storage}. */
  String name();

  /** A one-line description of the kit. */
  String summary();

  /**
   * The help lines for the kit's own options, as in {@code --jar FILE the jar with the backend}.
   */
  List<String> optionLines();

  /**
   * Tests the implementation specified in the options. The runner has already set the {@link
   * Level}.
   *
   * @param progress receives progress messages
   * @throws CannotRunException if the examination cannot start, with the reason in one line
   */
  Report run(Options options, PrintStream progress) throws CannotRunException;
}
