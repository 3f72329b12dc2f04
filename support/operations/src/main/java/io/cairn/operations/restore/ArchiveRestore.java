// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.operations.OptionValues;
import io.cairn.operations.ToolException;
import io.cairn.restore.Restoration;
import java.io.IOException;
import java.time.Instant;

/** Restores an archived state, for {@code cairnutl} and for the server's first start. */
public final class ArchiveRestore {
  public static final String BUMP = "--bump-revision";

  private final long givenBump;

  public ArchiveRestore(OptionValues options) throws ToolException {
    this.givenBump = options.number(BUMP, -1);
  }

  /** Creates {@code member} from the state that the options of {@code archive} select. */
  public void into(RestoredMember member, OpenArchive archive) throws IOException, ToolException {
    ArchiveReader reader = archive.reader(archive.timeline());
    OpenArchive.Selection selected = archive.select(reader, OpenArchive.Selectors.TO);
    long revision = selected.point().revision();
    long highest = reader.highestRevision();
    long bump =
        givenBump >= 0 ? givenBump : defaultBump(revision, highest, member.founders().size());
    if (bump < highest - revision) {
      archive
          .log()
          .warn(
              "with this "
                  + BUMP
                  + ", the restored cluster uses archived revisions again; restart all"
                  + " clients that watch",
              field("revision", revision + bump),
              field("highest-archived-revision", highest));
    }
    archive.progress().plan(3);
    try (ArchivedState state = archive.step("checking", () -> reader.open(selected.point()))) {
      archive.reportDamage(reader);
      Restoration restoration =
          new Restoration(
              bump == 0 ? state.withHistory() : state.withoutHistory(), member.founders(), bump);
      Restoration.Content content =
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
              field("revision", content.revision()));
    }
    if (member.founders().size() > 1) {
      archive
          .log()
          .info(
              "use these options to restore the other members to the same state",
              field("option", selected.option() + " " + BUMP + " " + bump));
    }
  }

  /**
   * Returns a bump that raises {@code revision} well above {@code highest}. All members need the
   * same bump, but the archive changes between their restores, for example when the first of them
   * start. A cluster of several members therefore never gets a bump that depends on the archive.
   */
  private static long defaultBump(long revision, long highest, int members) throws ToolException {
    long bump = Restoration.bumpBeyond(revision, highest);
    if (bump > Restoration.BUMP_STEP && members > 1) {
      throw new ToolException(
          ("the archive has revisions up to %d, which a restore of revision %d could use again;"
                  + " restore every member with %s %d. If other members of the new cluster are"
                  + " restored already, use the %s that their restore printed")
              .formatted(highest, revision, BUMP, bump, BUMP));
    }
    return bump;
  }
}
