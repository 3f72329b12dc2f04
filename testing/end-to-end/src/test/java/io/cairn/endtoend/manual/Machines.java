// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Builds a script for three machines, m1 to m3, from the manual's code blocks. A comment in a
 * block's first line names the machines on which the block runs. Blocks without such a comment run
 * in the operator's shell.
 */
final class Machines {
  /** The name of the file that defines shell functions for these scripts. */
  static final String PRELUDE = "machines.sh";

  private static final Pattern ON_SOME = Pattern.compile("# on (m[1-3])(?: and (m[1-3]))?\\b.*");
  private static final Pattern ON_EACH = Pattern.compile("# on each machine\\b.*");

  private final StringBuilder script = new StringBuilder();

  /** Adds commands that are not printed on the page. */
  void add(String commands) {
    script.append(commands).append('\n');
  }

  /** Adds a block as printed, substituting the directories of the block's machine. */
  void addBlock(String commands) {
    String first = commands.lines().findFirst().orElseThrow();
    Matcher some = ON_SOME.matcher(first);
    if (some.matches()) {
      on(some.group(1), commands);
      if (some.group(2) != null) {
        on(some.group(2), commands);
      }
    } else if (ON_EACH.matcher(first).matches()) {
      for (String machine : List.of("m1", "m2", "m3")) {
        on(
            machine,
            commands
                .replace("name=m1 ", "name=" + machine + " ")
                .replace("address=10.0.0.1\n", "address=10.0.0." + machine.substring(1) + "\n"));
      }
    } else {
      script.append(commands);
    }
  }

  /**
   * Adds a section of {@code migrate.md}. The operator runs {@code cairnutl follow} in a terminal
   * of its own, and waits for what it says.
   */
  void addMigration(ManualPage page, String heading) {
    boolean hasSwitched = false;
    for (ManualPage.Block block : page.under(heading)) {
      String commands = block.commands();
      addBlock(
          commands.contains("--plan")
              ? commands
              : commands.replace("cairnutl follow", "in_terminal cairnutl follow"));
      if (hasSwitched) {
        add("await_exit");
      }
      hasSwitched = commands.contains("--switch");
      if (hasSwitched) {
        add("await_line Switched");
      }
    }
  }

  private void on(String machine, String commands) {
    String folders = "$sandbox/" + machine + "/";
    script
        .append("machine=")
        .append(machine)
        .append("\n(\n")
        .append(
            commands
                .replace("/var/lib/cairn", folders + "data")
                .replace("/etc/default/", folders + "options-"))
        .append(")\n");
  }

  /** The whole script. */
  String script() {
    return script.toString();
  }
}
