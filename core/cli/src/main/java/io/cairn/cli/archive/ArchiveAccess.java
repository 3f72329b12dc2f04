// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import io.cairn.archive.format.Point;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.snapshot.ScratchEngine;
import io.cairn.environment.FileFailure;
import io.cairn.environment.SystemTime;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.operations.restore.OpenArchive;
import io.cairn.operations.restore.OpenArchive.Selectors;
import io.cairn.operations.restore.RestoreOptions;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** Declares the options that name an archive, and opens it for a command. */
public final class ArchiveAccess {
  /** The options with this prefix belong to the server or to its archive plugins. */
  private static final String SERVER_PREFIX = "--archive-";

  /** The action that a command performs on the open archive. */
  @FunctionalInterface
  interface Work {
    void run(OpenArchive archive) throws IOException, ToolException;
  }

  private interface Query<T> {
    T run(OpenArchive archive) throws IOException, ToolException;
  }

  private ArchiveAccess() {}

  /** Accepts or refuses the ID of the archive's cluster, in hexadecimal. */
  @FunctionalInterface
  public interface OwnerCheck {
    void check(String clusterId) throws ToolException;
  }

  /** Reads the records of a state, and returns its revision. */
  @FunctionalInterface
  public interface StateWork {
    long read(RestoreSource state) throws IOException;
  }

  /** Reads a history, and returns its last revision. */
  @FunctionalInterface
  public interface HistoryWork {
    long read(ArchiveReader reader) throws IOException;
  }

  /**
   * Passes the state that {@code --at} or {@code --rev} selects to {@code work}, without its
   * history.
   */
  public static long readState(
      ParseResult arguments,
      BackendSource source,
      Terminal terminal,
      OwnerCheck owner,
      StateWork work)
      throws ToolException {
    return query(
        arguments,
        source,
        terminal,
        archive -> {
          ArchiveReader reader = readerFor(archive, owner);
          Point point = archive.select(reader, Selectors.AT).point();
          archive.progress().plan(2);
          try (ArchivedState state = archive.step("verifying", () -> reader.open(point))) {
            long revision = archive.step("reading", () -> work.read(state.withoutHistory()));
            archive.reportDamage(reader);
            return revision;
          }
        });
  }

  /** Runs {@link ArchiveReader#history}. */
  public static long readHistory(
      ParseResult arguments,
      BackendSource source,
      Terminal terminal,
      OwnerCheck owner,
      HistoryWork work)
      throws ToolException {
    return query(
        arguments,
        source,
        terminal,
        archive -> {
          ArchiveReader reader = readerFor(archive, owner);
          archive.progress().plan(1);
          return archive.step("reading", () -> work.read(reader));
        });
  }

  /**
   * Adds the options that all archive commands have.
   *
   * @param arguments the command line. Options for archive plugins are accepted unchecked, and the
   *     plugins validate them later. Loading the plugins here would slow down all other commands
   */
  public static CommandSpec addOptions(CommandSpec command, List<String> arguments) {
    command
        .addOption(
            SharedOptions.text(
                "--archive-url",
                "URL",
                "The URL of the archive. The options of archive plugins and their environment"
                    + " variables are accepted too, such as ETCD_ARCHIVE_URL."))
        .addOption(
            SharedOptions.text(
                "--archive-key-file", "FILE", "The file with the keys of an encrypted archive."))
        .addOption(
            SharedOptions.flag(
                OpenArchive.ALLOW_UNENCRYPTED, "With a key file: accept unencrypted objects too."))
        .addOption(
            SharedOptions.text(
                OpenArchive.TIMELINE,
                "ID",
                "The timeline, if the archive has several; 'newest' is the one that began after"
                    + " the others had ended."))
        .addOption(SharedOptions.pluginsDir());
    for (String argument : arguments) {
      String option = argument.split("=", 2)[0];
      if (option.startsWith(SERVER_PREFIX) && command.findOption(option) == null) {
        command.addOption(OptionSpec.builder(option).type(String.class).hidden(true).build());
      }
    }
    return command;
  }

  /**
   * Opens the archive and runs {@code work}. Failures are converted into error messages for the
   * user.
   */
  static void with(ParseResult arguments, BackendSource source, Terminal terminal, Work work)
      throws ToolException {
    var _ =
        query(
            arguments,
            source,
            terminal,
            archive -> {
              work.run(archive);
              return true;
            });
  }

  /** Adds the options that select a state. */
  static CommandSpec addSelectors(Selectors names, CommandSpec command) {
    return command
        .addOption(
            SharedOptions.text(
                names.time(),
                "TIME",
                "The state at this time, such as '2026-12-26 14:05', '2026-12-26T13:05Z' or '10m"
                    + " ago'."))
        .addOption(
            SharedOptions.text(
                names.revision(), "N", "The state at this revision; by default the newest."));
  }

  /** Restores {@code state} into {@code scratch}, and opens a view of it. */
  static StorageView restore(OpenArchive archive, ArchivedState state, ScratchEngine scratch)
      throws IOException {
    return scratch.verify(
        archive.step("restoring", () -> scratch.fill(state.withHistory())), archive.progress());
  }

  private static <T> T query(
      ParseResult arguments, BackendSource source, Terminal terminal, Query<T> query)
      throws ToolException {
    List<String> flags =
        arguments.matchedOptions().stream()
            .filter(option -> option.longestName().startsWith(SERVER_PREFIX))
            .map(option -> option.longestName() + "=" + option.getValue())
            .toList();
    try (OpenArchive archive =
        new OpenArchive(
            RestoreOptions.of(SharedOptions.values(arguments)),
            source.openArchive(flags, SharedOptions.path(arguments, SharedOptions.PLUGINS_DIR)),
            new ConsoleLog(terminal.err()),
            new ProgressLine(terminal.err()::println, new SystemTime()))) {
      return query.run(archive);
    } catch (FileSystemException e) {
      throw new ToolException(FileFailure.describe(e), e);
    } catch (IOException | StorageException | IllegalStateException e) {
      throw new ToolException(e.getMessage(), e);
    }
  }

  private static ArchiveReader readerFor(OpenArchive archive, OwnerCheck owner)
      throws IOException, ToolException {
    Timeline timeline = archive.timeline();
    owner.check(timeline.name().substring(0, timeline.name().indexOf('-')));
    return archive.reader(timeline);
  }
}
