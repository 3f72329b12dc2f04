// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.ProgressLine;
import io.cairn.cli.command.ToolException;
import io.cairn.environment.FileDisk;
import io.cairn.kernel.backup.DatabaseContent;
import io.cairn.kernel.backup.DatabaseFile;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParseResult;

/** A backup file that a command is to create in {@code directory}. */
public record NewBackup(Path file, Path directory) {
  /** Declares the argument that names the file. */
  public static PositionalParamSpec argument() {
    return PositionalParamSpec.builder()
        .paramLabel("FILE")
        .type(String.class)
        .required(true)
        .description("The file to create. It is not encrypted.")
        .build();
  }

  /** Reads the argument, and checks that the file can be created. */
  public static NewBackup of(ParseResult arguments) throws ToolException {
    Path file = Path.of(arguments.<String>matchedPositionalValue(0, "")).toAbsolutePath();
    Path parent = file.getParent();
    if (parent == null || Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
      throw new ToolException("'" + file + "' exists; choose another name");
    }
    if (!Files.isDirectory(parent)) {
      throw new ToolException("the directory '" + parent + "' does not exist");
    }
    return new NewBackup(file, parent);
  }

  /** Writes the backup. The file gets its final name only when it is complete and durable. */
  public void write(StorageView view, ProgressLine progress) throws IOException {
    Path partial = Files.createTempFile(directory, "cairn-export-", ".part");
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
      new FileDisk(directory).syncDirectory("");
    } finally {
      var _ = Files.deleteIfExists(partial);
    }
  }
}
