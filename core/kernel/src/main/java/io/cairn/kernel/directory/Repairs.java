// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks the automatic repairs of a data directory. This class limits how often a member repairs
 * itself, keeps the replaced files, and reports each repair to the log, the metrics and a listener.
 *
 * <p>The history is stored in the file {@code repairs/HISTORY}, with one line for each of the
 * latest repairs. The file is outside the {@code member} directory, so that it survives a change of
 * the member's id. No data depends on the file: a damaged line is skipped, and an operator may
 * remove the {@code repairs} directory while the member is stopped.
 *
 * <p><b>Blocking.</b> Methods that declare {@link IOException} wait for the disk.
 */
@ThreadSafe
public final class Repairs implements MetricSource {
  /**
   * The upper bound for the configurable number of repairs per hour. This is also the number of
   * lines that the history file keeps.
   */
  public static final int LIMIT_MAX = 20;

  static final String DIRECTORY = "repairs";
  private static final String HISTORY = DIRECTORY + "/HISTORY";
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long DAY_MILLIS = 24 * HOUR_MILLIS;

  /** Thrown when the member has reached its limit of repairs and must stop. */
  public static final class TooMany extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    private TooMany(String message) {
      super(message);
    }
  }

  private final Disk disk;
  private final TimeSource time;
  private final EventLog log;
  private final int limit;
  private final KeptFiles kept;

  // Written under the lock. Metrics read this field without locking, so that they do not wait while
  // the lock is held for a disk write.
  private volatile List<Repair> history = List.of();

  // Guarded by this.
  private final List<Repair> untold = new ArrayList<>();
  private @Nullable Consumer<Repair> listener;

  /**
   * Creates the repair history for the data directory on {@code disk}. Call {@link #load} before
   * using it.
   *
   * @param limit the maximum number of repairs within an hour; 0 for no limit
   */
  public Repairs(Disk disk, TimeSource time, EventLog log, int limit) {
    this.disk = disk;
    this.time = time;
    this.log = log;
    this.limit = limit;
    this.kept = new KeptFiles(disk, log);
  }

  /** Reads the history. The data directory must already be locked. */
  public synchronized void load() throws IOException {
    if (!disk.exists(HISTORY)) {
      return;
    }
    List<String> lines;
    try {
      lines = SmallFile.read(disk, HISTORY).lines().toList();
    } catch (SmallFile.TooLarge e) {
      lines = List.of(""); // The file is treated as one damaged line.
    }
    history = lines.stream().flatMap(line -> Repair.parse(line).stream()).toList();
    if (history.size() < lines.size()) {
      log.warn("skipped damaged lines in the history of repairs", field("path", HISTORY));
    }
  }

  /** The latest repairs, oldest first. */
  public List<Repair> history() {
    return history;
  }

  /** The unfinished repair, if there is one. It may have begun in an earlier run of the member. */
  public Optional<Repair> findPending() {
    List<Repair> all = history;
    return all.isEmpty() || all.getLast().state() != Repair.State.BEGUN
        ? Optional.empty()
        : Optional.of(all.getLast());
  }

  /** The directory to which an unfinished rejoin has moved the member's former files. */
  public Optional<String> findKeptMember() throws IOException {
    Optional<String> kept =
        findPending()
            .filter(repair -> repair.kind() == Repair.Kind.REJOIN)
            .map(repair -> KeptFiles.directory(repair.number()) + "/" + MemberDirectory.MEMBER);
    return kept.isPresent() && disk.exists(kept.get() + "/FORMAT") ? kept : Optional.empty();
  }

  /**
   * Records durably that a repair begins. If a repair of the same kind is pending, it is resumed,
   * so a restart does not count as another repair. A pending repair of another kind is abandoned.
   *
   * @throws TooMany if the limit is reached; the message says what to do
   */
  public synchronized void begin(Finding finding) throws IOException {
    Repair.Kind kind = finding.repair();
    if (findPending().filter(pending -> pending.kind() == kind).isPresent()) {
      return;
    }
    long recent = within(HOUR_MILLIS).count();
    if (limit > 0 && recent >= limit) {
      throw new TooMany(
          ("this member needs another repair (%s) but has already had %d within an hour,"
                  + " so it stops; its disk or memory is probably faulty. The file '%s' in the data"
                  + " directory lists the repairs. Replace the hardware, or remove that file to"
                  + " allow more repairs")
              .formatted(finding.text(), recent, HISTORY));
    }
    abandon();
    long last =
        Stream.concat(history.stream().map(Repair::number), kept.list().stream())
            .reduce(0L, Math::max);
    Repair repair = new Repair(last + 1, time.wallMillis(), Repair.State.BEGUN, finding);
    record(repair);
    log.warn(
        "this member is repairing itself",
        field("repair", repair.number()),
        field("kind", kind.label()),
        field("cause", finding.text()));
  }

  /**
   * Moves a file or directory into the latest repair's directory. Does nothing if {@code path} does
   * not exist. If a crash interrupts the move, the call can be repeated. The files of the last two
   * repairs are kept, unless their disk space is needed for the replacement data.
   */
  public synchronized void keepAside(String path) throws IOException {
    kept.keep(history.isEmpty() ? 0 : history.getLast().number(), path);
  }

  /**
   * Removes the files kept from earlier repairs, oldest first, until the disk has space for a copy
   * of {@code path}.
   */
  public synchronized void freeSpaceToReplace(String path) throws IOException {
    kept.prune(path);
  }

  /** Records that the pending repair has succeeded. Does nothing if none is pending. */
  public synchronized void finish() throws IOException {
    end(Repair.State.FINISHED, "this member has repaired itself");
  }

  /** Records that the pending repair has been abandoned. Does nothing if none is pending. */
  public synchronized void abandon() throws IOException {
    end(Repair.State.ABANDONED, "this member has abandoned a repair");
  }

  /**
   * Sets the listener, which is called whenever a repair changes state. The listener first receives
   * the changes that have happened since {@link #load}.
   */
  public synchronized void listen(Consumer<Repair> next) {
    listener = next;
    untold.forEach(next);
    untold.clear();
  }

  @Override
  public void collect(MetricSink sink) {
    MetricSink.Values recent =
        sink.gauge(
            "cairn_repairs_last_day",
            "Repairs of this data directory that began in the last 24 hours.");
    for (Repair.Kind kind : Repair.Kind.values()) {
      recent.add(
          within(DAY_MILLIS).filter(each -> each.kind() == kind).count(), "kind", kind.label());
    }
    MetricSink.Values running =
        sink.gauge("cairn_repair_in_progress", "1 while this member repairs itself, otherwise 0.");
    for (Repair.Kind kind : Repair.Kind.values()) {
      running.add(
          findPending().filter(each -> each.kind() == kind).stream().count(), "kind", kind.label());
    }
    List<Repair> all = history;
    sink.counter("cairn_repairs_total", "Repairs of this data directory since it was created.")
        .add(all.isEmpty() ? 0 : all.getLast().number());
  }

  /**
   * Returns the repairs that began within {@code millis} of the current time. This includes start
   * times in the future, which occur if the clock was set back.
   */
  private Stream<Repair> within(long millis) {
    long now = time.wallMillis();
    return history.stream().filter(repair -> Math.abs(now - repair.begunMillis()) < millis);
  }

  private void end(Repair.State state, String message) throws IOException {
    Optional<Repair> pending = findPending();
    if (pending.isEmpty()) {
      return;
    }
    Repair repair = pending.get().with(state);
    record(repair);
    String files = KeptFiles.directory(repair.number());
    log.warn(
        message,
        field("repair", repair.number()),
        field("kind", repair.kind().label()),
        field("cause", repair.cause()),
        field("took", Math.max(0, time.wallMillis() - repair.begunMillis()) + "ms"),
        field("kept-files", disk.exists(files) ? files : "none"));
  }

  private void record(Repair repair) throws IOException {
    List<Repair> next = new ArrayList<>(history);
    next.removeIf(other -> other.number() == repair.number());
    next.add(repair);
    List<Repair> latest =
        List.copyOf(next.subList(Math.max(0, next.size() - LIMIT_MAX), next.size()));
    disk.createDirectories(DIRECTORY);
    disk.syncDirectory("");
    SmallFile.replace(
        disk, HISTORY, latest.stream().map(Repair::line).collect(Collectors.joining()));
    history = latest;
    if (listener != null) {
      listener.accept(repair);
    } else if (untold.size() < 2 * LIMIT_MAX) {
      untold.add(repair);
    }
  }
}
