// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.kernel.state.State;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.history.Conversation;
import io.cairn.simulator.history.Conversation.Kind;
import io.cairn.simulator.history.Conversation.Said;
import io.cairn.simulator.history.Outcome;
import io.cairn.simulator.history.Watching;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchStream;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A client with several watchers on one stream. It reads at its own {@link Pace}, creates and
 * cancels watchers at any moment, and requests progress notifications. When the stream closes, the
 * client resumes each watcher on an arbitrary member.
 */
@OnLane("simulation")
public final class WatchingClient {
  private static final long MILLI = 1_000_000;

  /** The average number of actions that a client takes during a run, not counting message reads. */
  private static final int ACTS_PER_RUN = 12;

  private static final int WATCHERS_MAX = 4;

  /** Enough watchers for a deep tree of ranges. */
  private static final int CROWD = 16;

  private static final int RESTART_MAX = 4000;
  private static final int SLOWNESS = 200;
  private static final int STOPS_ONE_IN = 20;
  private static final int ASK_AGAIN_MILLIS = 200;
  private static final int RETRY_MILLIS = 600;
  private static final int STOP_MILLIS = 60_000;

  /** How a client reads its messages. */
  public enum Pace {
    /** The client reads each message immediately. */
    PROMPT,
    /** The client pauses for a long time after each message. */
    SLOW,
    /** The client usually reads immediately, but occasionally stalls for a long time. */
    STOPPING,
    /** The client reads nothing until all faults have stopped. */
    IDLE
  }

  /**
   * The behaviour of a client.
   *
   * @param narrow whether its watchers are for single keys
   * @param runMillis the duration of the fault phase
   */
  public record Habits(Pace pace, boolean narrow, long runMillis) {}

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final Recorder recorder;
  private final Rng rng;
  private final int number;
  private final Habits habits;
  private final int readyBytes;
  private final List<WatchedRange> wanted = new ArrayList<>();
  private Credentials credentials;
  private boolean settles;
  private boolean stopped;

  // The current stream.
  private @Nullable WatchConnection connection;
  private EventQueue.@Nullable Event reading;
  private long askAgainAt;
  private long newestNotice;
  private final Deque<WatchedRange> asked = new ArrayDeque<>();
  private final Map<Long, WatchedRange> watchers = new TreeMap<>();

  /**
   * The IDs of watchers that compaction has cancelled. Each ID stays in use until the client
   * cancels the watcher too.
   */
  private final Set<Long> lapsed = new TreeSet<>();

  private List<Said> conversation = new ArrayList<>();

  /**
   * Maps each watcher ID to the position of its last progress notification in {@link
   * #conversation}. To save memory, a new notification overwrites the previous one, unless another
   * kind of message has arrived in between.
   */
  private final Map<Long, Integer> notices = new TreeMap<>();

  /** Creates a client without starting it. */
  public WatchingClient(
      SimulatedCluster cluster,
      Recorder recorder,
      Rng rng,
      int number,
      Habits habits,
      Credentials credentials) {
    this.credentials = credentials;
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.recorder = recorder;
    this.rng = rng;
    this.number = number;
    this.habits = habits;
    this.readyBytes = 1 << rng.below(19);
    for (int i = 1 + rng.below(!habits.narrow() && rng.below(6) == 0 ? CROWD : WATCHERS_MAX);
        i > 0;
        i--) {
      wanted.add(new WatchedRange(rng, habits.narrow()));
    }
  }

  /** Starts watching. */
  public void start() {
    cluster.reached().count("clients that read: " + habits.pace());
    cluster.reached().add("watchers of clients that read: " + habits.pace(), wanted.size());
    queue.after(rng.below(2000) * MILLI, "watcher begins", this::open);
    actLater();
  }

  /** Makes the client read all messages and take no other action, so that it catches up. */
  public void settle() {
    settles = true;
    List.copyOf(lapsed).forEach(this::cancel);
    EventQueue.Event late = reading;
    if (late != null) {
      late.cancel();
      reading = null;
    }
    awake();
  }

  /** Looks up the key changes that occurred during the run. */
  public interface Events {
    /**
     * Whether any event between revisions {@code from} and {@code to} matches {@code range} and
     * {@code flags}.
     */
    boolean any(KeyRange range, Watching.Flags flags, long from, long to);
  }

  /** Whether all of this client's watchers have received their events up to {@code revision}. */
  public boolean hasReached(Events events, long revision) {
    return wanted.stream().allMatch(range -> range.hasReached(events, revision));
  }

