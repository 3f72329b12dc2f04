// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Requests.op;
import static io.cairn.conformancetests.protocol.Requests.txn;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.WatchCreateRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.apiprotos.mvccpb.Event;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.TestsRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that no watch event is lost or repeated, no matter when the watcher starts. */
@ProtocolRules
final class WatchStreamRules {
  /** The size above which a response is split into fragments, if its watcher allows that. */
  private static final int FRAGMENT_BYTES_MAX = 2 * 1024 * 1024;

  private static final int LARGE_VALUE_BYTES = 1_000_000;

  /**
   * The size of a small value. A hundred such values exceed the flow-control window of a client
   * that has stopped reading.
   */
  private static final int SMALL_VALUE_BYTES = 1_000;

  /** The fields that identify a watch event. */
  private record Seen(ByteString key, long revision, boolean deleted) {
    static Seen of(Event event) {
      return new Seen(
          event.getKv().getKey(),
          event.getKv().getModRevision(),
          event.getType() == Event.EventType.DELETE);
    }
  }

  @Test
  @TestsRule("EVENT-14")
  @RuleText("every watcher gets every change once and in order, regardless of when it starts")
  void everyEventArrivesOnce(Client client) throws Exception {
    int writes = Level.ofThisRun().pick(400, 10_000);
    List<Watchers> streams = new ArrayList<>();
    Watchers first = client.watchers();
    streams.add(first);
    long from = first.create(Requests.watchOf(client.prefix())).getHeader().getRevision() + 1;
    List<ByteString> keys = Requests.keys(client.prefix(), 20);
    List<ListenableFuture<? extends Message>> responses = new ArrayList<>();
    Set<Long> revisions = new LinkedHashSet<>();

    for (int i = 0; i < writes; i++) {
      if (i % (writes / 5) == writes / 10) { // Start a watcher while the writes are in progress.
        Watchers later = (i % 2 == 0 ? client : client.elsewhere()).watchers();
        later.send(Requests.watchOf(client.prefix()).setStartRevision(from));
        streams.add(later);
      }
      responses.add(write(i % 3 == 0 ? client.elsewhere() : client, i, keys));
      if (responses.size() >= 64) {
        revisions.add(Bulk.revisionOf(responses.removeFirst().get()));
      }
    }
    for (ListenableFuture<? extends Message> response : responses) {
      revisions.add(Bulk.revisionOf(response.get()));
    }
    long last = client.put(client.key("last"), "1").getHeader().getRevision();

    List<List<Seen>> stories = new ArrayList<>();
    for (Watchers stream : streams) {
      stories.add(until(last, stream));
    }
    List<Seen> story = stories.getFirst();
    assertThat(story).doesNotHaveDuplicates();
    assertThat(story).extracting(Seen::revision).isSorted();
    assertThat(story.stream().map(Seen::revision).toList()).containsAll(revisions);
    for (List<Seen> other : stories) {
      assertThat(other).isEqualTo(story);
    }
  }

  /** Sends a put, a transaction with two puts, or a deletion of a key that may not exist. */
  private static ListenableFuture<? extends Message> write(
      Client client, int number, List<ByteString> keys) {
    ByteString key = keys.get(number * 7 % keys.size());
    return switch (number % 4) {
      case 0 -> {
        TxnRequest.Builder two =
            txn(
                op(Requests.put(key, "t" + number)),
                op(Requests.put(key.concat(Requests.bytes("+")), "t" + number)));
        yield client.endpoint().kvFuture().txn(two.build());
      }
      case 1 -> {
        // The transaction also writes another key, so that it always creates a revision.
        TxnRequest.Builder deletion =
            txn(op(Requests.delete(key)), op(Requests.put(client.key("mark"), "d" + number)));
        yield client.endpoint().kvFuture().txn(deletion.build());
      }
      default -> client.endpoint().kvFuture().put(Requests.put(key, "p" + number).build());
    };
  }

  private static List<Seen> until(long last, Watchers stream) {
    List<Seen> story = new ArrayList<>();
    while (story.isEmpty() || story.getLast().revision() < last) {
      WatchResponse response = stream.next();
      assertThat(response.getCanceled()).as("canceled in %s", response).isFalse();
      response.getEventsList().forEach(event -> story.add(Seen.of(event)));
      if (response.getEventsCount() > 0) {
        assertThat(response.getHeader().getRevision())
            .isGreaterThanOrEqualTo(story.getLast().revision());
      }
    }
    return story;
  }

