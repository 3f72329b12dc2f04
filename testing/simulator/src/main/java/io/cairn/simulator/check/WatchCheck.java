// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.Watching;
import io.cairn.simulator.history.Watching.Event;
import io.cairn.simulator.history.Watching.Received;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a watcher received exactly the events of its range, from its start revision on. The
 * events must arrive in order and exactly once, and every revision must arrive complete.
 */
@OnLane("owner")
public final class WatchCheck {
  private final StoreModel model;
  private final Watching watching;
  private final NavigableMap<Long, List<Event>> history;
  private final List<Violation> violations = new ArrayList<>();

  /** All revisions below this one have been sent. */
  private long next;

  /**
   * The events of one revision may be split across several messages. This list holds the events
   * that have yet to arrive.
   */
  private List<Event> openFragment = List.of();

  private long openRevision;

  private WatchCheck(StoreModel model, Watching watching) {
    this.model = model;
    this.watching = watching;
    this.history = model.eventsNear(watching.range());
    this.next =
        watching.startRevision() > 0 ? watching.startRevision() : watching.createdRevision() + 1;
  }

  /**
   * Checks one watcher.
   *
   * @param model the model of the store, with the whole log applied
   */
  public static List<Violation> run(StoreModel model, Watching watching) {
    return new WatchCheck(model, watching).check();
  }

  /** Whether a watcher of the range would receive any event between two revisions. */
  public static boolean anyEvent(
      StoreModel model, KeyRange range, Watching.Flags flags, long from, long to) {
    return model.eventsNear(range).subMap(from, true, Math.max(from, to), true).values().stream()
        .flatMap(List::stream)
        .anyMatch(event -> concerns(event, range, flags));
  }

  private static boolean concerns(Event event, KeyRange range, Watching.Flags flags) {
    boolean filtered = event.deletion() ? flags.noDelete() : flags.noPut();
    return !filtered && range.contains(KeyValueFormat.key(event.keyValue()));
  }

  private void violated(String what) {
    violations.add(
        new Violation(
            "W",
            what
                + " (client "
                + watching.client()
                + " at "
                + watching.member()
                + " watches "
                + watching.range()
                + " from "
                + watching.startRevision()
                + ", created at "
                + watching.createdRevision()
                + ")"));
  }

  private List<Violation> check() {
    for (Received received : watching.messages()) {
      switch (received) {
        case Received.Events events -> check(events);
        case Received.Progress(long revision) -> {
          if (!openFragment.isEmpty()) {
            violated("progress at " + revision + " within revision " + openRevision);
          }
          expectNothingUpTo(revision);
          next = Math.max(next, revision + 1);
        }
        case Received.Compacted(long compactRevision) -> {
          if (compactRevision <= next - 1 && next > 1) {
            violated("cancelled at " + compactRevision + " although its next revision was " + next);
          }
          if (compactRevision > model.compactRevision()) {
            violated(
                "cancelled at "
                    + compactRevision
                    + ", but the compact revision is "
                    + model.compactRevision());
          }
        }
      }
    }
    return violations;
  }

  private void check(Received.Events message) {
    int from = 0;
    List<Event> events = message.events();
    while (from < events.size()) {
      long revision = revisionOf(events.get(from));
      int to = from + 1;
      while (to < events.size() && revisionOf(events.get(to)) == revision) {
        to++;
      }
      boolean goesOn = message.fragment() && to == events.size();
      check(revision, events.subList(from, to), goesOn);
      from = to;
    }
    if (next - 1 > message.headerRevision() && openFragment.isEmpty()) {
      violated("events up to " + (next - 1) + " under revision " + message.headerRevision());
    }
  }

  private void check(long revision, List<Event> received, boolean goesOn) {
    List<Event> expected;
    if (!openFragment.isEmpty()) {
      expected = openFragment;
      if (revision != openRevision) {
        violated("revision " + openRevision + " was not finished before " + revision);
        expected = expectedAt(revision);
      }
    } else {
      if (revision < next) {
        violated("revision " + revision + " was repeated, or came too early; next is " + next);
        return;
      }
      expectNothingUpTo(revision - 1);
      expected = expectedAt(revision);
    }
    openFragment = List.of();
    if (goesOn && received.size() < expected.size()) {
      compare(revision, expected.subList(0, received.size()), received);
      openFragment = expected.subList(received.size(), expected.size());
      openRevision = revision;
      return;
    }
    compare(revision, expected, received);
    next = revision + 1;
  }

  private void expectNothingUpTo(long revision) {
    for (Map.Entry<Long, List<Event>> skipped :
        history.subMap(next, true, Math.max(next, revision + 1), false).entrySet()) {
      if (!expectedAt(skipped.getKey()).isEmpty()) {
        violated("revision " + skipped.getKey() + " was skipped");
      }
    }
  }

  private List<Event> expectedAt(long revision) {
    List<Event> expected = new ArrayList<>();
    for (Event event : history.getOrDefault(revision, List.of())) {
      if (concerns(event, watching.range(), watching.flags())) {
        expected.add(event);
      }
    }
    return expected;
  }

  /** Reports the first difference. */
  private void compare(long revision, List<Event> expected, List<Event> received) {
    if (expected.size() != received.size()) {
      violated(
          "revision %d: expected events for %s, received events for %s"
              .formatted(revision, keysOf(expected), keysOf(received)));
      return;
    }
    for (int i = 0; i < received.size(); i++) {
      String difference = difference(expected.get(i), received.get(i));
      if (difference != null) {
        violated("revision %d, event %d: %s".formatted(revision, i, difference));
        return;
      }
    }
  }

  private @Nullable String difference(Event expected, Event received) {
    if (expected.deletion() != received.deletion()) {
      return expected.deletion()
          ? "expected a deletion, received a put"
          : "expected a put, received a deletion";
    }
    if (!expected.keyValue().equals(received.keyValue())) {
      return difference("key-value", expected.keyValue(), received.keyValue());
    }
    Bytes previous = watching.flags().prevKv() ? expected.previous() : Bytes.EMPTY;
    // A previous key-value may be missing only if compaction has removed it.
    boolean isLegal =
        previous.equals(received.previous())
            || (received.previous().isEmpty() && modOf(previous) < model.compactRevision());
    return isLegal ? null : difference("previous key-value", previous, received.previous());
  }

  /**
   * Describes how two key-values differ. The description gives the offset of the first differing
   * byte, because large values are abbreviated when printed and may look identical.
   */
  private static String difference(String part, Bytes expected, Bytes received) {
    return "the %s differs at byte %d: expected %s, received %s"
        .formatted(
            part,
            Arrays.mismatch(expected.toByteArray(), received.toByteArray()),
            textOf(expected),
            textOf(received));
  }

  private static String textOf(Bytes keyValue) {
    return keyValue.isEmpty() ? "none" : KeyValueFormat.decode(keyValue).toString();
  }

  private static List<Bytes> keysOf(List<Event> events) {
    return events.stream().map(event -> KeyValueFormat.key(event.keyValue())).toList();
  }

  private static long modOf(Bytes keyValue) {
    return KeyValueFormat.decode(keyValue).modRevision();
  }

  private static long revisionOf(Event event) {
    return modOf(event.keyValue());
  }
}