  /**
   * Whether a progress notification for the whole stream has reported {@code revision} or later. If
   * not, this method periodically requests a notification. The store sends no such notification if
   * a watcher starts at a future revision, which can happen after the watcher resumes. In that case
   * this method simply returns true.
   */
  public boolean hasNotice(long revision) {
    if (wanted.stream().anyMatch(range -> range.beginsAfter(revision))) {
      return true;
    }
    if (newestNotice < revision && queue.now() >= askAgainAt) {
      askAgainAt = queue.now() + ASK_AGAIN_MILLIS * MILLI;
      askForProgress();
    }
    return newestNotice >= revision;
  }

  private void askForProgress() {
    send(WatchStream::requestProgress);
  }

  /** Stops the client and records the messages that its watchers have received. */
  public void stop() {
    stopped = true;
    hangUp();
  }

  @Override
  public String toString() {
    return "client %d (%s) with watchers %s at %s"
        .formatted(number, habits.pace(), watchers.keySet(), connection);
  }

  // Schedules the client's next action, such as creating or cancelling a watcher. Reads are
  // scheduled separately.

  private void actLater() {
    long mean = Math.max(1, habits.runMillis() / ACTS_PER_RUN);
    long millis = Long.remainderUnsigned(rng.next(), 2 * mean);
    queue.after(millis * MILLI, "watcher acts", this::act);
  }

  private void act() {
    if (settles || stopped) {
      return;
    }
    switch (rng.below(8)) {
      case 0 -> {
        hangUp();
        later();
      }
      case 1 -> {
        if (wanted.size() < WATCHERS_MAX) {
          WatchedRange more = new WatchedRange(rng, habits.narrow());
          wanted.add(more);
          create(more);
        }
      }
      case 2, 3 -> {
        List<Long> ids = new ArrayList<>(watchers.keySet());
        if (!ids.isEmpty()) {
          cluster.reached().count("watchers cancelled by clients");
          cancel(ids.get(rng.below(ids.size())));
        }
      }
      case 4 -> {
        for (int i = rng.below(5); i >= 0; i--) {
          askForProgress();
        }
      }
      default -> askForProgress();
    }
    actLater();
  }

  private void send(Consumer<WatchStream> request) {
    WatchConnection open = connection;
    if (open != null) {
      open.send(request);
    }
  }

  private void create(WatchedRange range) {
    WatchConnection open = connection;
    if (open != null) {
      if (rng.below(8) == 0 && open.member().isUp()) {
        // Start from the oldest revision that still exists, or from a later one if the history is
        // very long.
        State state = open.member().kernel().published().state();
        range.restartFrom(
            Math.max(Math.max(1, state.compactRevision()), state.revision() - RESTART_MAX));
        cluster.reached().count("watches from the oldest revision");
      }
      asked.add(range);
      open.create(range.request(0));
    }
  }

  private void cancel(long id) {
    send(stream -> stream.cancel(id));
  }

  // Schedules the opening of the next stream.

  private void later() {
    if (!stopped) {
      queue.after((20 + rng.below(100)) * MILLI, "watcher returns", this::open);
    }
  }

  private void open() {
    if (stopped || connection != null) {
      return;
    }
    List<SimulatedMember> up =
        cluster.members().values().stream().filter(SimulatedMember::isUp).toList();
    if (up.isEmpty()) {
      later();
      return;
    }
    SimulatedMember member = up.get(rng.below(up.size()));
    if (credentials.lackToken()) {
      credentials.logIn(cluster, member); // The next stream uses the token.
    }
    connection =
        new WatchConnection(
            cluster, rng, member, credentials, settles ? 1 << 20 : readyBytes, this::awake);
    wanted.forEach(this::create);
  }

  private void hangUp() {
    WatchConnection open = connection;
    if (open != null) {
      open.close();
      ended(open);
    }
  }

  private void ended(WatchConnection of) {
    wanted.forEach(range -> range.record(number, of.member().id(), recorder));
    recorder.said(new Conversation(number, of.member().id(), conversation));
    conversation = new ArrayList<>();
    notices.clear();
    connection = null;
    asked.clear();
    watchers.clear();
    lapsed.clear();
    newestNotice = 0;
  }

  // Called when there may be a message to read.

  private void awake() {
    WatchConnection open = connection;
    if (reading == null
        && open != null
        && (settles || habits.pace() != Pace.IDLE || open.isOver())) {
      reading = queue.after(pause(), "watcher reads", this::read);
    }
  }

