// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.watch.WatchWorld.Event;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fast and slow clients watch random histories. Each watcher must receive exactly the events that a
 * plain event list predicts, regardless of eviction and concurrent compaction.
 */
final class WatchHistoryTest {
  private static final String[] KEYS = {"a", "ab", "abc", "b", "ba", "c", "d", "\0", "zz"};

  /** These keys change so rarely that their revisions are found through the key index. */
  private static final String[] RARE_KEYS = {"bb", "k"};

  private static final String[] ENDS = {"", "", "", "\0", "b", "c", "zz", "abd"};
  private static final int FRAGMENT_BYTES = 700;
  private static final int CLIENTS = 6;

  /** The expected and the received events of one watcher. */
  private static final class Expectation {
    private final WatchWorld world;
    private final WatchRequest request;
    private final KeyRange range;
    private boolean created;
    private boolean compacted;
    private boolean inFragments;
    private long start;
    private int at;
    private long headerRevision;
    private long promised;

    private Expectation(WatchWorld world, WatchRequest request) {
      this.world = world;
      this.request = request;
      Bytes key = request.key().isEmpty() ? KeyRange.ZERO : request.key();
      this.range = new KeyRange(key, request.rangeEnd());
    }

    private void take(WatchMessage message) {
      switch (message) {
        case WatchMessage.Created made -> {
          assertThat(created).isFalse();
          created = true;
          long revision = made.header().revision();
          start = request.startRevision() == 0 ? revision + 1 : request.startRevision();
          skip();
        }
        case WatchMessage.Canceled ended -> {
          assertThat(created).isTrue();
          assertThat(ended.compactRevision())
              .isPositive()
              .isLessThanOrEqualTo(world.compactRevision());
          assertThat(ended.header().revision()).isZero();
          assertThat(ended.compactRevision())
              .as("only unsent events may be lost")
              .isGreaterThan(start)
              .isGreaterThan(headerRevision)
              .isGreaterThan(promised);
          compacted = true;
        }
        case WatchMessage.Progress progress -> {
          assertThat(inFragments).isFalse();
          promise(progress.header().revision());
        }
        case WatchMessage.Events events -> takeEvents(events);
        case WatchMessage.Refused refused -> throw new AssertionError(refused);
      }
    }

    private void takeEvents(WatchMessage.Events message) {
      assertThat(created).isTrue();
      assertThat(compacted).isFalse();
      assertThat(message.runs()).isNotEmpty();
      if (inFragments) {
        assertThat(message.header().revision()).isEqualTo(headerRevision);
      }
      headerRevision = message.header().revision();
      Set<Long> revisions = new HashSet<>();
      long[] last = {0};
      int[] count = {0};
      int size = EventBytes.responseSize(message.header(), message.watchId());
      for (Bytes run : message.runs()) {
        size += run.length();
        EventFormat.forEach(
            run,
            (deletion, kv, previous) -> {
              Event event = world.events.get(at);
              assertThat(kv).as("event %s", event).isEqualTo(event.keyValue());
              assertThat(deletion).isEqualTo(event.deletion());
              if (!request.prevKv()) {
                assertThat(previous.isEmpty()).isTrue();
              } else if (!previous.isEmpty() || event.main() - 1 >= world.compactRevision()) {
                assertThat(previous).as("what was before %s", event).isEqualTo(event.previous());
              }
              revisions.add(event.main());
              last[0] = event.main();
              count[0]++;
              at++;
              skip();
            });
      }
      assertThat(last[0]).isEqualTo(headerRevision).isGreaterThan(promised);
      assertThat(revisions).hasSizeLessThanOrEqualTo(BatchBuilder.REVISIONS_MAX);
      boolean more = at < world.events.size() && world.events.get(at).main() == last[0];
      assertThat(more).as("a revision is split only into fragments").isEqualTo(message.fragment());
      inFragments = message.fragment();
      if (request.fragment() && count[0] > 1) {
        assertThat(size).isLessThan(FRAGMENT_BYTES);
      }
      if (!request.fragment()) {
        assertThat(message.fragment()).isFalse();
      }
    }

    /** No event up to {@code revision} may be missing or come later. */
    private void promise(long revision) {
      assertThat(at == world.events.size() || world.events.get(at).main() > revision)
          .as("everything up to %d has been sent", revision)
          .isTrue();
      promised = Math.max(promised, revision);
    }

    /** Advances to the next event for the watcher. */
    private void skip() {
      while (at < world.events.size() && !concerns(world.events.get(at))) {
        at++;
      }
    }

    private boolean concerns(Event event) {
      return event.main() >= start
          && range.contains(event.key())
          && !(event.deletion() ? request.noDelete() : request.noPut());
    }
  }

