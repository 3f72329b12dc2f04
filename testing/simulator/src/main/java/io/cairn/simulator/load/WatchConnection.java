// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.kernel.watch.WatchFacade;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.cluster.SimulatedCluster;
import io.cairn.simulator.cluster.SimulatedMember;
import io.cairn.simulator.environment.MemberLife;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import io.cairn.virtualtime.EventQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A watch call between a client and a member, served in the same way as in the gRPC transport.
 * Messages are pulled from the store while the client's backlog is below a limit. A client that
 * stops reading therefore applies backpressure to the stream. The next request is read only when
 * the store has no more messages. Events that a slow client has not read may be dropped, and are
 * then read from the store again.
 */
@OnLane("simulation")
final class WatchConnection {
  private static final int MESSAGE_OVERHEAD_BYTES = 20;

  /** The size limit for a watch response that spans several revisions. */
  private static final int BATCH_BYTES = 1 << 20;

  /**
   * The maximum number of large values in one revision's events, counting both new and previous
   * values.
   */
  private static final long LONG_VALUES_MAX = 16;

  private final SimulatedCluster cluster;
  private final EventQueue queue;
  private final Rng rng;
  private final SimulatedMember member;
  private final MemberLife life;
  private final int readyBytes;
  private final Runnable client;
  private final WatchPermissions permissions;

  /** Requests that are in flight, or that the member has not read yet. */
  private final Deque<Consumer<WatchStream>> requests = new ArrayDeque<>();

  /** Messages that are in flight, or that the client has not read yet. */
  private final Deque<WatchMessage> messages = new ArrayDeque<>();

  private long waitingBytes;
  private boolean over;

  /**
   * Whether the events of the last message have been dropped. No further message may be sent until
   * these events have been read from the store again.
   */
  private boolean dropped;

  private boolean readingAgain;

  // The member's end of the stream.
  private @Nullable WatchStream stream;
  private boolean queued;
  private int requestsWanted = 1;
  private int requestsTaken;

  /**
   * Opens a call to a running member.
   *
   * @param readyBytes the backlog at which the member stops sending
   * @param client runs when there may be something to read, or when the connection closes
   */
  WatchConnection(
      SimulatedCluster cluster,
      Rng rng,
      SimulatedMember member,
      Credentials credentials,
      int readyBytes,
      Runnable client) {
    this.cluster = cluster;
    this.queue = cluster.queue();
    this.rng = rng;
    this.member = member;
    this.life = member.life();
    this.readyBytes = readyBytes;
    this.client = client;
    this.permissions = new WatchPermissions(cluster, member, credentials.user());
    int kind = rng.below(4);
    Caller caller =
        credentials.caller(
            kind == 0, kind == 1, life::enter, AnswerRoom.UNBOUNDED, new ClientState());
    life.whenOver(() -> {
      messages.clear();
      end();
    });
    travel("watch call", () -> life.enter(() -> open(caller)));
  }

  /** The member that serves this watch stream. */
  SimulatedMember member() {
    return member;
  }

  @Override
  public String toString() {
    return "%s (%d messages and %d requests not read, %d requests awaited%s)"
        .formatted(member, messages.size(), requests.size(), requestsWanted, over ? ", over" : "");
  }

  // Sends a request to create a watcher.

  void create(WatchRequest request) {
    send(open -> {
      permissions.requested(request);
      open.create(request);
    });
  }

  void send(Consumer<WatchStream> request) {
    requests.add(request);
    travel("watch request", () -> life.enter(this::takeRequests));
  }

  /** The next message, or null if there is none now. */
  @Nullable WatchMessage read() {
    if (dropped && messages.size() == 1) {
      if (!readingAgain) {
        readingAgain = true;
        travel("watch events again", () -> life.enter(this::readAgain));
      }
      return null;
    }
    WatchMessage message = messages.poll();
    if (message != null) {
      boolean wasReady = isReady();
      waitingBytes -= sizeOf(message);
      if (!wasReady && isReady()) {
        travel("watch stream ready", () -> life.enter(this::proceed));
      }
    }
    return message;
  }

  /** Whether the stream is closed and all its messages have been read. */
  boolean isOver() {
    return over && messages.isEmpty();
  }

