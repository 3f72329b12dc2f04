// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.cli.archive.ArchiveAccess;
import io.cairn.cli.command.Terminal;
import io.cairn.kernel.backup.BucketEntries;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.BackupFile;
import io.cairn.operations.undo.History;
import io.cairn.operations.undo.SavedKeys;
import io.cairn.operations.undo.Selection;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.ParseResult;

/** The histories outside the cluster that an undo can read. */
final class Copies {
  private Copies() {}

  record OfBackup(String file, Selection keys) implements History {
    /** Whether the backup lists one of these members. It has no other sign of its cluster. */
    boolean namesAnyOf(List<Member> members) throws ToolException {
      List<String> ids = members.stream().map(member -> MemberIds.text(member.id())).toList();
      try (BackupFile opened = BackupFile.open(file)) {
        BucketEntries listed = DatabaseReader.open(opened).entries("members");
        while (listed.next()) {
          if (ids.contains(listed.key().toUtf8())) {
            return true;
          }
        }
        return false;
      } catch (IOException e) {
        throw new ToolException("cannot read '" + file + "': " + e.getMessage(), e);
      }
    }

    @Override
    public String adviceBeyondEnd() {
      return "; to go back to the state of this backup, leave out --deleted";
    }

    @Override
    public long copyState(long revision, SavedKeys target) throws ToolException {
      return BackupFile.read(file, backup -> copy(backup.content(), keys, revision, target));
    }

    @Override
    public long replay(long from, long through, HistoryVisitor visitor) throws ToolException {
      return BackupFile.read(
          file,
          backup -> {
            RestoreSource content = backup.content();
            visitor.begin(Math.max(1, content.compactRevision()));
            return forEach(content, visitor::visit);
          });
    }
  }

  /**
   * The archive takes the revision or the time of a state from the {@code arguments}. {@code owner}
   * receives the ID of the cluster that wrote it.
   */
  record OfArchive(
      ParseResult arguments,
      BackendSource backends,
      Terminal terminal,
      ArchiveAccess.OwnerCheck owner,
      Selection keys)
      implements History {
    @Override
    public long copyState(long revision, SavedKeys target) throws ToolException {
      return ArchiveAccess.readState(
          arguments, backends, terminal, owner, state -> copy(state, keys, 0, target));
    }

    @Override
    public long replay(long from, long through, HistoryVisitor visitor) throws ToolException {
      return ArchiveAccess.readHistory(
          arguments, backends, terminal, owner, reader -> reader.history(from, through, visitor));
    }
  }

  private static long copy(RestoreSource source, Selection keys, long revision, SavedKeys target)
      throws IOException {
    long newest =
        forEach(
            source,
            kv -> {
              if ((revision == 0 || kv.modRevision() <= revision) && keys.contains(kv.key())) {
                target.apply(kv);
              }
            });
    if (revision != 0 && (revision < source.compactRevision() || revision > newest)) {
      throw new IOException(
          "the backup has only the revisions %d to %d"
              .formatted(Math.max(1, source.compactRevision()), newest));
    }
    return revision == 0 ? newest : revision;
  }

  private static long forEach(RestoreSource source, Consumer<KeyValue> action) throws IOException {
    return Math.max(
        source.compactRevision(),
        source.history(
            (at, record) -> action.accept(HistoryVisitor.decode(RevisionKey.parse(at), record))));
  }
}