  private long pause() {
    long nanos = 50_000L + rng.below(200_000);
    if (settles) {
      return nanos;
    }
    return switch (habits.pace()) {
      case PROMPT, IDLE -> nanos;
      case SLOW -> nanos * SLOWNESS;
      case STOPPING -> rng.below(STOPS_ONE_IN) == 0 ? stop(habits.runMillis()) : nanos;
    };
  }

  private long stop(long runMillis) {
    cluster.reached().count("clients that stopped reading");
    return Long.remainderUnsigned(rng.next(), Math.min(runMillis / 2, STOP_MILLIS) + 1) * MILLI;
  }

  private void read() {
    reading = null;
    WatchConnection open = connection;
    if (open == null) {
      return;
    }
    WatchMessage message = open.read();
    if (message != null) {
      queue.fold(message.header().revision());
      take(message, open);
      awake();
    } else if (open.isOver()) {
      cluster.reached().count("watches resumed");
      ended(open);
      later();
    }
  }

  private void take(WatchMessage message, WatchConnection from) {
    long id = message.watchId();
    long revision = message.header().revision();
    switch (message) {
      case WatchMessage.Created _ -> {
        said(id, Kind.CREATED, 0);
        WatchedRange range = asked.remove();
        range.created(revision);
        watchers.put(id, range);
      }
      case WatchMessage.Refused refused -> {
        cluster.reached().count("watchers refused");
        retry(asked.remove(), refused.reason(), from);
      }
      case WatchMessage.Canceled canceled -> {
        Kind end = canceled.reason() != null ? Kind.REVOKED : Kind.CANCELED;
        said(id, canceled.compactRevision() > 0 ? Kind.COMPACTED : end, 0);
        canceled(canceled, from);
      }
      case WatchMessage.Events events -> {
        WatchedRange range = watchers.get(id);
        long last = range == null ? 0 : range.takeEvents(events, recorder);
        said(id, events.fragment() ? Kind.FRAGMENT : Kind.EVENTS, last);
        if (events.fragment()) {
          cluster.reached().count("fragments");
        }
      }
      case WatchMessage.Progress _ -> {
        said(id, Kind.PROGRESS, revision);
        WatchedRange range = watchers.get(id);
        if (id == WatchMessage.NO_ID) {
          newestNotice = Math.max(newestNotice, revision);
          cluster.reached().count("progress notifications to a stream");
          watchers.values().forEach(one -> one.progress(revision));
        } else if (range != null) {
          cluster.reached().count("progress notifications to a watcher");
          range.progress(revision);
        }
      }
    }
  }

  private void said(long id, Kind kind, long revision) {
    Said said = recorder.once(new Said(id, kind, revision));
    if (kind != Kind.PROGRESS || id == Conversation.ALL) {
      notices.clear();
    } else {
      Integer place = notices.get(id);
      if (place != null && conversation.get(place).revision() <= revision) {
        conversation.set(place, said);
        return;
      }
      notices.put(id, conversation.size());
    }
    conversation.add(said);
  }

  private void canceled(WatchMessage.Canceled canceled, WatchConnection from) {
    WatchedRange range = watchers.remove(canceled.watchId());
    if (range == null) {
      lapsed.remove(canceled.watchId());
      return;
    }
    if (canceled.compactRevision() > 0) {
      range.compacted(canceled.compactRevision());
      cluster.reached().count("watches cancelled by compaction");
      lapsed.add(canceled.watchId());
      if (settles || rng.below(2) == 0) {
        cancel(canceled.watchId());
      }
    }
    range.record(number, from.member().id(), recorder);
    Reason denied = canceled.reason();
    if (denied != null) {
      cluster.reached().count("watchers that lost their permission");
      retry(range, denied, from);
    } else if (canceled.compactRevision() > 0 || rng.below(2) == 0 || wanted.size() == 1) {
      create(range);
    } else {
      wanted.remove(range);
    }
  }

  /**
   * Retries a refused watcher after a delay. If the token was refused, the retry uses a new stream.
   * After the fault phase, a missing permission would never be granted, so the client retries as
   * root in order to catch up.
   */
  private void retry(WatchedRange range, Reason reason, WatchConnection from) {
    credentials.note(new Outcome.No(reason));
    queue.after(
        rng.below(RETRY_MILLIS) * MILLI,
        "watcher tries again",
        () -> {
          if (connection != from) {
            return; // The next stream asks for all watchers.
          }
          if (settles) {
            credentials = Credentials.ofRoot();
          } else if (reason instanceof Reason.PermissionDenied) {
            create(range);
            return;
          }
          hangUp();
          later();
        });
  }
}
