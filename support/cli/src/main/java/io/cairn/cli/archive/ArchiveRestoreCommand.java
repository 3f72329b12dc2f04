// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.ClusterFounding;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.cli.member.RestoredMember;
import io.cairn.kernel.replay.ArchiveReader;
import io.cairn.kernel.replay.ArchivedState;
import io.cairn.kernel.restore.Restoration;
import java.time.Instant;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl archive restore}: creates a data directory from an archived snapshot. */
final class ArchiveRestoreCommand implements Command {
  private static final String BUMP = "--bump-revision";
  private static final long BUMP_STEP = 1_000_000_000;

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
                    + " again; default one billion. 0 keeps revision and history."));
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
          archive.progress().plan(3);
          try (ArchivedState state =
              archive.step("checking", () -> reader.open(selected.point()))) {
            archive.reportDamage(reader);
            long bump =
                givenBump >= 0
                    ? givenBump
                    : bumpBeyond(reader.newest().revision() - state.revision());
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
                    "use this option to restore the other members to the same state",
                    field("option", selected.option()));
          }
        });
  }

  /**
   * Returns a revision bump that is greater than {@code laterRevisions}. All members need the same
   * bump. However, if the archive is still growing, members that are restored at different times
   * see different values of {@code laterRevisions}. Rounding up to a multiple of {@link #BUMP_STEP}
   * hides this difference.
   */
  private static long bumpBeyond(long laterRevisions) {
    return Math.ceilDiv(laterRevisions + BUMP_STEP / 10, BUMP_STEP) * BUMP_STEP;
  }
}
