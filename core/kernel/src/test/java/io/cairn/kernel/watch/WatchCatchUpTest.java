// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.everything;
import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Tests lagging watchers, whose events are read from the engine within limits. */
final class WatchCatchUpTest {
  private static final long TAKEN_WITHIN_MICROS = CatchUp.TAKEN_WITHIN_NANOS / 1000;

  private final WatchWorld world = new WatchWorld(Integer.MAX_VALUE);
  private final WatchClient client = world.client();

  @Test
  void historyThatHasLeftMemoryIsReadFromTheEngine() {
    world.putNow("a", "1");
    world.putNow("b", "1");
    world.deleteNow("a");
    world.forget();
    client.stream.create(watching("a", "c", 2));
    client.stream.create(everything(4).withPrevKv(true));
    world.time.run();

    assertThat(client.takeAll()).containsExactly("6 #0 created", "6 #1 created");
    world.time.run();
    assertThat(client.takeAll()).containsExactly("4 #0 events a=1@2 b=1@3 -a@4");
    world.time.run();
    assertThat(client.takeAll()).containsExactly("4 #1 events -a@4(1)");
    world.time.run();
    assertThat(client.takeAll())
        .containsExactly(
            "5 #1 events ~filler=1200000 bytes@5",
            "6 #1 events ~filler=1200000 bytes@6(1200000 bytes)");
  }

  /** A deletion of many keys may have a million events. */
  @Test
  void fragmentsOfALargeRevisionAreReadOnceEach() {
    WatchWorld small = new WatchWorld(400);
    WatchClient pieces = small.client();
    small.revision();
    for (int i = 0; i < 300; i++) {
      small.put("key" + i, "x".repeat(100));
    }
    small.publish();
    small.forget();
    pieces.stream.create(watching("key", "kez", 2).withFragment(true));

    int fragments = 0;
    for (int dry = 0; dry < 2; dry++) {
      small.time.run();
      for (WatchMessage taken = pieces.take(); taken != null; taken = pieces.take()) {
        if (taken instanceof WatchMessage.Events events && events.fragment()) {
          fragments++;
          dry = 0;
          CompletableFuture<List<Bytes>> again = pieces.stream.readAgain().toCompletableFuture();
          small.time.run();
          assertThat(again.join()).isNotEmpty();
        }
      }
    }

    assertThat(fragments).isBetween(75, 150);
    assertThat(small.recordsRead).isLessThan(2_000);
  }

  @Test
  void watcherOfARareKeyReadsOnlyTheRevisionsThatChangedIt() {
    for (int i = 0; i < 2_000; i++) {
      world.putNow(i % 500 == 0 ? "rare" : "frequent", "" + i);
    }
    world.forget();
    client.stream.create(watching("rare", "", 2));
    client.takeAll();

    world.time.run();

    assertThat(client.takeAll())
        .containsExactly("1502 #0 events rare=0@2 rare=500@502 rare=1000@1002 rare=1500@1502");
    assertThat(world.recordsRead).isLessThan(20);
  }

  @Test
  void nextEventsAreReadWhileThePreviousOnesAreSent() {
    WatchWorld roomy = new WatchWorld(new WatchOptions(600_000, Integer.MAX_VALUE, 8 << 20));
    for (int i = 0; i < 3; i++) {
      roomy.putNow("a", "x".repeat(600_000));
    }
    roomy.forget();
    List<WatchClient> clients = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      WatchClient stalled = roomy.client();
      stalled.stream.create(watching("a", "", 2));
      stalled.takeAll();
      roomy.time.run();
      assertThat(stalled.take()).isInstanceOf(WatchMessage.Events.class);
      roomy.time.run();
      clients.add(stalled);
    }

