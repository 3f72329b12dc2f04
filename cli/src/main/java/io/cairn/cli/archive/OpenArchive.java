// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.archive;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.archive.replay.Catalog;
import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.ConsoleLog;
import io.cairn.cli.command.OptionValues;
import io.cairn.cli.command.ProgressLine;
import io.cairn.cli.command.SharedOptions;
import io.cairn.cli.command.Terminal;
import io.cairn.cli.command.ToolException;
import io.cairn.cli.snapshot.ScratchEngine;
import io.cairn.environment.FileFailure;
import io.cairn.environment.SystemTime;
import io.cairn.restore.RestoreSource;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/** The archive and snapshot selected by a command's options. */
public final class OpenArchive implements AutoCloseable {
  /** The options with this prefix belong to the server or to its archive plugins. */
  private static final String SERVER_PREFIX = "--archive-";

  private static final String TIMELINE = "--timeline";
  private static final String ALLOW_UNENCRYPTED = "--allow-unencrypted";

  /** The names of the options that select a snapshot by time and by revision. */
  record Selectors(String time, String revision) {
    static final Selectors TO = new Selectors("--to-time", "--to-revision");
    static final Selectors AT = new Selectors("--at", "--rev");

    CommandSpec addTo(CommandSpec command) {
      return command
          .addOption(
              SharedOptions.text(
                  time,
                  "TIME",
                  "The state at this time, such as '2026-12-26 14:05', '2026-12-26T13:05Z' or '10m"
                      + " ago'."))
          .addOption(
              SharedOptions.text(
                  revision, "N", "The state at this revision; by default the newest."));
    }
  }

  /** The action that a command performs on the open archive. */
  @FunctionalInterface
  interface Work {
    void run(OpenArchive archive) throws IOException, ToolException;
  }

  private interface Query<T> {
    T run(OpenArchive archive) throws IOException, ToolException;
  }

  /** One read pass over the archive. */
  @FunctionalInterface
  interface Pass<T> {
    T run() throws IOException;
  }

