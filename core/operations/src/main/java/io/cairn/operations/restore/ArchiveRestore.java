// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.operations.ToolException;
import io.cairn.restore.Restoration;
import java.io.IOException;
import java.time.Instant;

/** Restores an archived state, for {@code cairnutl} and for the server's first start. */
public final class ArchiveRestore {
  private static final String BUMP = SnapshotRestore.BUMP;

  private ArchiveRestore() {}

  /** Creates {@code member} from the state that the options of {@code archive} select. */
  public static void into(RestoredMember member, OpenArchive archive)
      throws IOException, ToolException {
    RestoreOptions options = archive.options();
    long givenBump = options.bump();
    ArchiveReader reader = archive.reader(archive.timeline());
    OpenArchive.Selection selected = archive.select(reader, OpenArchive.Selectors.TO);
    long revision = selected.point().revision();
    long highest = reader.highestRevision();
    // The archive can grow between the restores of two members, which must get the same content.
    long bump =
        givenBump > 0 && member.founders().size() == 1 ? Math.max(givenBump, highest) : givenBump;
    if (options.distance() > 0 && revision + options.distance() <= highest) {
      throw new ToolException(
          ("the archive goes on to revision %d, so the restored cluster would use revisions again;"
                  + " %s must be more than %d")
              .formatted(highest, SnapshotRestore.RAISE_BY, highest - revision),
          ToolException.ARGUMENTS);
    }
    if (!options.raises() && revision < highest) {
      archive
          .log()
          .warn(
              "with this "
                  + BUMP
                  + ", the restored cluster uses archived revisions again; restart all"
                  + " clients that watch",
              field("revision", revision),
              field("highest-archived-revision", highest));
    }
    archive.progress().plan(3);
    try (ArchivedState state = archive.step("checking", () -> reader.open(selected.point()))) {
      archive.reportDamage(reader);
      Restoration restoration =
          new Restoration(
                  options.raises() ? state.withoutHistory() : state.withHistory(),
                  member.founders(),
                  bump)
              .raisingBy(options.distance());
      var _ =
          member.create(
              engine -> archive.step("restoring", () -> restoration.fill(engine, (_, _) -> {})));
      archive
          .log()
          .info(
              "restored from the archive",
              field("data-dir", member.dataDir().toString()),
              field("backend", member.backendName()),
              field("archived-revision", state.revision()),
              field("archived-time", Instant.ofEpochMilli(state.millis())),
              field("keys", state.keyCount()),
              field("raises-revision", options.raises()));
    }
    if (member.founders().size() > 1) {
      archive
          .log()
          .info(
              "use these options to restore the other members to the same state",
              field("option", selected.option() + raiseOption(options)));
    }
  }

  private static String raiseOption(RestoreOptions options) {
    if (options.distance() > 0) {
      return " " + SnapshotRestore.RAISE_BY + " " + options.distance();
    }
    return options.bump() == Restoration.RAISE ? "" : " " + BUMP + " " + options.bump();
  }
}
