// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.everything;
import static io.cairn.kernel.watch.WatchClient.watching;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.WatchRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lagging watchers that need the same events share their catch-up reads. */
final class SharedCatchUpTest {
  private static final int FRAGMENT_BYTES = 100_000;
  private static final int REVISIONS = 6000;
  private static final int WATCHERS = 20;

  private final WatchWorld world = new WatchWorld(FRAGMENT_BYTES);

  @Test
  void watchersFromOneRevisionCostOneRead() {
    writeHistory();

    List<List<String>> received =
        catchUp(IntStream.range(0, WATCHERS).mapToObj(_ -> watching("a", "b", 2)).toList());

    assertThat(received).allSatisfy(lines -> assertThat(events(lines)).isEqualTo(historyFrom(2)));
    assertThat(world.recordsRead).isLessThan(REVISIONS * 11 / 10);
  }

  @Test
  void watchersFromDifferentRevisionsFallIntoStep() {
    writeHistory();

    List<List<String>> received =
        catchUp(
            IntStream.range(0, WATCHERS).mapToObj(i -> watching("a", "b", 2 + 45 * i)).toList());

    for (int i = 0; i < WATCHERS; i++) {
      assertThat(events(received.get(i))).isEqualTo(historyFrom(2 + 45 * i));
    }
    assertThat(world.recordsRead).as("each reads its first batch alone").isLessThan(3 * REVISIONS);
  }

  @Test
  void largeValuesThatAreCachedAreNotReadFromTheEngine() {
    int changes = 2000;
    String value = "v".repeat(5000);
    IntStream.range(0, changes).forEach(i -> world.putNow("a" + i, value));
    world.events.stream()
        .filter(event -> event.main() % 100 != 0)
        .forEach(event -> world.cached.put(event.main(), event.keyValue()));
    world.forget();

    List<List<String>> received = catchUp(List.of(watching("a", "b", 2)));

    assertThat(events(received.getFirst()).replaceAll("=[^@]*", ""))
        .isEqualTo(
            IntStream.range(0, changes)
                .mapToObj(i -> "a" + i + "@" + (2 + i))
                .collect(joining(" ")));
    assertThat(world.recordsRead).isLessThan(changes / 5);
  }

  @Test
  void rangeOfManyKeysIsSearchedOnceForManyResponses() {
    world.revision();
    for (int i = 0; i < 80_000; i++) {
      world.put(i % 4 + "/" + i, "");
    }
    world.publish();
    int changes = 3600;
    String value = "v".repeat(5000);
    for (int i = 0; i < changes; i++) {
      world.revision();
      world.put(i % 4 + "/" + i, value);
      world.publish();
    }
    world.forget();

    List<List<String>> received =
        catchUp(IntStream.range(0, 4).mapToObj(i -> watching(i + "/", i + "0", 3)).toList());

    for (int watcher = 0; watcher < 4; watcher++) {
      assertThat(events(received.get(watcher)).replaceAll("=[^@]*", ""))
          .isEqualTo(
              IntStream.iterate(watcher, i -> i < changes, i -> i + 4)
                  .mapToObj(i -> i % 4 + "/" + i + "@" + (3 + i))
                  .collect(joining(" ")));
    }
    assertThat(world.recordsRead).isLessThan(changes * 5 / 4);
  }

  /** With 300 changes in a revision, one response needs several searches in the index. */
  @ParameterizedTest
  @ValueSource(ints = {1, 300})
  void watchersOfDifferentRangesDoNotReadEachOthersRecords(int changesPerRevision) {
    int changes = 24_000;
    String value = "v".repeat(500);
    for (int i = 0; i < changes; i++) {
      if (i % changesPerRevision == 0) {
        world.revision();
      }
      world.put(i % WATCHERS + "/" + i % 6000, value);
      if ((i + 1) % changesPerRevision == 0) {
        world.publish();
      }
    }
    world.forget();

    List<List<String>> received =
        catchUp(IntStream.range(0, WATCHERS).mapToObj(i -> watching(i + "/", i + "0", 2)).toList());

    for (int watcher = 0; watcher < WATCHERS; watcher++) {
      String expected =
          IntStream.iterate(watcher, i -> i < changes, i -> i + WATCHERS)
              .mapToObj(i -> i % WATCHERS + "/" + i % 6000 + "@" + (2 + i / changesPerRevision))
              .collect(joining(" "));
      assertThat(events(received.get(watcher)).replaceAll("=[^@]*", "")).isEqualTo(expected);
    }
    assertThat(world.recordsRead).isLessThan(changes * 3 / 2);
  }

  @Test
  void otherRangesFiltersAndPreviousValuesGetTheirOwnEvents() {
    world.putNow("a", "1");
    world.putNow("b", "1");
    world.deleteNow("a");
    world.forget();
    WatchRequest both = watching("a", "c", 2);

    List<List<String>> received =
        catchUp(
            List.of(
                both,
                watching("a", "b", 2),
                both.withFilters(true, false),
                both.withFilters(false, true),
                both.withPrevKv(true)));

    assertThat(received.stream().map(SharedCatchUpTest::events))
        .containsExactly(
            "a=1@2 b=1@3 -a@4", "a=1@2 -a@4", "-a@4", "a=1@2 b=1@3", "a=1@2 b=1@3 -a@4(1)");
  }

  @Test
  void watcherWithFragmentsGetsNoLargerResponseOfAnother() {
    world.putNow("a", "x".repeat(FRAGMENT_BYTES * 2 / 3));
    world.putNow("a", "x".repeat(FRAGMENT_BYTES * 2 / 3));
    world.forget();

    List<List<String>> received =
        catchUp(List.of(watching("a", "", 2), watching("a", "", 2).withFragment(true)));

    assertThat(received.get(0)).hasSize(1);
    assertThat(received.get(1)).hasSize(2);
  }

  @Test
  void compactedEventsAreNotSentFromAnEarlierRead() {
    writeHistory();
    catchUp(List.of(everything(REVISIONS - 10)));
    WatchClient late = world.client();
    late.stream.create(everything(REVISIONS - 10));

    world.compact(REVISIONS);
    assertThat(late.takeAll()).singleElement().asString().endsWith("created");
    world.time.run();

    assertThat(late.takeAll()).containsExactly("0 #0 canceled at " + REVISIONS);
  }

  private void writeHistory() {
    for (int revision = 2; revision <= REVISIONS; revision++) {
      world.putNow("a", "" + revision);
    }
    world.forget();
  }

  private static String historyFrom(int first) {
    return IntStream.rangeClosed(first, REVISIONS)
        .mapToObj(revision -> "a=" + revision + "@" + revision)
        .collect(joining(" "));
  }

  private static String events(List<String> lines) {
    return lines.stream().map(line -> line.replaceFirst("^.* events ", "")).collect(joining(" "));
  }

  /** Opens a separate stream for each request, and returns the event messages of each stream. */
  private List<List<String>> catchUp(List<WatchRequest> requests) {
    List<WatchClient> clients = new ArrayList<>();
    List<List<String>> received = new ArrayList<>();
    for (WatchRequest request : requests) {
      WatchClient client = world.client();
      client.stream.create(request);
      assertThat(client.takeAll()).hasSize(1);
      clients.add(client);
      received.add(new ArrayList<>());
    }
    for (world.time.run(); clients.stream().anyMatch(WatchClient::isAwake); world.time.run()) {
      for (int i = 0; i < clients.size(); i++) {
        received.get(i).addAll(clients.get(i).takeAll());
      }
    }
    return received;
  }
}
