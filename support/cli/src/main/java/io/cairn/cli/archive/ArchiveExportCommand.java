// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.Point;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.Command;
import io.cairn.cli.command.ProgressLine;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.backup.DatabaseFile;
import io.cairn.kernel.maintenance.DatabaseContent;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl archive export}: writes an archived snapshot as an etcd backup file. */
final class ArchiveExportCommand implements Command {
  private final BackendSource backends;

  private ArchiveExportCommand(BackendSource backends) {
    this.backends = backends;
  }

  static CommandSpec specification(BackendSource backends) {
    CommandSpec export =
        new ArchiveExportCommand(backends)
            .describedAs(
                "Exports an archived state as a backup file, in the format of 'etcdctl snapshot"
                    + " save'.");
    return ScratchEngine.addOptions(OpenArchive.Selectors.TO.addTo(export), "next to the file")
        .addPositional(
            PositionalParamSpec.builder()
                .paramLabel("FILE")
                .type(String.class)
                .required(true)
                .description("The file to create. It is not encrypted.")
                .build());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    Path file = Path.of(arguments.<String>matchedPositionalValue(0, "")).toAbsolutePath();
    Path parent = file.getParent();
    if (parent == null || Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new ToolException("'" + file + "' exists; choose another name");
    }
    if (!Files.isDirectory(parent)) {
      throw new ToolException("the directory '" + parent + "' does not exist");
    }
    OpenArchive.with(
        arguments,
        backends,
        terminal,
        archive -> {
          ArchiveReader reader = archive.reader(archive.timeline());
          Point point = archive.select(reader, OpenArchive.Selectors.TO).point();
          archive.progress().plan(4);
          try (ScratchEngine scratch =
                  new ScratchEngine(arguments, backends, parent, archive.log());
              ArchivedState state = archive.step("checking", () -> reader.open(point));
              StorageView view = scratch.fill(state, archive)) {
            archive.reportDamage(reader);
            write(view, file, parent, archive.progress());
            archive
                .log()
                .info(
                    "exported from the archive",
                    field("path", file.toString()),
                    field("revision", state.revision()),
                    field("time", Instant.ofEpochMilli(state.millis())),
                    field("keys", state.keyCount()));
          }
        });
  }

  /** Writes the backup. The file gets its final name only when it is complete and durable. */
  private static void write(StorageView view, Path file, Path parent, ProgressLine progress)
      throws IOException {
    Path partial = Files.createTempFile(parent, "cairn-export-", ".part");
    partial.toFile().deleteOnExit();
    try {
      try (FileChannel channel = FileChannel.open(partial, StandardOpenOption.WRITE);
          DatabaseFile database = new DatabaseFile(DatabaseContent.of(view))) {
        ProgressLine.Step writing = progress.bytes("writing", database.bytes());
        database.write(Channels.newOutputStream(channel), writing::at);
        channel.force(true);
        writing.end();
      }
      Files.move(partial, file);
      new FileDisk(parent).syncDirectory("");
    } finally {
      var _ = Files.deleteIfExists(partial);
    }
  }
}
