// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.ScratchDirectory;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.member.StoppedBackup;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.operations.BackendSource;
import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl snapshot save}: takes a backup where there is no etcdctl, as in the image. */
public record SnapshotSaveCommand(BackendSource backends) implements Command {

  public static CommandSpec specification(BackendSource backends) {
    return StoppedBackup.addOptions(
            EtcdctlOptions.addTo(
                new SnapshotSaveCommand(backends)
                    .describedAs(
                        "Saves a backup of a running member of Cairn or etcd, and verifies its"
                            + " checksum. The file '-' is the standard output.")))
        .addPositional(NewBackup.argument());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    String name = arguments.matchedPositionalValue(0, "");
    Optional<Path> dataDir = SharedOptions.path(arguments, SharedOptions.DATA_DIR);
    if (dataDir.isPresent()) {
      var stopped = new StoppedBackup(dataDir.get(), arguments, backends, terminal);
      save(name, terminal, out -> copy(stopped, name, arguments, terminal, out));
      return;
    }
    EtcdctlOptions options = new EtcdctlOptions(arguments);
    if (options.urls().size() != 1) {
      throw new ToolException("a backup comes from one member; name only one in --endpoints");
    }
    try (CairnClient client = connect(options)) {
      save(name, terminal, out -> download(client, out));
    }
  }

  private static void copy(
      StoppedBackup stopped,
      String name,
      ParseResult arguments,
      Terminal terminal,
      OutputStream out)
      throws IOException, ToolException {
    Path parent =
        name.equals("-")
            ? Path.of(System.getProperty("java.io.tmpdir"))
            : NewBackup.replacing(Path.of(name)).directory();
    try (var scratch = new ScratchDirectory(arguments, parent, new ConsoleLog(terminal.err()))) {
      terminal
          .err()
          .printf(
              "The backup ends at revision %d. Other members may have later writes.%n",
              stopped.writeTo(out, scratch.path()));
    }
  }

  private static CairnClient connect(EtcdctlOptions options) throws ToolException {
    try {
      return options.connect(options.urls().getFirst());
    } catch (ToolException e) {
      throw e.getCause() instanceof CairnException cause && cause.isRetryable()
          ? new ToolException(
              e.getMessage() + ". If the majority is lost, stop the member and use --data-dir", e)
          : e;
    }
  }

  private static void save(String name, Terminal terminal, NewBackup.Content<ToolException> content)
      throws ToolException {
    try {
      if (name.equals("-")) {
        content.writeTo(terminal.out());
        if (terminal.out().checkError()) {
          throw new ToolException("cannot write the backup to the standard output");
        }
      } else {
        // Scripts for etcdctl save to the same name each time.
        NewBackup.replacing(Path.of(name)).write(content, StandardCopyOption.ATOMIC_MOVE);
        terminal.out().println("Snapshot saved at " + name);
      }
    } catch (IOException e) {
      throw new ToolException("cannot save the backup: " + FileFailure.describe(e), e);
    }
  }

  private static void download(CairnClient client, OutputStream out)
      throws IOException, ToolException {
    MessageDigest digest = DatabaseReader.sha256();
    try (BackupStream backup = Responses.await(client.store().maintenance().backup(Caller.LOCAL))) {
      BackupStream.Chunk chunk;
      do {
        chunk = Responses.await(backup.next());
        Bytes data = chunk.data();
        if (chunk.last() && !data.equals(Bytes.of(digest.digest()))) {
          throw new ToolException("the backup does not match its checksum; save it again");
        }
        digest.update(data.array(), data.offset(), data.length());
        out.write(data.array(), data.offset(), data.length());
      } while (!chunk.last());
    }
  }
}