  private final OptionValues options;
  private final BackendSource.Archive archive;
  private final EventLog log;
  private final ProgressLine progress;
  private final ExecutorService downloads =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("cairn-download").daemon().factory());

  // The name of the current step in the progress display. The step begins when the reader reports
  // the total amount to read.
  private String stepName = "";
  private ProgressLine.@Nullable Step step;

  /** Takes over {@code archive}, whose store it closes. */
  public OpenArchive(
      OptionValues options, BackendSource.Archive archive, EventLog log, ProgressLine progress) {
    this.options = options;
    this.archive = archive;
    this.log = log;
    this.progress = progress;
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
      Consumer<String> owner,
      StateWork work)
      throws ToolException {
    return query(
        arguments,
        source,
        terminal,
        archive -> {
          ArchiveReader reader = archive.readerFor(owner);
          Point point = archive.select(reader, Selectors.AT).point();
          archive.progress.plan(2);
          try (ArchivedState state = archive.step("verifying", () -> reader.open(point))) {
            long revision = archive.step("reading", () -> work.read(state.withoutHistory()));
            archive.reportDamage(reader);
            return revision;
          }
        });
  }

  /**
   * Runs {@link ArchiveReader#history}. {@code owner} receives the ID of the archive's cluster, in
   * hexadecimal.
   */
  public static long readHistory(
      ParseResult arguments,
      BackendSource source,
      Terminal terminal,
      Consumer<String> owner,
      HistoryWork work)
      throws ToolException {
    return query(
        arguments,
        source,
        terminal,
        archive -> {
          ArchiveReader reader = archive.readerFor(owner);
          archive.progress.plan(1);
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
                ALLOW_UNENCRYPTED, "With a key file: accept unencrypted objects too."))
        .addOption(
            SharedOptions.text(
                TIMELINE,
                "ID",
                "The timeline, if the archive has several; 'newest' is the one that was written"
                    + " last."))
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
            OptionValues.of(arguments),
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

  EventLog log() {
    return log;
  }

  ProgressLine progress() {
    return progress;
  }

  /** Returns the timelines that match the command-line options. The list is never empty. */
  List<Timeline> timelines() throws IOException, ToolException {
    List<String> names = Timeline.listNames(archive.store());
    if (names.isEmpty()) {
      throw new ToolException(
          "there is no archive at '" + archive.url() + "'; use the --archive-url of the server");
    }
    String given = options.text(TIMELINE);
    String wanted = given.equals("newest") ? newestOf(names) : given;
    if (!wanted.isEmpty() && !names.contains(wanted)) {
      throw new ToolException("the archive has no timeline '" + wanted + "'; it has " + names);
    }
    ArchiveKeys keys =
        options.isOn(ALLOW_UNENCRYPTED) ? archive.keys().withUnencrypted() : archive.keys();
    return (wanted.isEmpty() ? names : List.of(wanted))
        .stream().map(name -> new Timeline(archive.store(), name, keys)).toList();
  }

  /**
   * Returns the only timeline, and fails if there are several. The newest timeline would not be a
   * safe default, because it may come from a recovery drill.
   */
  Timeline timeline() throws IOException, ToolException {
    List<Timeline> all = timelines();
    if (all.size() > 1) {
      throw new ToolException(
          "several clusters have written to this archive; choose one of %s with --timeline ('cairnutl archive list' shows their times)"
              .formatted(all.stream().map(Timeline::name).toList()));
    }
    return all.getFirst();
  }

  ArchiveReader reader(Timeline timeline) {
    return new ArchiveReader(timeline, downloads, this::advance);
  }

  /** Lists all of {@code timeline}, and warns about objects that do not belong to the archive. */
  Catalog catalog(Timeline timeline) throws IOException {
    Catalog catalog = Catalog.list(timeline);
    for (String name : catalog.foreign()) {
      log.warn("ignoring an object that does not belong to the archive", field("object", name));
    }
    return catalog;
  }

  /**
   * A selected snapshot.
   *
   * @param option the command-line option that selects the same snapshot again
   */
  record Selection(Point point, String option) {}

  /** Returns the snapshot selected by the command-line options. */
  Selection select(ArchiveReader reader, Selectors names) throws IOException, ToolException {
    if (options.has(names.time()) && options.has(names.revision())) {
      throw new ToolException(
          names.time() + " and " + names.revision() + " are mutually exclusive",
          ToolException.ARGUMENTS);
    }
    if (options.has(names.time())) {
      Instant time = TimeArgument.of(options.text(names.time()), names.time());
      Point point = reader.atTime(time.toEpochMilli(), System.currentTimeMillis());
      long endMillis = reader.newestMillis();
      if (endMillis < time.toEpochMilli()) {
        log.warn(
            "the archive has no change after this time; the cluster was idle, or it stopped"
                + " archiving",
            field("time", Instant.ofEpochMilli(endMillis)));
      }
      return new Selection(point, names.time() + " " + time);
    }
    Point point =
        options.has(names.revision())
            ? reader.atRevision(options.number(names.revision(), 0))
            : reader.newest();
    return new Selection(point, names.revision() + " " + point.revision());
  }

  /** Runs a pass over the archive, and displays its progress as the step {@code name}. */
  <T> T step(String name, Pass<T> pass) throws IOException {
    stepName = name;
    T result = pass.run();
    if (step != null) {
      step.end();
      step = null;
    }
    return result;
  }

  /** Restores {@code state} into {@code scratch}, and opens a view of it. */
  StorageView restore(ArchivedState state, ScratchEngine scratch) throws IOException {
    return scratch.verify(step("restoring", () -> scratch.fill(state.withHistory())), progress);
  }

  /** Warns of the damaged objects that {@code reader} has bypassed. */
  void reportDamage(ArchiveReader reader) {
    reader
        .damage()
        .forEach(problem -> log.warn("the archive is damaged", field("problem", problem)));
  }

  @Override
  public void close() {
    downloads.shutdown();
    archive.store().close();
  }

  private ArchiveReader readerFor(Consumer<String> owner) throws IOException, ToolException {
    Timeline timeline = timeline();
    owner.accept(timeline.name().substring(0, timeline.name().indexOf('-')));
    return reader(timeline);
  }

  private String newestOf(List<String> names) throws IOException {
    String newest = names.getFirst();
    long newestMillis = 0;
    for (String name : names) {
      long millis =
          new Timeline(archive.store(), name, archive.keys())
              .findNewest()
              .map(Segment::millis)
              .orElse(0L);
      if (millis > newestMillis) {
        newest = name;
        newestMillis = millis;
      }
    }
    if (names.size() > 1) {
      log.warn(
          "several clusters have written to this archive, and the last one is used; if that was a"
              + " drill, name another timeline ('cairnutl archive list' shows their times)",
          field("timeline", newest),
          field("last-written", Instant.ofEpochMilli(newestMillis)));
    }
    return newest;
  }

  private void advance(long bytes, long totalBytes) {
    if (step == null) {
      step = progress.bytes(stepName, totalBytes);
    }
    step.at(bytes);
  }
}
