// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.ClusterFounding;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The subcommands of {@code cairnutl archive}. */
public final class ArchiveCommands {
  private ArchiveCommands() {}

  /**
   * Builds the specification of the {@code archive} command.
   *
   * @param arguments the command line. Options for archive plugins are accepted unchecked, and the
   *     plugins validate them later. This avoids loading the plugins here, which would slow down
   *     all other commands
   */
  public static CommandSpec specification(
      BackendSource backends,
      ClusterFounding founding,
      List<String> arguments,
      Supplier<OptionSpec> help) {
    CommandSpec group = CommandSpec.create().addOption(help.get());
    group.usageMessage().description("Lists, verifies and restores a continuous backup.");
    BiConsumer<String, CommandSpec> add =
        (name, command) -> {
          OpenArchive.addOptions(command).addOption(help.get());
          for (String argument : arguments) {
            String option = argument.split("=", 2)[0];
            if (option.startsWith(OpenArchive.SERVER_PREFIX)
                && command.findOption(option) == null) {
              command.addOption(OptionSpec.builder(option).type(String.class).hidden(true).build());
            }
          }
          group.addSubcommand(name, command);
        };
    add.accept("export", ArchiveExportCommand.specification(backends));
    add.accept("get", ArchiveGetCommand.specification(backends));
    add.accept("list", ArchiveListCommand.specification(backends));
    add.accept("restore", ArchiveRestoreCommand.specification(backends, founding));
    add.accept("verify", ArchiveVerifyCommand.specification(backends));
    return group;
  }
}