    assertThat(clients.getFirst().takeAll()).containsExactly("3 #0 events a=600000 bytes@3");
    assertThat(clients.getLast().takeAll()).as("beyond the memory for reading ahead").isEmpty();
  }

  @Test
  void slowClientLosesNothing() {
    client.stream.create(watching("a", "", 0));
    client.takeAll();
    for (int i = 0; i < 5; i++) {
      world.putNow("b", "1");
    }
    for (int i = 0; i < 3 * Watcher.NOTED_MAX; i++) {
      world.putNow("a", "1");
      world.putNow("b", "1");
    }

    List<String> lines = client.takeAll();

    assertThat(String.join("", lines).split("a=1@", -1)).hasSize(1 + 3 * Watcher.NOTED_MAX);
    world.putNow("a", "2");
    assertThat(client.takeAll()).containsExactly("775 #0 events a=2@775");
  }

  @Test
  void compactionOvertakesASlowClient() {
    client.stream.create(watching("a", "", 0));
    client.stream.create(watching("b", "", 0));
    client.takeAll();
    for (int i = 0; i < 2 * Watcher.NOTED_MAX; i++) {
      world.putNow("a", "1");
    }
    world.forget();
    world.compact(world.present());
    world.time.run();
    client.takeAll();
    world.time.run();

    assertThat(client.takeAll()).containsExactly("0 #0 canceled at " + world.compactRevision());
    world.putNow("a", "2");
    long last = world.putNow("b", "2");
    assertThat(client.takeAll()).containsExactly(last + " #1 events b=2@" + last);
  }

  /**
   * A client that has received part of a message gets the rest, as long as the events still exist.
   */
  @Test
  void messageIsReadAgainAfterCompactionUnlessItsEventsAreGone() {
    world.putNow("b", "1");
    world.putNow("a", "1");
    world.putNow("a", "2");
    client.stream.create(watching("a", "", 2));
    assertThat(client.takeAll()).contains("4 #0 events a=1@3 a=2@4");
    world.forget();

    world.compact(3);
    CompletableFuture<List<Bytes>> whole = client.stream.readAgain().toCompletableFuture();
    world.time.run();
    world.compact(4);
    CompletableFuture<List<Bytes>> rest = client.stream.readAgain().toCompletableFuture();
    world.time.run();

    assertThat(whole).isCompleted();
    assertThat(((StoreException) rest.exceptionNow()).reason()).isEqualTo(new Reason.Compacted(4));
  }

  @Test
  void cancelledWatchersAreNotReadFor() {
    world.putNow("a", "1");
    world.forget();

    for (int i = 0; i < 100; i++) {
      client.stream.create(watching("a", "", 2));
      client.takeAll();
      client.stream.cancel(i);
      client.takeAll();
    }
    world.time.run();

    assertThat(world.engineReads).isZero();
    client.stream.create(watching("a", "", 2));
    client.takeAll();
    world.time.run();
    assertThat(client.takeAll()).containsExactly("2 #100 events a=1@2");
  }

  @Test
  void backlogOfStalledClientsIsCounted() {
    client.stream.create(watching("a", "", 0));
    client.takeAll();
    for (String key : List.of("a", "b", "a")) {
      world.putNow(key, "1");
    }
    WatchStats noted = world.watch.stats();

    for (int i = 0; i < Watcher.NOTED_MAX; i++) {
      world.putNow("a", "2");
    }
    WatchStats forgotten = world.watch.stats();
    client.takeAll();

    assertThat(noted).isEqualTo(new WatchStats(1, 1, 0, 0, 2));
    assertThat(forgotten).isEqualTo(new WatchStats(1, 1, 0, 1, 0));
    assertThat(world.watch.stats()).isEqualTo(new WatchStats(1, 1, 0, 0, 0));
  }

  @Test
  void eventsReadForStalledStreamsAreBounded() {
    String large = "x".repeat(300_000);
    for (int i = 0; i < 10; i++) {
      world.putNow("a", large);
    }
    world.forget();
    WatchClient[] clients = new WatchClient[8];
    for (int i = 0; i < clients.length; i++) {
      clients[i] = world.client();
      clients[i].stream.create(everything(2));
      assertThat(clients[i].takeAll()).hasSize(1);
    }

    // Every stream has requested a read and none takes the result.
    world.time.passMicros(TAKEN_WITHIN_MICROS * clients.length);

    assertThat(world.watch.stats().heldBytes()).isBetween(1L, (long) (1 << 20));
    for (WatchClient stalled : clients) {
      StringBuilder got = new StringBuilder();
      while (stalled.isAwake()) {
        stalled.takeAll().forEach(got::append);
        world.time.passMicros(TAKEN_WITHIN_MICROS * clients.length);
      }
      assertThat(got.toString().split("@", -1)).hasSize(13);
    }
    assertThat(world.watch.stats().heldBytes()).isZero();
  }

  @Test
  void batchAboveTheLimitStaysOnlyWhileNoOtherReadWaits() {
    int size = 1_200_000;
    world.putNow("a", "x".repeat(size));
    world.forget();
    client.stream.create(everything(2));
    assertThat(client.takeAll()).hasSize(1);
    world.time.passMicros(2 * TAKEN_WITHIN_MICROS);
    assertThat(world.watch.stats().heldBytes()).isGreaterThan(size);

    WatchClient another = world.client();
    another.stream.create(everything(2));
    assertThat(another.takeAll()).hasSize(1);
    world.time.run();

    assertThat(world.watch.stats().heldBytes()).isLessThan(2L * size);
    world.time.passMicros(TAKEN_WITHIN_MICROS);
    assertThat(another.takeAll()).anyMatch(line -> line.contains("@2"));
  }

  @Test
  void streamsThatTakeInTurnAreReadForOnce() {
    world.putNow("a", "x".repeat(100_000));
    world.forget();
    List<WatchClient> clients = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      WatchClient reader = world.client();
      reader.stream.create(watching("a", "b" + i, 2)); // Equal ranges would share one read.
      assertThat(reader.takeAll()).hasSize(1);
      clients.add(reader);
    }

    int before = world.engineReads;
    List<String> lines = new ArrayList<>();
    while (lines.size() < clients.size()) {
      // The lane reads as much as fits in memory, a quarter of the total. Then every stream takes
      // its messages.
      world.time.run();
      clients.forEach(reader -> lines.addAll(reader.takeAll()));
    }

    assertThat(world.engineReads - before).isEqualTo(clients.size());
  }

  @Test
  void streamContinuesFetchingAfterEviction() {
    world.putNow("a", "x".repeat(700_000));
    world.putNow("a", "x".repeat(700_000));
    world.putNow("b", "1");
    world.forget();
    world.previousInMemory = false;
    client.stream.create(everything(2));
    client.stream.create(watching("b", "", 2));
    client.takeAll();
    WatchClient another = world.client();
    another.stream.create(everything(2));
    another.takeAll();

    // The lane reads for both streams, which exceeds the memory limit. Then both streams take their
    // results.
    world.time.passMicros(TAKEN_WITHIN_MICROS);
    List<String> lines = new ArrayList<>();
    while (client.isAwake() || another.isAwake()) {
      lines.addAll(client.takeAll());
      another.takeAll();
      world.time.passMicros(TAKEN_WITHIN_MICROS);
    }

    assertThat(lines).anyMatch(line -> line.equals("4 #1 events b=1@4"));
    assertThat(lines).anyMatch(line -> line.contains("~filler=1200000 bytes@6"));
  }

  /**
   * The member keeps running, because the cluster may need it for a quorum. Another member can
   * serve the record.
   */
  @Test
  void damagedRecordEndsOnlyTheStreamThatNeedsIt() {
    world.putNow("a", "1");
    world.putNow("b", "1");
    world.forget();
    world.damage(2);
    WatchClient other = world.client();
    client.stream.create(watching("a", "", 2));
    other.stream.create(watching("b", "", 3));
    client.takeAll();
    other.takeAll();

    world.time.run();

    assertThatThrownBy(client::takeAll)
        .isInstanceOfSatisfying(
            StoreException.class,
            ended -> assertThat(ended.reason()).isInstanceOf(Reason.Internal.class));
    assertThat(other.takeAll()).containsExactly("3 #0 events b=1@3");
    assertThat(world.damages).hasSize(1);
  }
}
