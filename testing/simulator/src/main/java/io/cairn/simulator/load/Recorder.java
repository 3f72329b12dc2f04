// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.Conversation;
import io.cairn.simulator.history.LeasePromise;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.simulator.history.Watching;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Records the calls of clients and their responses. */
@OnLane("simulation")
public final class Recorder {
  /** The operations in call order. An operation's number is its position, counted from 1. */
  private final List<Operation> operations = new ArrayList<>();

  private final List<Watching> watchings = new ArrayList<>();
  private final List<Conversation> conversations = new ArrayList<>();
  // This map is never iterated, so its order does not matter.
  private final Map<EventId, Watching.Event> events = new HashMap<>();

  /** A cache of recent messages. Many clients receive the same message at about the same time. */
  private final @Nullable Object[] messages = new Object[1 << 14];

  private final List<LeasePromise> promises = new ArrayList<>();
  private final Map<String, Long> outcomes = new TreeMap<>();
  private long newestRevision = 1;

  /**
   * Identifies an event in the cache. The ID omits the event's values, which are costly to hash, so
   * different events can have the same ID.
   */
  private record EventId(long revision, Bytes key, boolean hasPrevious) {}

  /**
   * Records a call and returns its number. Its outcome is unknown until {@link #returned} is
   * called.
   */
  public long called(int client, long member, Call call, long nowNanos) {
    long number = operations.size() + 1L;
    operations.add(
        new Operation(
            number,
            client,
            member,
            call,
            nowNanos,
            Operation.NEVER,
            new Outcome.Unknown("no response")));
    return number;
  }

  /** Records the outcome of a call. The outcome may be "unknown". */
  public void returned(long number, Outcome outcome, long nowNanos) {
    Operation called = operation(number);
    boolean known = !(outcome instanceof Outcome.Unknown);
    operations.set(
        (int) number - 1,
        new Operation(
            number,
            called.client(),
            called.member(),
            called.call(),
            called.calledNanos(),
            known ? nowNanos : Operation.NEVER,
            outcome));
    String kind =
        switch (outcome) {
          case Outcome.Ok _ -> "ok";
          case Outcome.No(Reason.NoSpace _) -> "no space";
          case Outcome.No _ -> "no";
          case Outcome.Unknown _ -> "unknown";
        };
    outcomes.merge(called.call().getClass().getSimpleName() + " " + kind, 1L, Long::sum);
    if (outcome instanceof Outcome.Ok(Object response)) {
      notePromise(called, response, nowNanos);
    }
  }

  /** Whether the last promise for this lease has run out. */
  boolean hasLapsed(long lease, long nowNanos) {
    return promises.reversed().stream()
        .filter(promise -> promise.lease() == lease)
        .limit(1)
        .anyMatch(last -> (nowNanos - last.calledNanos()) / 1_000_000_000 >= last.ttlSeconds());
  }

  private void notePromise(Operation called, Object response, long nowNanos) {
    if (response instanceof LeaseService.Granted granted) {
      promises.add(
          new LeasePromise(
              granted.id(), called.calledNanos(), nowNanos, granted.ttlSeconds(), true));
    } else if (response instanceof LeaseService.KeptAlive kept && kept.ttlSeconds() > 0) {
      promises.add(
          new LeasePromise(kept.id(), called.calledNanos(), nowNanos, kept.ttlSeconds(), false));
    }
  }

  /** Records a revision that a client has seen. */
  public void sawRevision(long revision) {
    newestRevision = Math.max(newestRevision, revision);
  }

  /** The highest revision that any client has seen. */
  public long newestRevision() {
    return newestRevision;
  }

  /** Returns a deduplicated instance of an event, because many watchers receive the same event. */
  Watching.Event event(boolean deletion, Bytes keyValue, Bytes previous) {
    Watching.Event event = new Watching.Event(deletion, keyValue, previous);
    KeyValue kv = KeyValueFormat.decode(keyValue);
    EventId id = new EventId(kv.modRevision(), kv.key(), !previous.isEmpty());
    Watching.Event known = events.get(id);
    if (known != null && known.equals(event)) {
      return known;
    }
    Watching.Event kept = new Watching.Event(deletion, keyValue.compact(), previous.compact());
    events.put(new EventId(id.revision(), id.key().compact(), id.hasPrevious()), kept);
    return kept;
  }

  /**
   * Deduplicates a message: returns the cached instance if another client has recently received an
   * equal message.
   */
  Watching.Received.Events once(Watching.Received.Events message) {
    int place = placeOf(message.headerRevision() * 31 + message.events().size());
    if (messages[place] instanceof Watching.Received.Events known && isSame(known, message)) {
      return known;
    }
    messages[place] = message;
    return message;
  }

  /**
   * Returns a cached instance equal to {@code message} if there is one. Otherwise caches and
   * returns {@code message}.
   */
  Conversation.Said once(Conversation.Said message) {
    int place =
        placeOf(message.revision() * 31 + message.watcher() * 7 + message.kind().name().hashCode());
    if (messages[place] instanceof Conversation.Said known && known.equals(message)) {
      return known;
    }
    messages[place] = message;
    return message;
  }

  private int placeOf(long hash) {
    return (int) ((hash * 0x9e3779b97f4a7c15L) >>> 50);
  }

  @SuppressWarnings("ReferenceEquality") // Equal events are the same instance; see event().
  private static boolean isSame(Watching.Received.Events one, Watching.Received.Events other) {
    if (one.headerRevision() != other.headerRevision()
        || one.fragment() != other.fragment()
        || one.events().size() != other.events().size()) {
      return false;
    }
    for (int i = 0; i < one.events().size(); i++) {
      if (one.events().get(i) != other.events().get(i)) {
        return false;
      }
    }
    return true;
  }

  /** Records a watch stream that has closed. */
  void said(Conversation conversation) {
    if (!conversation.messages().isEmpty()) {
      conversations.add(conversation);
    }
  }

  /** The messages of all closed watch streams. */
  public List<Conversation> conversations() {
    return conversations;
  }

  /** Records a watcher that has finished. */
  public void watched(Watching watching) {
    watchings.add(watching);
  }

  /** Returns the operation with the given number. */
  public Operation operation(long number) {
    return operations.get((int) number - 1);
  }

  /** The number of operations. */
  public int operationCount() {
    return operations.size();
  }

  /** Returns all operations in call order. */
  public List<Operation> operations() {
    return List.copyOf(operations);
  }

  /** All finished watchers. */
  public List<Watching> watchings() {
    return watchings;
  }

  /** The responses to grants and keep-alives. */
  public List<LeasePromise> promises() {
    return promises;
  }

  /** The number of operations for each combination of call type and outcome. */
  public Map<String, Long> outcomes() {
    return outcomes;
  }
}