  private static final class Watching {
    private final WatchWorld world;
    private final WatchClient client;
    private final boolean slow;
    private final Map<Long, Expectation> expectations = new TreeMap<>();
    private long ids = 1;

    /** The watcher whose revision continues in the next message. */
    private long partlySent = WatchMessage.NO_ID;

    private long newestAnnounced;
    private int messages;

    private Watching(WatchWorld world, boolean slow) {
      this.world = world;
      this.client = world.client();
      this.slow = slow;
    }

    private void create(WatchRequest request) {
      long id = ids++;
      WatchRequest named = request.withWatchId(id);
      expectations.put(id, new Expectation(world, named));
      client.stream.create(named);
    }

    /**
     * Returns the next message, or null if there is none. Checks that the message is consistent
     * with the stream's earlier messages.
     */
    private @Nullable WatchMessage receive() {
      WatchMessage message = client.take();
      if (message == null) {
        return null;
      }
      if (partlySent != WatchMessage.NO_ID) {
        assertThat(message.watchId())
            .as("the rest of a revision comes first")
            .isEqualTo(partlySent);
        partlySent = WatchMessage.NO_ID;
      }
      if (message instanceof WatchMessage.Events events) {
        if (++messages % 7 == 0) {
          assertCanBeReadAgain(events);
        }
        newestAnnounced = Math.max(newestAnnounced, events.header().revision());
        partlySent = events.fragment() ? events.watchId() : WatchMessage.NO_ID;
      } else if (message instanceof WatchMessage.Progress
          && message.watchId() == WatchMessage.NO_ID) {
        assertThat(message.header().revision()).isGreaterThanOrEqualTo(newestAnnounced);
      }
      return message;
    }

    /** The events of a message can be read once more, unless they were compacted. */
    private void assertCanBeReadAgain(WatchMessage.Events latest) {
      if (firstRevision(latest) <= world.compactRevision()) {
        return;
      }
      CompletableFuture<List<Bytes>> again = client.stream.readAgain().toCompletableFuture();
      world.time.run();
      assertThat(joined(again.join())).isEqualTo(joined(latest.runs()));
    }

    private static long firstRevision(WatchMessage.Events message) {
      List<Long> revisions = new ArrayList<>();
      EventFormat.forEach(
          message.runs().getFirst(),
          (deletion, kv, previous) -> revisions.add(KeyValueFormat.decode(kv).modRevision()));
      return revisions.getFirst();
    }

    private static byte[] joined(List<Bytes> runs) {
      ByteArrayOutputStream all = new ByteArrayOutputStream();
      runs.forEach(run -> all.writeBytes(run.toByteArray()));
      return all.toByteArray();
    }

    /** Takes a message; false if there was none. */
    private boolean take() {
      WatchMessage message = receive();
      if (message == null) {
        return false;
      }
      if (message instanceof WatchMessage.Progress progress
          && progress.watchId() == WatchMessage.NO_ID) {
        for (Expectation one : expectations.values()) {
          if (one.created) {
            one.skip();
            one.promise(progress.header().revision());
          }
        }
        return true;
      }
      @Nullable Expectation one = expectations.get(message.watchId());
      if (one == null) {
        assertThat(message).isInstanceOf(WatchMessage.Canceled.class);
      } else {
        one.skip();
        one.take(message);
      }
      return true;
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void everyWatcherReceivesExactlyItsEvents(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    WatchWorld world = new WatchWorld(FRAGMENT_BYTES);
    List<Watching> clients = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      clients.add(new Watching(world, i % 2 == 1));
    }

    for (int step = 0; step < 1500; step++) {
      Watching watching = clients.get(random.nextInt(clients.size()));
      switch (random.nextInt(24)) {
        case 0, 1 -> watching.create(request(random, world));
        case 2 -> cancel(random, watching);
        case 3 -> watching.client.stream.requestProgress();
        case 4 -> world.previousInMemory = random.nextInt(3) > 0;
        case 5 -> world.time.passMillis(random.nextInt(400_000));
        case 6 -> {
          if (random.nextInt(20) == 0) {
            world.forget();
          }
        }
        case 7 -> {
          if (random.nextInt(20) == 0 && world.present() > world.compactRevision()) {
            long reach = Math.min(world.present() - Math.max(0, world.compactRevision()), 40);
            world.compact(world.present() - random.nextLong(reach));
          }
        }
        case 8 -> world.time.run();
        case 9 -> {
          if (random.nextInt(10) == 0) {
            for (int i = 0; i < 300; i++) {
              change(random, world);
            }
            world.publishOnly();
          }
        }
        default -> {
          for (int i = random.nextInt(4); i >= 0; i--) {
            change(random, world);
          }
          world.publishOnly();
        }
      }
      for (Watching one : clients) {
        if (!one.slow || random.nextInt(60) == 0) {
          pump(random, one);
        }
      }
    }

    // In the end all events have been received, up to the last revision.
    passUntilRead(world);
    while (clients.stream().anyMatch(one -> one.client.isAwake())) {
      clients.forEach(one -> pump(random, one));
      passUntilRead(world);
    }
    for (Watching one : clients) {
      for (Expectation expectation : one.expectations.values()) {
        expectation.skip();
        assertThat(expectation.compacted || expectation.at == world.events.size())
            .as(
                "%s has received all: %d of %d",
                expectation.request, expectation.at, world.events.size())
            .isTrue();
      }
    }
    clients.forEach(one -> one.client.stream.close());
    world.time.run();
    assertThat(world.watch.stats()).isEqualTo(new WatchStats(0, 0, 0, 0, 0));
  }

