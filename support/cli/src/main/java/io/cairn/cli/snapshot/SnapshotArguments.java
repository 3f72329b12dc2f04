// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** The common arguments of the commands for backups. */
public final class SnapshotArguments {
  private SnapshotArguments() {}

  /** The parent command of these commands, without subcommands. */
  public static CommandSpec group() {
    CommandSpec group = CommandSpec.create();
    group.usageMessage().description("Verifies and restores backups.");
    return group;
  }

  /**
   * The file argument. The number of arguments is checked later, so that errors have etcd's
   * wording.
   */
  static PositionalParamSpec file() {
    return PositionalParamSpec.builder()
        .paramLabel("FILE")
        .type(List.class)
        .auxiliaryTypes(String.class)
        .arity("0..*")
        .description("A backup written by 'etcdctl snapshot save'.")
        .build();
  }
}
