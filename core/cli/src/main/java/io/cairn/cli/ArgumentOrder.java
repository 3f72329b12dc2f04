// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Moves the names of commands to the front of the arguments. etcdutl accepts a command's flags even
 * before the command name, but picocli accepts them only after the name.
 */
final class ArgumentOrder {

  private ArgumentOrder() {}

  /**
   * Returns {@code arguments} with the subcommand names moved to the front. The other arguments
   * keep their order.
   */
  static List<String> commandsFirst(CommandSpec root, List<String> arguments) {
    List<String> ordered = new ArrayList<>(arguments);
    CommandSpec group = root;
    int names = 0;
    for (int i = 0; i < ordered.size() && !ordered.get(i).equals("--"); i++) {
      String argument = ordered.get(i);
      if (argument.startsWith("-")) {
        i += takesValue(group, argument) ? 1 : 0;
        continue;
      }
      List<CommandSpec> meant =
          group.subcommands().entrySet().stream()
              .filter(command -> command.getKey().startsWith(argument))
              .map(command -> command.getValue().getCommandSpec())
              .toList();
      if (meant.size() != 1) {
        break; // An operand, or an error that picocli reports.
      }
      ordered.remove(i);
      ordered.add(names++, argument);
      group = meant.getFirst();
    }
    return ordered;
  }

  /**
   * Returns whether {@code flag} must be followed by a value. The flag is looked up in {@code
   * group}, and then in its subcommands.
   */
  private static boolean takesValue(CommandSpec group, String flag) {
    OptionSpec option = group.optionsMap().get(flag);
    return option != null
        ? option.arity().min() > 0
        : group.subcommands().values().stream()
            .map(CommandLine::getCommandSpec)
            .anyMatch(command -> takesValue(command, flag));
  }
}
