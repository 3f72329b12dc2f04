// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.snapshot;

import io.cairn.cli.command.Command;
import io.cairn.cli.command.GlobalOptions;
import io.cairn.cli.command.ResultFormat;
import io.cairn.cli.command.ResultFormat.Result;
import io.cairn.cli.command.Terminal;
import io.cairn.kernel.backup.BackupException;
import io.cairn.kernel.backup.DatabaseReader;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.BackupFile;
import io.cairn.restore.Backup;
import io.cairn.restore.BackupStatus;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParseResult;

/** {@code cairnutl snapshot status}: verifies a backup and prints its status. */
public final class SnapshotStatusCommand implements Command {
  private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");

  private SnapshotStatusCommand() {}

  public static CommandSpec specification() {
    return new SnapshotStatusCommand()
        .describedAs(
            "Verifies a backup of Cairn or etcd; prints its hash, revision, keys and size.")
        .addPositional(SnapshotArguments.file());
  }

  @Override
  public void run(ParseResult arguments, Terminal terminal) throws ToolException {
    List<String> files = arguments.matchedPositionalValue(0, List.of());
    if (files.size() != 1) {
      throw new ToolException(
          "snapshot status requires exactly one argument", ToolException.ARGUMENTS);
    }
    Function<Result, String> format = ResultFormat.of(GlobalOptions.writeOut(arguments));
    try (BackupFile file = BackupFile.open(files.getFirst())) {
      DatabaseReader database = DatabaseReader.open(file);
      database.checkDigest();
      terminal.out().print(format.apply(result(BackupStatus.of(Backup.open(database)))));
    } catch (BackupException e) {
      throw new ToolException(
          "snapshot file integrity check failed. 1 errors found.\n" + e.getMessage(), e);
    } catch (IOException e) {
      throw new ToolException("cannot read '" + files.getFirst() + "': " + e.getMessage(), e);
    }
  }

  private static Result result(BackupStatus status) {
    long hash = Integer.toUnsignedLong(status.hash());
    return new Result()
        .add("HASH", "hash", "Hash", hash, Long.toHexString(hash))
        .add("REVISION", "revision", "Revision", status.revision())
        .add("TOTAL KEYS", "totalKey", "Keys", status.keys())
        .add("TOTAL SIZE", "totalSize", "Size", status.bytes(), size(status.bytes()))
        .add("VERSION", "version", "Version", status.version());
  }

  /**
   * Formats a size in decimal units (kB, MB and so on). Values below 10 get one decimal place,
   * unless the unit is bytes.
   */
  static String size(long bytes) {
    double value = bytes;
    int unit = 0;
    while (value >= 1000 && unit < UNITS.size() - 1) {
      value /= 1000;
      unit++;
    }
    double rounded = Math.floor(value * 10 + 0.5) / 10;
    String digits = unit == 0 || rounded >= 10 ? "%.0f" : "%.1f";
    return String.format(Locale.ROOT, digits, rounded) + " " + UNITS.get(unit);
  }
}
