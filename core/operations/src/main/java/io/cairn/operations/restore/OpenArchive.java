// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.archive.format.ArchiveKeys;
import io.cairn.archive.format.Point;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.Catalog;
import io.cairn.archive.replay.Lifetime;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ProgressLine;
import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;

/** The archive and snapshot that the options of a restore or a command select. */
public final class OpenArchive implements AutoCloseable {
  public static final String TIMELINE = "--timeline";
  public static final String ALLOW_UNENCRYPTED = "--allow-unencrypted";
  private static final String NEWEST = "newest";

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

  /**
   * Returns the timelines that match the command-line options. The list is never empty. Several
   * timelines are the newest if their clusters have run at the same time.
   */
  public List<Timeline> timelines() throws IOException, ToolException {
    List<String> names = Timeline.listNames(archive.store());
    if (names.isEmpty()) {
      throw new ToolException(
          "there is no archive at '" + archive.url() + "'; use the --archive-url of the server");
    }
    ArchiveKeys keys =
        options.allowsUnencrypted() ? archive.keys().withUnencrypted() : archive.keys();
    List<Timeline> all =
        names.stream().map(name -> new Timeline(archive.store(), name, keys)).toList();
    String wanted = options.timeline();
    if (wanted.equals(NEWEST) && all.size() > 1) {
      return newestOf(all);
    }
    if (wanted.isEmpty() || wanted.equals(NEWEST)) {
      return all;
    }
    if (!names.contains(wanted)) {
      throw new ToolException("the archive has no timeline '" + wanted + "'; it has " + names);
    }
    return List.of(all.get(names.indexOf(wanted)));
  }

  /**
   * Returns the only timeline, and fails if there are several. The newest timeline would not be a
   * safe default, because it may come from a recovery drill.
   */
  public Timeline timeline() throws IOException, ToolException {
    List<Timeline> all = timelines();
    if (all.size() > 1) {
      throw new ToolException(
          "several clusters have written to this archive%s; choose one of %s with --timeline, or for a server with --initial-restore-options timeline=NAME ('cairnutl archive list' shows their times)"
              .formatted(
                  options.timeline().isEmpty() ? "" : " at the same time, so none is the newest",
                  all.stream().map(Timeline::name).toList()));
    }
    return all.getFirst();
  }

  /** Returns the only timeline, or all that may be the newest if the options ask for that one. */
  public List<Timeline> candidates() throws IOException, ToolException {
    return options.timeline().equals(NEWEST) ? timelines() : List.of(timeline());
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
        requireWhole(reader, names);
        log.warn(
            "the archive has no change after this time; the cluster was idle, or it stopped"
                + " archiving",
            field("time", Instant.ofEpochMilli(endMillis)));
      }
      return new Selection(point, names.time() + " " + time);
    }
    if (options.revision().isEmpty()) {
      requireWhole(reader, names);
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

  private List<Timeline> newestOf(List<Timeline> all) throws IOException {
    List<Lifetime> newest = Lifetime.listNewest(all);
    log.warn(
        newest.size() > 1
            ? "several clusters have written to this archive at the same time; delete the timeline"
                + " of a drill when it is over"
            : "several clusters have written to this archive, and the last one is used; if that was"
                + " a drill, name another timeline ('cairnutl archive list' shows their times)",
        field("timelines", newest.stream().map(Lifetime::toString).toList()));
    return newest.stream().map(Lifetime::timeline).toList();
  }

  /** Fails if the cluster is known to have had writes after the end of the archive. */
  private static void requireWhole(ArchiveReader reader, Selectors names)
      throws IOException, ToolException {
    Optional<Timeline.Sighting> seen = reader.findUnarchived();
    if (seen.isPresent()) {
      long end = reader.newest().revision();
      throw new ToolException(
          ("the archive ends at revision %d, but the cluster had reached revision %d at %s. If the"
                  + " members do not share one archive, read that of the last leader. To accept the"
                  + " loss, use %s %d")
              .formatted(
                  end,
                  seen.get().revision(),
                  Instant.ofEpochMilli(seen.get().millis()),
                  names.revision(),
                  end));
    }
  }

  private void advance(long bytes, long totalBytes) {
    if (step == null) {
      step = progress.bytes(stepName, totalBytes);
    }
    step.at(bytes);
  }
}