  /**
   * Advances time until all reads are done. A client's read may wait while the results for slow
   * clients are evicted one by one.
   */
  private static void passUntilRead(WatchWorld world) {
    world.time.passMicros(CLIENTS * CatchUp.TAKEN_WITHIN_NANOS / 1000);
  }

  private static void pump(SplittableRandom random, Watching one) {
    int limit = random.nextInt(4) == 0 ? 1 : 1000;
    for (int i = 0; i < limit && one.client.isAwake(); i++) {
      one.take();
    }
  }

  private static void cancel(SplittableRandom random, Watching watching) {
    if (!watching.expectations.isEmpty()) {
      List<Long> ids = List.copyOf(watching.expectations.keySet());
      long id = ids.get(random.nextInt(ids.size()));
      // Events in flight are still sent, but none may follow the cancel response.
      watching.client.stream.cancel(id);
      while (watching.expectations.containsKey(id)) {
        WatchMessage message = watching.receive();
        if (message == null) {
          // The other fragments of a revision come first, and may have to be read.
          passUntilRead(watching.world);
          assertThat(watching.client.isAwake()).isTrue();
          continue;
        }
        if (message instanceof WatchMessage.Canceled
            && message.watchId() == id
            && message.header().revision() > 0) {
          watching.expectations.remove(id);
        } else if (message.watchId() != WatchMessage.NO_ID) {
          Expectation other = watching.expectations.get(message.watchId());
          if (other != null) {
            other.skip();
            other.take(message);
          }
        } else {
          for (Expectation other : watching.expectations.values()) {
            if (other.created && other.request.watchId() != id) {
              other.skip();
              other.promise(message.header().revision());
            }
          }
        }
      }
    }
  }

  private static WatchRequest request(SplittableRandom random, WatchWorld world) {
    String key = random.nextInt(4) == 0 ? rareKey(random) : KEYS[random.nextInt(KEYS.length)];
    String end = ENDS[random.nextInt(ENDS.length)];
    if (random.nextInt(4) == 0) {
      key = "\0";
      end = "\0";
    } else if (!end.isEmpty() && !end.equals("\0") && end.compareTo(key) <= 0) {
      end = "";
    }
    long start =
        switch (random.nextInt(4)) {
          case 0 -> world.present() + random.nextInt(20);
          case 1, 2 -> 1 + random.nextLong(world.present());
          default -> 0;
        };
    return new WatchRequest(
        Bytes.utf8(key),
        Bytes.utf8(end),
        start,
        random.nextInt(3) == 0,
        random.nextInt(5) == 0,
        random.nextInt(5) == 0,
        random.nextInt(3) == 0,
        0,
        random.nextInt(3) == 0);
  }

  private static String rareKey(SplittableRandom random) {
    return RARE_KEYS[random.nextInt(RARE_KEYS.length)];
  }

  /**
   * Writes one revision that changes each key at most once, as the store requires of transactions.
   */
  private static void change(SplittableRandom random, WatchWorld world) {
    world.revision();
    int changes = random.nextInt(5) == 0 ? 1 + random.nextInt(12) : 1;
    Set<String> changed = new HashSet<>();
    for (int i = 0; i < changes; i++) {
      String key = random.nextInt(200) == 0 ? rareKey(random) : KEYS[random.nextInt(KEYS.length)];
      if (!changed.add(key)) {
        continue;
      }
      if (random.nextInt(3) == 0 && world.has(key)) {
        world.delete(key);
      } else {
        world.put(key, "v".repeat(random.nextInt(150)));
      }
    }
  }
}
