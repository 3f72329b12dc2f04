// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.SharedOptions;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The arguments shared by the commands that read backups. */
public final class SnapshotArguments {
  private SnapshotArguments() {}

  /** Creates the parent command {@code snapshot}. The caller adds the subcommands. */
  public static CommandSpec group() {
    CommandSpec group = CommandSpec.create();
    group
        .usageMessage()
        .description("Saves, verifies and restores backups, and makes one of kine.");
    return group;
  }

  /**
   * Declares the file argument. The parser accepts any number of files. The count is checked later,
   * so that the error message can match etcd's.
   */
  static PositionalParamSpec file() {
    return SharedOptions.operands("FILE")
        .description("A backup written by 'etcdctl snapshot save'.")
        .build();
  }
}
