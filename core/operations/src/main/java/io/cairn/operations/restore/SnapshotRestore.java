// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.environment.FileFailure;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.restore.Backup;
import io.cairn.restore.Restoration;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

/** Restores a backup file, for {@code cairnutl} and for the server's first start. */
public final class SnapshotRestore {
  public static final String SKIP_HASH_CHECK = "--skip-hash-check";
  public static final String BUMP = "--bump-revision";
  public static final String RAISE_BY = "--raise-revision-by";
  public static final String MARK_COMPACTED = "--mark-compacted";

  private final String path;
  private final RestoreOptions options;

  public SnapshotRestore(String path, RestoreOptions options) {
    this.path = path;
    this.options = options;
  }

  /** Verifies the hash of the backup, and then creates {@code member} from it. */
  public void into(RestoredMember member, EventLog log, ProgressLine progress)
      throws ToolException {
    log.info(
        "restoring snapshot",
        field("path", path),
        field("data-dir", member.dataDir().toString()),
        field("backend", member.backendName()));
    try (BackupFile file = BackupFile.open(path)) {
      FileTime verified = modified();
      progress.plan(options.skipsHash() ? 2 : 3);
      Backup backup =
          Backup.open(
              options.skipsHash()
                  ? DatabaseReader.open(file)
                  : reading(file, progress, "verifying", () -> DatabaseReader.openVerified(file)));
      judge(backup, log);
      Restoration restoration =
          new Restoration(backup, member.founders(), options.bump()).raisingBy(options.distance());
      Restoration.Content content = restore(restoration, file, verified, member, progress);
      log.info(
          "restored snapshot",
          field("path", path),
          field("data-dir", member.dataDir().toString()),
          field("backend", member.backendName()),
          field("revision", content.revision()),
          field("raises-revision", options.raises()));
    } catch (BackupException | StorageException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    } catch (IOException e) {
      throw new ToolException("cannot restore '" + path + "': " + FileFailure.describe(e), e);
    }
  }

  private Restoration.Content restore(
      Restoration restoration,
      BackupFile file,
      FileTime verified,
      RestoredMember member,
      ProgressLine progress)
      throws IOException, ToolException {
    return member.create(target -> {
      Restoration.Content written =
          reading(file, progress, "restoring", () -> restoration.fill(target, (_, _) -> {}));
      if (!modified().equals(verified)) {
        throw new BackupException("the file changed while it was read; restore again");
      }
      return written;
    });
  }

  private FileTime modified() throws IOException {
    return Files.getLastModifiedTime(Path.of(path));
  }

  /** Runs a step that reads {@code file}, and reports the bytes read as its progress. */
  private static <T> T reading(
      BackupFile file, ProgressLine progress, String name, OpenArchive.Pass<T> reading)
      throws IOException {
    ProgressLine.Step step = progress.bytes(name, file.size());
    file.onRead(step::add);
    T result = reading.run();
    file.onRead(_ -> {});
    step.end();
    return result;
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
}
