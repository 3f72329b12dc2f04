// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import static io.cairn.cli.command.SharedOptions.flag;
import static io.cairn.cli.command.SharedOptions.text;
import static io.cairn.spi.environment.EventLog.field;

import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.ClusterFounding;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.ProgressLine;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.cli.member.RestoredMember;
import io.cairn.environment.FileFailure;
import io.cairn.environment.SystemTime;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.restore.Backup;
import io.cairn.restore.Restoration;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code cairnutl snapshot restore}: verifies a whole backup, and then creates a data directory
 * from it.
 */
public final class SnapshotRestoreCommand implements Command {
  private static final String SKIP_HASH_CHECK = "--skip-hash-check";
  private static final String MAP_SIZE = "--initial-memory-map-size";
  private static final String BUMP = "--bump-revision";
  private static final String MARK_COMPACTED = "--mark-compacted";

  private final BackendSource backends;
  private final ClusterFounding founding;

  private SnapshotRestoreCommand(BackendSource backends, ClusterFounding founding) {
    this.backends = backends;
    this.founding = founding;
  }

  public static CommandSpec specification(BackendSource backends, ClusterFounding founding) {
    CommandSpec restore =
        new SnapshotRestoreCommand(backends, founding)
            .describedAs(
                "Creates the data directory of a member of a new cluster from a backup of Cairn or"
                    + " etcd. Restore the same file for every member, each with its own name. Run"
                    + " it as the user that runs the server.");
    return RestoredMember.addOptions(restore)
        .addPositional(SnapshotArguments.file())
        .addOption(
            flag(SKIP_HASH_CHECK, "Accept a file without SHA-256, such as a copied database."))
        .addOption(text(BUMP, "N", "Raise the revision by N, beyond those that clients have seen."))
        .addOption(
            flag(MARK_COMPACTED, "With --bump-revision: mark earlier revisions as compacted."))
        .addOption(SharedOptions.pluginsDir())
        .addOption(OptionSpec.builder(MAP_SIZE).type(String.class).hidden(true).build());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    List<String> files = arguments.matchedPositionalValue(0, List.of());
    if (files.size() != 1) {
      throw new ToolException(
          "snapshot restore requires exactly one argument", ToolException.ARGUMENTS);
    }
    String path = files.getFirst();
    long bump = bump(arguments);
    EventLog log = new ConsoleLog(terminal.err());
    ProgressLine progress = new ProgressLine(terminal.err(), new SystemTime());
    RestoredMember member = new RestoredMember(arguments, backends, founding, log, progress);
    log.info(
        "restoring snapshot",
        field("path", path),
        field("data-dir", member.dataDir().toString()),
        field("backend", member.backendName()));
    try (BackupFile file = BackupFile.open(path)) {
      boolean skipsHash = arguments.matchedOptionValue(SKIP_HASH_CHECK, false);
      progress.plan(skipsHash ? 3 : 4);
      Backup backup =
          Backup.open(
              skipsHash
                  ? DatabaseReader.open(file)
                  : reading(file, progress, "verifying", () -> DatabaseReader.openVerified(file)));
      judge(backup, log);
      Restoration.Content content =
          restore(new Restoration(backup, member.founders(), bump), file, member, progress);
      log.info(
          "restored snapshot",
          field("path", path),
          field("data-dir", member.dataDir().toString()),
          field("backend", member.backendName()),
          field("revision", content.revision()),
          field("compact-revision", content.compactRevision()));
    } catch (BackupException | StorageException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    } catch (IOException e) {
      throw new ToolException("cannot restore '" + path + "': " + FileFailure.describe(e), e);
    }
  }

  private static Restoration.Content restore(
      Restoration restoration, BackupFile file, RestoredMember member, ProgressLine progress)
      throws IOException, ToolException {
    Restoration.Content checked =
        reading(file, progress, "checking", () -> restoration.check((_, _) -> {}));
    ProgressLine.Step restoring = progress.rows("restoring", checked.rows());
    return member.create(target -> {
      if (!restoration.fill(target, (rows, _) -> restoring.at(rows)).equals(checked)) {
        throw new BackupException("the file changed while it was read; restore again");
      }
      restoring.end();
      return checked;
    });
  }

  /** Runs a step that reads {@code file}, and reports the bytes read as its progress. */
  private static <T> T reading(
      BackupFile file, ProgressLine progress, String name, Reading<T> reading) throws IOException {
    ProgressLine.Step step = progress.bytes(name, file.size());
    file.onRead(step::add);
    T result = reading.run();
    file.onRead(_ -> {});
    step.end();
    return result;
  }

  private interface Reading<T> {
    T run() throws IOException;
  }

  /** Logs the parts of a backup that are not restored or that need the operator's attention. */
  private static void judge(Backup backup, EventLog log) {
    if (!backup.unknownBuckets().isEmpty()) {
      log.warn(
          "some buckets of the backup are not restored", field("buckets", backup.unknownBuckets()));
    }
    if (!backup.alarms().isEmpty()) {
      log.warn(
          "the backup has active alarms; clear them with 'etcdctl alarm disarm'",
          field("alarms", backup.alarms().stream().map(alarm -> alarm.kind().name()).toList()));
    }
  }

  private static long bump(ParseResult arguments) throws ToolException {
    long bump = SharedOptions.number(arguments, BUMP, 0);
    boolean marked = arguments.matchedOptionValue(MARK_COMPACTED, false);
    if (bump > 0 && !marked) {
      throw new ToolException("--bump-revision requires --mark-compacted", ToolException.ARGUMENTS);
    }
    if (bump == 0 && marked) {
      throw new ToolException(
          "--mark-compacted requires --bump-revision > 0", ToolException.ARGUMENTS);
    }
    return bump;
  }
}