  @Test
  @TestsRule("EVENT-15")
  @RuleText("large responses are split into fragments if the watcher allows it")
  void largeResponsesComeInFragments(Client client) {
    List<ByteString> keys = Requests.keys(client.prefix(), 5);
    ByteString large = ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]);
    long from = client.put(client.key("0"), "1").getHeader().getRevision();
    keys.forEach(key -> client.put(Requests.put(key, "").setValue(large)));
    Watchers watchers = client.watchers();

    long id =
        watchers.begin(Requests.watchOf(client.prefix()).setStartRevision(from).setFragment(true));
    List<Event> events = new ArrayList<>();
    boolean open = false;
    while (events.size() < 6 || open) {
      WatchResponse piece = watchers.next();
      assertThat(piece.getWatchId()).isEqualTo(id);
      assertThat(piece.getEventsList()).isNotEmpty();
      if (piece.getEventsCount() > 1) {
        assertThat(piece.getSerializedSize()).isLessThan(FRAGMENT_BYTES_MAX);
      }
      events.addAll(piece.getEventsList());
      open = piece.getFragment();
    }

    assertThat(events)
        .extracting(event -> event.getKv().getKey())
        .hasSize(6)
        .containsSequence(keys);
  }

  @Test
  @TestsRule("EVENT-18")
  @RuleText("no other message comes between the fragments of a revision")
  void fragmentsAreContiguous(Client client) {
    int rounds = Level.ofThisRun().pick(5, 50);
    int count = 3;
    Watchers watchers = client.watchers();
    for (int i = 0; i < count; i++) {
      var _ = watchers.begin(Requests.watchOf(client.prefix()).setFragment(true).setPrevKv(true));
    }
    // Three puts of this size fit into one request. Their watch events also carry the previous
    // values, which makes the events too large for one response.
    ByteString large = ByteString.copyFrom(new byte[480_000]);
    for (int i = 0; i < rounds; i++) {
      TxnRequest.Builder revision =
          txn(
              op(Requests.put(client.key("a"), "").setValue(large)),
              op(Requests.put(client.key("b"), "").setValue(large)),
              op(Requests.put(client.key("c"), "").setValue(large)));
      var _ = client.txn(revision);
      var _ = client.put(client.key("small"), "1");
    }

    Map<Long, List<Long>> revisions = new TreeMap<>();
    int fragments = 0;
    int missing = count * 4 * rounds;
    @Nullable WatchResponse before = null;
    while (missing > 0) {
      WatchResponse response = watchers.next();
      if (before != null && before.getFragment()) {
        assertThat(response.getWatchId()).isEqualTo(before.getWatchId());
        assertThat(response.getHeader()).isEqualTo(before.getHeader());
        fragments++;
      }
      for (Event event : response.getEventsList()) {
        revisions
            .computeIfAbsent(response.getWatchId(), id -> new ArrayList<>())
            .add(event.getKv().getModRevision());
      }
      missing -= response.getEventsCount();
      before = response;
    }

    assertThat(fragments).isPositive();
    assertThat(revisions.values())
        .hasSize(count)
        .allSatisfy(each -> assertThat(each).hasSize(4 * rounds).isSorted());
  }

  @Test
  @TestsRule("EVENT-16")
  @RuleText("large responses are complete if the watcher does not allow fragments")
  void largeResponsesComeWhole(Client client) {
    List<ByteString> keys = Requests.keys(client.prefix(), 4);
    ByteString large = ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]);
    long from = client.put(client.key("0"), "1").getHeader().getRevision();
    keys.forEach(key -> client.put(Requests.put(key, "").setValue(large)));
    Watchers watchers = client.watchers();

    var _ = watchers.begin(Requests.watchOf(client.prefix()).setStartRevision(from));
    int seen = 0;
    while (seen < 5) {
      WatchResponse response = watchers.next();
      assertThat(response.getFragment()).isFalse();
      seen += response.getEventsCount();
    }

    assertThat(seen).isEqualTo(5);
  }

  @Test
  @TestsRule("EVENT-17")
  @RuleText("a client that stops reading and resumes gets every event once, in order")
  void stoppedReaderMissesNothing(Client client) throws Exception {
    int writes = Level.ofThisRun().pick(1_000, 10_000);
    Watchers watchers = client.pausedWatchers();
    var _ = watchers.begin(Requests.watchOf(client.prefix()));

    Bulk.put(client, Requests.keys(client.prefix(), writes), SMALL_VALUE_BYTES);
    long last = client.put(client.key("last"), "1").getHeader().getRevision();
    List<Seen> story = until(last, watchers);

    assertThat(story).hasSize(writes + 1).doesNotHaveDuplicates();
    assertThat(story).extracting(Seen::revision).isSorted();
  }

  @Test
  @TestsRule("EVENT-19")
  @RuleText("a stream that is not being read delays no other stream and loses no events")
  void unreadStreamsDelayNoOthers(Client client) {
    List<Watchers> unread = new ArrayList<>();
    for (int i = 0; i < Level.ofThisRun().pick(30, 200); i++) {
      Watchers idle = client.pausedWatchers();
      var _ = idle.begin(Requests.watchOf(client.prefix()));
      unread.add(idle);
    }
    Watchers reading = client.watchers();
    var _ = reading.begin(Requests.watchOf(client.prefix()));
    ByteString large = ByteString.copyFrom(new byte[LARGE_VALUE_BYTES]);

    List<Seen> story = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      var _ = client.put(Requests.put(client.key("k" + i), "").setValue(large));
      story.add(Seen.of(reading.events(1).getFirst()));
    }

    for (Watchers late : unread.subList(0, 10)) {
      assertThat(until(story.getLast().revision(), late)).isEqualTo(story);
    }
  }

  @Test
  @TestsRule("EVENT-20")
  @RuleText("overlapping watchers on one stream each get their events once, in order")
  void overlappingWatchersShareAStream(Client client) {
    List<ByteString> keys = Requests.keys(client.prefix(), 8);
    long first = client.put(keys.getFirst(), "1").getHeader().getRevision();
    Watchers watchers = client.pausedWatchers();
    Map<Long, WatchCreateRequest> watched = new TreeMap<>();
    for (WatchCreateRequest.Builder request :
        List.of(
            Requests.watchOf(client.prefix()),
            Requests.watchOf(client.prefix()).setStartRevision(first + 1),
            Requests.watch(keys.get(3)),
            Requests.watch(keys.get(0)).setRangeEnd(keys.get(4)),
            Requests.watch(keys.get(2)).setRangeEnd(keys.get(6)))) {
      watched.put(watchers.begin(request), request.build());
    }

    List<Seen> story = new ArrayList<>();
    for (int i = 0; i < Level.ofThisRun().pick(400, 4_000); i++) {
      ByteString key = keys.get(i * 5 % keys.size());
      ByteString value = ByteString.copyFrom(new byte[SMALL_VALUE_BYTES]);
      long revision = client.put(Requests.put(key, "").setValue(value)).getHeader().getRevision();
      story.add(new Seen(key, revision, false));
    }
    Map<Long, List<Seen>> expected = new TreeMap<>();
    watched.forEach((id, request) ->
        expected.put(id, story.stream().filter(event -> covers(request, event.key())).toList()));

    Map<Long, List<Seen>> received = new TreeMap<>();
    long missing = expected.values().stream().mapToLong(List::size).sum();
    while (missing > 0) {
      WatchResponse response = watchers.next();
      List<Seen> seen = received.computeIfAbsent(response.getWatchId(), id -> new ArrayList<>());
      response.getEventsList().forEach(event -> seen.add(Seen.of(event)));
      missing -= response.getEventsCount();
    }
    assertThat(received).isEqualTo(expected);
  }

  private static boolean covers(WatchCreateRequest request, ByteString key) {
    Comparator<ByteString> order = ByteString.unsignedLexicographicalComparator();
    return request.getRangeEnd().isEmpty()
        ? key.equals(request.getKey())
        : order.compare(key, request.getKey()) >= 0
            && order.compare(key, request.getRangeEnd()) < 0;
  }
}
