// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.Catalog;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The archive and snapshot that the options of a restore or a command select. */
public final class OpenArchive implements AutoCloseable {
  public static final String TIMELINE = "--timeline";
  public static final String ALLOW_UNENCRYPTED = "--allow-unencrypted";

  /** The names of the options that select a snapshot by time and by revision. */
  public record Selectors(String time, String revision) {
    public static final Selectors TO = new Selectors("--to-time", "--to-revision");
    public static final Selectors AT = new Selectors("--at", "--rev");
  }

  /** One read pass over the archive. */
  @FunctionalInterface
  public interface Pass<T> {
    T run() throws IOException;
  }

  private final RestoreOptions options;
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
      RestoreOptions options, BackendSource.Archive archive, EventLog log, ProgressLine progress) {
    this.options = options;
    this.archive = archive;
    this.log = log;
    this.progress = progress;
  }

  RestoreOptions options() {
    return options;
  }

  public EventLog log() {
    return log;
  }

  public ProgressLine progress() {
    return progress;
  }

  /** Returns the timelines that match the command-line options. The list is never empty. */
  public List<Timeline> timelines() throws IOException, ToolException {
    List<String> names = Timeline.listNames(archive.store());
    if (names.isEmpty()) {
      throw new ToolException(
          "there is no archive at '" + archive.url() + "'; use the --archive-url of the server");
    }
    String given = options.timeline();
    String wanted = given.equals("newest") ? newestOf(names) : given;
    if (!wanted.isEmpty() && !names.contains(wanted)) {
      throw new ToolException("the archive has no timeline '" + wanted + "'; it has " + names);
    }
    ArchiveKeys keys =
        options.allowsUnencrypted() ? archive.keys().withUnencrypted() : archive.keys();
    return (wanted.isEmpty() ? names : List.of(wanted))
        .stream().map(name -> new Timeline(archive.store(), name, keys)).toList();
  }

  /**
   * Returns the only timeline, and fails if there are several. The newest timeline would not be a
   * safe default, because it may come from a recovery drill.
   */
  public Timeline timeline() throws IOException, ToolException {
    List<Timeline> all = timelines();
    if (all.size() > 1) {
      throw new ToolException(
          "several clusters have written to this archive; choose one of %s with --timeline ('cairnutl archive list' shows their times)"
              .formatted(all.stream().map(Timeline::name).toList()));
    }
    return all.getFirst();
  }

  public ArchiveReader reader(Timeline timeline) {
    return new ArchiveReader(timeline, downloads, this::advance);
  }

  /** Lists all of {@code timeline}, and warns about objects that do not belong to the archive. */
  public Catalog catalog(Timeline timeline) throws IOException {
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
  public record Selection(Point point, String option) {}

  /** Returns the snapshot selected by the command-line options. */
  public Selection select(ArchiveReader reader, Selectors names) throws IOException, ToolException {
    if (options.time().isPresent()) {
      Instant time = TimeArgument.of(options.time().get(), names.time());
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
        options.revision().isPresent()
            ? reader.atRevision(options.revision().get())
            : reader.newest();
    return new Selection(point, names.revision() + " " + point.revision());
  }

  /** Runs a pass over the archive, and displays its progress as the step {@code name}. */
  public <T> T step(String name, Pass<T> pass) throws IOException {
    stepName = name;
    T result = pass.run();
    if (step != null) {
      step.end();
      step = null;
    }
    return result;
  }

  /** Warns of the damaged objects that {@code reader} has bypassed. */
  public void reportDamage(ArchiveReader reader) {
    reader
        .damage()
        .forEach(problem -> log.warn("the archive is damaged", field("problem", problem)));
  }

  @Override
  public void close() {
    downloads.shutdown();
    archive.store().close();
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
