// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import io.cairn.operations.BackendSource;
import io.cairn.operations.ClusterFounding;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The subcommands of {@code cairnutl archive}. */
public final class ArchiveCommands {
  private ArchiveCommands() {}

  /** Builds the specification of the {@code archive} command. */
  public static CommandSpec specification(
      BackendSource backends,
      ClusterFounding founding,
      List<String> arguments,
      Supplier<OptionSpec> help) {
    CommandSpec group = CommandSpec.create().addOption(help.get());
    group.usageMessage().description("Lists, verifies and restores a continuous backup.");
    BiConsumer<String, CommandSpec> add =
        (name, command) ->
            group.addSubcommand(
                name, ArchiveAccess.addOptions(command, arguments).addOption(help.get()));
    add.accept("export", ArchiveExportCommand.specification(backends));
    add.accept("get", ArchiveGetCommand.specification(backends));
    add.accept("list", ArchiveListCommand.specification(backends));
    add.accept("restore", ArchiveRestoreCommand.specification(backends, founding));
    add.accept("verify", ArchiveVerifyCommand.specification(backends));
    return group;
  }
}
