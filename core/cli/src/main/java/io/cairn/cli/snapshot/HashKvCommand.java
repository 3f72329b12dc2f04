// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.ResultFormat;
import io.cairn.cli.command.ResultFormat.Result;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.BackupFile;
import io.cairn.restore.Backup;
import io.cairn.restore.BackupHash;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/**
 * {@code cairnutl hashkv}: prints the hash of a backup's history. {@code etcdctl endpoint hashkv}
 * prints the same hash for a member with the same content.
 */
public final class HashKvCommand implements Command {
  private static final String REVISION = "--rev";

  private HashKvCommand() {}

  public static CommandSpec specification() {
    return new HashKvCommand()
        .describedAs(
            "Prints the hash of a backup's keys and their history. It equals that of 'etcdctl"
                + " endpoint hashkv' on a member with the same content.")
        .addPositional(SnapshotArguments.file())
        .addOption(
            SharedOptions.text(REVISION, "N", "The last revision to hash; default the newest."));
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    List<String> files = arguments.matchedPositionalValue(0, List.of());
    if (files.size() != 1) {
      throw new ToolException("accepts 1 arg(s), received " + files.size());
    }
    long revision = revision(arguments.matchedOptionValue(REVISION, "0"));
    Function<Result, String> format = ResultFormat.of(GlobalOptions.writeOut(arguments));
    try (BackupFile file = BackupFile.open(files.getFirst())) {
      DatabaseReader database = DatabaseReader.open(file);
      terminal.out().print(format.apply(result(BackupHash.of(Backup.open(database), revision))));
    } catch (StoreException e) {
      throw new ToolException(
          e.reason() instanceof Reason.Compacted
              ? "mvcc: required revision has been compacted"
              : "mvcc: required revision is a future revision",
          e);
    } catch (IOException e) {
      throw new ToolException("cannot read '" + files.getFirst() + "': " + e.getMessage(), e);
    }
  }

  private static long revision(String given) throws ToolException {
    try {
      return Long.parseLong(given);
    } catch (NumberFormatException e) {
      throw ToolException.invalidValue("--rev", "an integer");
    }
  }

  public static Result result(BackupHash hash) {
    return new Result()
        .add("HASH", "hash", "Hash", Integer.toUnsignedLong(hash.hash()))
        .add("HASH REVISION", "hashRevision", "Hash revision", hash.hashRevision())
        .add("COMPACT REVISION", "compactRevision", "Compact revision", hash.compactRevision());
  }
}
