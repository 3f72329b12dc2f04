// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.ClusterFounding;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.cli.member.RestoredMember;
import io.cairn.restore.Restoration;
import java.time.Instant;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl archive restore}: creates a data directory from an archived snapshot. */
final class ArchiveRestoreCommand implements Command {
  private static final String BUMP = "--bump-revision";

  private final BackendSource backends;
  private final ClusterFounding founding;

  private ArchiveRestoreCommand(BackendSource backends, ClusterFounding founding) {
    this.backends = backends;
    this.founding = founding;
  }

  static CommandSpec specification(BackendSource backends, ClusterFounding founding) {
    CommandSpec restore =
        new ArchiveRestoreCommand(backends, founding)
            .describedAs(
                "Creates the data directory of a member of a new cluster from an archive. Restore"
                    + " the same state for every member, each with its own name. Run it as the"
                    + " user that runs the server.");
    return RestoredMember.addOptions(OpenArchive.Selectors.TO.addTo(restore))
        .addOption(
            SharedOptions.text(
                BUMP,
                "N",
                "Raise the revision by N and compact the history, so that watchers and caches start"
                    + " again; default one billion, or more if the archive has those revisions."
                    + " 0 keeps revision and history."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    long givenBump = SharedOptions.number(arguments, BUMP, -1);
    OpenArchive.with(
        arguments,
        backends,
        terminal,
        archive -> {
          RestoredMember member =
              new RestoredMember(arguments, backends, founding, archive.log(), archive.progress());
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
          try (ArchivedState state =
              archive.step("checking", () -> reader.open(selected.point()))) {
            archive.reportDamage(reader);
            Restoration restoration =
                new Restoration(
                    bump == 0 ? state.withHistory() : state.withoutHistory(),
                    member.founders(),
                    bump);
            Restoration.Content content =
                member.create(engine ->
                    archive.step("restoring", () -> restoration.fill(engine, (_, _) -> {})));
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
        });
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
