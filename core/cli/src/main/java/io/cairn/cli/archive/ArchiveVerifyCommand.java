// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Point;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.ResultFormat;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.snapshot.HashKvCommand;
import io.cairn.cli.snapshot.ScratchEngine;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.OpenArchive;
import io.cairn.restore.BackupHash;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl archive verify}: proves that an archived snapshot can be restored. */
record ArchiveVerifyCommand(BackendSource backends) implements Command {
  private static final String ALL = "--all";

  static CommandSpec specification(BackendSource backends) {
    CommandSpec verify =
        new ArchiveVerifyCommand(backends)
            .describedAs(
                "Restores a revision into a temporary engine, checks all checksums, and prints the"
                    + " hash that 'etcdctl endpoint hashkv' prints for it. A success is recorded in"
                    + " the archive.");
    return ScratchEngine.addOptions(
            ArchiveAccess.addSelectors(OpenArchive.Selectors.TO, verify), "the temporary directory")
        .addOption(
            SharedOptions.flag(ALL, "Also check objects that are not needed for this revision."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    Function<ResultFormat.Result, String> format =
        ResultFormat.of(GlobalOptions.writeOut(arguments));
    ArchiveAccess.with(
        arguments,
        backends,
        terminal,
        archive -> {
          // A daily job must reach the cluster's timeline even if that of a drill is damaged.
          List<Timeline> timelines = archive.candidates();
          List<String> failures = new ArrayList<>();
          for (Timeline timeline : timelines) {
            try {
              terminal.out().print(format.apply(verify(archive, timeline, arguments)));
            } catch (IOException | ToolException e) {
              if (timelines.size() == 1) {
                throw e;
              }
              failures.add("timeline " + timeline.name() + ": " + e.getMessage());
            }
          }
          if (!failures.isEmpty()) {
            throw new ToolException(String.join("; ", failures));
          }
        });
  }

  private ResultFormat.Result verify(OpenArchive archive, Timeline timeline, ParseResult arguments)
      throws IOException, ToolException {
    ArchiveReader reader = archive.reader(timeline);
    Point point = archive.select(reader, OpenArchive.Selectors.TO).point();
    Path temporary = Path.of(System.getProperty("java.io.tmpdir"));
    boolean all = arguments.matchedOptionValue(ALL, false);
    archive.progress().plan(all ? 4 : 3);
    ResultFormat.Result result;
    try (ScratchEngine scratch = new ScratchEngine(arguments, backends, temporary, archive.log());
        ArchivedState state = archive.step("checking", () -> reader.open(point));
        StorageView view = ArchiveAccess.restore(archive, state, scratch)) {
      result = result(state, state.hashKv(view));
    }
    List<String> damage =
        all
            ? archive.step(
                "checking all objects", () -> reader.checkAllObjects(archive.catalog(timeline)))
            : reader.damage();
    if (!damage.isEmpty()) {
      archive.reportDamage(reader);
      throw new ToolException(
          "revision %d can be restored, but the archive is damaged: %s"
              .formatted(point.revision(), damage.getFirst()));
    }
    record(timeline, point, archive.log());
    return result;
  }

  /**
   * Records in the archive that the verification succeeded. A failure to write this record is only
   * a warning, because the command may run with read-only credentials.
   */
  private static void record(Timeline timeline, Point point, EventLog log) {
    log.info(
        "verified the archive",
        field("timeline", timeline.name()),
        field("revision", point.revision()));
    try {
      timeline.markVerified(System.currentTimeMillis(), point.revision());
    } catch (IOException e) {
      log.warn(
          "cannot record the verification, so the cluster's metrics will not show it",
          field("error", String.valueOf(e.getMessage())));
    }
  }

  private static ResultFormat.Result result(ArchivedState state, int hash) {
    return HashKvCommand.result(new BackupHash(hash, state.revision(), state.compactRevision()))
        .add("TOTAL KEYS", "totalKey", "Keys", state.keyCount())
        .add("TIME", "time", "Time", Instant.ofEpochMilli(state.millis()).toString());
  }
}