  /** Closes the client's end of the stream. */
  void close() {
    over = true;
    messages.clear();
    travel("watch call ends", () -> life.enter(this::release));
  }

  private void travel(String what, Runnable arrival) {
    queue.after(20_000 + rng.below(100_000), what, arrival);
  }

  // Opens the member's end of the stream.

  private void open(Caller caller) {
    if (over || !member.isUp()) {
      end();
      return;
    }

    try {
      stream = member.kernel().watch().open(caller, this::wake);
    } catch (StoreException refused) {
      end();
      return;
    }
    takeRequests();
  }

  private void wake() {
    if (!queued) {
      queued = true;
      travel(
          "watch stream",
          () ->
              life.enter(() -> {
                queued = false;
                proceed();
              }));
    }
  }

  private void takeRequests() {
    while (stream != null && requestsWanted > 0) {
      Consumer<WatchStream> request = requests.poll();
      if (request == null) {
        return;
      }
      requestsWanted--;
      request.accept(stream);
      requestsTaken++;
      proceed();
    }
  }

  private boolean isReady() {
    return !dropped && waitingBytes < readyBytes;
  }

  private void proceed() {
    WatchStream open = stream;
    while (open != null && isReady()) {
      WatchMessage message;
      try {
        message = open.next();
      } catch (StoreException ended) {
        release();
        end();
        return;
      }
      if (message == null) {
        if (requestsTaken > 0) {
          requestsWanted += requestsTaken;
          requestsTaken = 0;
          travel("watch request", () -> life.enter(this::takeRequests));
        }
        return;
      }
      checkMemory();
      permissions.sends(message);
      messages.add(message);
      waitingBytes += sizeOf(message);
      dropped = message instanceof WatchMessage.Events && !isReady() && rng.below(4) == 0;
      client.run();
    }
  }

  /**
   * Checks that the member uses a bounded amount of memory for stalled watch clients, regardless of
   * their number.
   */
  private void checkMemory() {
    Knobs knobs = cluster.knobs();
    long most = knobs.recentBytes() + BATCH_BYTES + LONG_VALUES_MAX * knobs.longestValueBytes();
    WatchFacade watches = member.kernel().watch();
    if (watches.stats().heldBytes() > most) {
      cluster.found(new InvariantFailure("M1", member + " holds " + watches.stats()));
    }
  }

  private void readAgain() {
    WatchStream open = stream;
    if (open != null && messages.peekLast() instanceof WatchMessage.Events events) {
      open.readAgain()
          .whenComplete((runs, failure) -> travel("watch events", () -> takeAgain(events, runs)));
    }
  }

  /**
   * Restores the dropped events of a message after they have been reread from the store. The events
   * must have the same length as before, because the client may already have received the beginning
   * of the message.
   */
  private void takeAgain(WatchMessage.Events events, @Nullable List<Bytes> runs) {
    if (over) {
      return;
    }
    Bytes before = join(events.runs());
    Bytes again = runs == null ? Bytes.EMPTY : join(runs);
    if (again.length() != before.length()) {
      cluster.reached().count("events of watches that could not be read again");
      life.enter(this::release);
      messages.clear();
      end();
      return;
    }
    cluster.reached().count("events of watches read again");
    if (!again.equals(before)) {
      cluster.found(new InvariantFailure("W", member + " read " + before + " again as " + again));
    }
    dropped = false;
    readingAgain = false;
    life.enter(this::proceed);
    client.run();
  }

  private static Bytes join(List<Bytes> runs) {
    byte[] all = new byte[runs.stream().mapToInt(Bytes::length).sum()];
    int at = 0;
    for (Bytes run : runs) {
      run.copyTo(all, at);
      at += run.length();
    }
    return Bytes.of(all);
  }

  private static int sizeOf(WatchMessage message) {
    int size = MESSAGE_OVERHEAD_BYTES;
    if (message instanceof WatchMessage.Events events) {
      for (Bytes run : events.runs()) {
        size += run.length();
      }
    }
    return size;
  }

  private void release() {
    WatchStream open = stream;
    stream = null;
    if (open != null) {
      open.close();
    }
  }

  private void end() {
    if (!over) {
      over = true;
      travel("watch call over", client);
    }
  }
}
