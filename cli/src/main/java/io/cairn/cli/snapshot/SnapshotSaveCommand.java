// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.EtcdctlOptions;
import io.cairn.cli.command.Responses;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.environment.FileFailure;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl snapshot save}: takes a backup where there is no etcdctl, as in the image. */
public final class SnapshotSaveCommand implements Command {
  private SnapshotSaveCommand() {}

  public static CommandSpec specification() {
    return EtcdctlOptions.addTo(
            new SnapshotSaveCommand()
                .describedAs(
                    "Saves a backup of a running member of Cairn or etcd, and verifies its"
                        + " checksum. The file '-' is the standard output."))
        .addPositional(NewBackup.argument());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    EtcdctlOptions options = new EtcdctlOptions(arguments);
    if (options.urls().size() != 1) {
      throw new ToolException("a backup comes from one member; name only one in --endpoints");
    }
    String name = arguments.matchedPositionalValue(0, "");
    try (CairnClient client = options.connect(options.urls().getFirst())) {
      if (name.equals("-")) {
        download(client, terminal.out());
        if (terminal.out().checkError()) {
          throw new ToolException("cannot write the backup to the standard output");
        }
      } else {
        // Scripts for etcdctl save to the same name each time.
        NewBackup.replacing(Path.of(name))
            .write(out -> download(client, out), StandardCopyOption.ATOMIC_MOVE);
        terminal.out().println("Snapshot saved at " + name);
      }
    } catch (IOException e) {
      throw new ToolException("cannot save the backup: " + FileFailure.describe(e), e);
    }
  }

  private static void download(CairnClient client, OutputStream out)
      throws IOException, ToolException {
    MessageDigest digest = sha256();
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

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("expected every Java runtime to have SHA-256", e);
    }
  }
}
