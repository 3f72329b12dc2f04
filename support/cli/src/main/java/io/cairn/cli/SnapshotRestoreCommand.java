// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static io.cairn.cli.SharedOptions.text;

import io.cairn.environment.SystemTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl snapshot restore}: creates a data directory from a backup. */
final class SnapshotRestoreCommand implements Cairnutl.Command {
  private static final String WAL_DIR = "--wal-dir";
  private static final String NAME = "--name";
  private static final String CLUSTER = "--initial-cluster";
  private static final String TOKEN = "--initial-cluster-token";
  private static final String ADVERTISED = "--initial-advertise-peer-urls";
  private static final String SKIP_HASH_CHECK = "--skip-hash-check";
  private static final String MAP_SIZE = "--initial-memory-map-size";
  private static final String BUMP = "--bump-revision";
  private static final String MARK_COMPACTED = "--mark-compacted";
  private static final String BACKEND = "--backend";

  private final BackendSource backends;
  private final ClusterFounding founding;

  private SnapshotRestoreCommand(BackendSource backends, ClusterFounding founding) {
    this.backends = backends;
    this.founding = founding;
  }

  static CommandSpec specification(BackendSource backends, ClusterFounding founding) {
    CommandSpec restore =
        CommandSpec.wrapWithoutInspection(new SnapshotRestoreCommand(backends, founding))
            .addPositional(SnapshotArguments.file())
            .addOption(
                text(
                    SharedOptions.DATA_DIR, "DIR", "The directory to create; default <name>.etcd."))
            .addOption(text(WAL_DIR, "DIR", "The directory of the log, as for the server."))
            .addOption(text(NAME, "NAME", "The member's name; default 'default'."))
            .addOption(text(CLUSTER, "NAME=URL,...", "All members of the new cluster."))
            .addOption(text(TOKEN, "TOKEN", "The new cluster's token."))
            .addOption(text(ADVERTISED, "URL,...", "The member's own peer URLs."))
            .addOption(
                flag(SKIP_HASH_CHECK, "Accept a file without SHA-256, such as a copied database."))
            .addOption(
                text(BUMP, "N", "Raise the revision by N, beyond those that clients have seen."))
            .addOption(
                flag(MARK_COMPACTED, "With --bump-revision: mark earlier revisions as compacted."))
            .addOption(
                text(BACKEND, "BACKEND", "The storage backend; by default, the server's default."))
            .addOption(SharedOptions.pluginsDir())
            .addOption(OptionSpec.builder(MAP_SIZE).type(String.class).hidden(true).build());
    restore
        .usageMessage()
        .description(
            "Creates the data directory of a member of a new cluster from a backup of Cairn or"
                + " etcd. Restore the same file for every member, each with its own name. Run it as"
                + " the user that runs the server.");
    return restore;
  }

  private static OptionSpec flag(String name, String description) {
    return OptionSpec.builder(name)
        .type(Boolean.class)
        .arity("0..1")
        .fallbackValue("true")
        .paramLabel("true|false")
        .description(description)
        .build();
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    List<String> files = arguments.matchedPositionalValue(0, List.of());
    if (files.size() != 1) {
      throw new ToolException(
          "snapshot restore requires exactly one argument", ToolException.ARGUMENTS);
    }
    String name = arguments.matchedOptionValue(NAME, "default");
    String backend = arguments.matchedOptionValue(BACKEND, "");
    Optional<Path> pluginsDir = SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR);
    SnapshotRestore.Request request =
        new SnapshotRestore.Request(
            files.getFirst(),
            SharedOptions.path(arguments, SharedOptions.DATA_DIR).orElse(Path.of(name + ".etcd")),
            SharedOptions.path(arguments, WAL_DIR),
            backend.isEmpty() ? backends.require("", pluginsDir).descriptor().name() : backend,
            pluginsDir,
            new ClusterFounding.Origin(
                name,
                arguments.matchedOptionValue(CLUSTER, "default=http://localhost:2380"),
                arguments.matchedOptionValue(TOKEN, "etcd-cluster"),
                arguments.matchedOptionValue(ADVERTISED, "http://localhost:2380")),
            arguments.matchedOptionValue(SKIP_HASH_CHECK, false),
            bump(arguments));
    ProgressLine progress = new ProgressLine(terminal.err(), new SystemTime());
    new SnapshotRestore(backends, founding, new ConsoleLog(terminal.err()), progress).run(request);
  }

  private static long bump(ParseResult arguments) throws ToolException {
    String given = arguments.matchedOptionValue(BUMP, "0");
    long bump;
    try {
      bump = Long.parseLong(given);
    } catch (NumberFormatException e) {
      bump = -1;
    }
    if (bump < 0) {
      throw new ToolException(
          ("invalid argument \"%s\" for \"--bump-revision\" flag: it must be a non-negative"
                  + " integer")
              .formatted(given));
    }
    boolean marked = arguments.matchedOptionValue(MARK_COMPACTED, false);
    if (bump > 0 && !marked) {
      throw new ToolException(
          "--mark-compacted required if --revision-bump > 0", ToolException.ARGUMENTS);
    }
    if (bump == 0 && marked) {
      throw new ToolException(
          "--mark-compacted requires --bump-revision > 0", ToolException.ARGUMENTS);
    }
    return bump;
  }
}
