// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.member;

import static io.cairn.cli.command.SharedOptions.text;

import io.cairn.cli.command.SharedOptions;
import io.cairn.operations.ClusterFounding;
import io.cairn.operations.restore.RestoredMember;
import io.cairn.operations.restore.SnapshotRestore;
import java.nio.file.Path;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** The options that describe the member that a restore creates. */
public final class RestoredMemberOptions {
  public static final String BACKEND = "--backend";

  private static final String CONSENSUS = "--consensus";
  private static final String WAL_DIR = "--wal-dir";
  private static final String NAME = "--name";
  private static final String NAME_DEFAULT = "default";
  private static final String CLUSTER = "--initial-cluster";
  private static final String CLUSTER_DEFAULT = "default=http://localhost:2380";
  private static final String TOKEN = "--initial-cluster-token";
  private static final String TOKEN_DEFAULT = "etcd-cluster";
  private static final String ADVERTISED = "--initial-advertise-peer-urls";
  private static final String ADVERTISED_DEFAULT = "http://localhost:2380";

  private RestoredMemberOptions() {}

  /** Adds the options that describe the member. */
  public static CommandSpec addTo(CommandSpec command) {
    return command
        .addOption(
            text(SharedOptions.DATA_DIR, "DIR", "The directory to create; default <name>.etcd."))
        .addOption(text(WAL_DIR, "DIR", "The directory of the write-ahead log."))
        .addOption(
            text(
                SnapshotRestore.BUMP,
                "N",
                "0 keeps revision and history, as a move needs. Otherwise the new cluster compacts"
                    + " the history, and takes a revision from the clock, or one above N."))
        .addOption(
            text(
                SnapshotRestore.RAISE_BY,
                "N",
                "Add exactly N to the revision, and compact; for clients that keep revisions in 32"
                    + " bits. N must exceed the writes since the restored state."))
        .addOption(text(NAME, "NAME", "The member's name; default '" + NAME_DEFAULT + "'."))
        .addOption(
            text(
                CLUSTER,
                "NAME=URL,...",
                "All members of the new cluster;%ndefault '" + CLUSTER_DEFAULT + "'."))
        .addOption(
            text(TOKEN, "TOKEN", "The new cluster's token; default '" + TOKEN_DEFAULT + "'."))
        .addOption(
            text(
                ADVERTISED,
                "URL,...",
                "The member's own peer URLs;%ndefault '" + ADVERTISED_DEFAULT + "'."))
        .addOption(
            text(CONSENSUS, "ENGINE", "The consensus engine; by default, the server's default."))
        .addOption(
            text(BACKEND, "BACKEND", "The storage backend; by default, the server's default."));
  }

  /** Reads the options of {@link #addTo}. */
  public static RestoredMember.Target target(ParseResult arguments) {
    String name = arguments.matchedOptionValue(NAME, NAME_DEFAULT);
    return new RestoredMember.Target(
        new ClusterFounding.Origin(
            name,
            arguments.matchedOptionValue(CLUSTER, CLUSTER_DEFAULT),
            arguments.matchedOptionValue(TOKEN, TOKEN_DEFAULT),
            arguments.matchedOptionValue(ADVERTISED, ADVERTISED_DEFAULT)),
        SharedOptions.path(arguments, SharedOptions.DATA_DIR).orElse(Path.of(name + ".etcd")),
        SharedOptions.path(arguments, WAL_DIR),
        arguments.matchedOptionValue(BACKEND, ""),
        arguments.matchedOptionValue(CONSENSUS, ""),
        SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR));
  }
}
