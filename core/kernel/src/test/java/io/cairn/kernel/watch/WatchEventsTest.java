// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.everything;
import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * Tests the content of events and how they are divided among messages; each expected line is one
 * message.
 */
final class WatchEventsTest {
  private final WatchWorld world = new WatchWorld(Integer.MAX_VALUE);
  private final WatchClient client = world.client();

  @Test
  void filtersAndPreviousKeyValues() {
    client.stream.create(everything(0).withFilters(true, false));
    client.stream.create(watching("a", "b", 0).withFilters(false, true));
    client.stream.create(watching("a", "", 0).withPrevKv(true));
    client.stream.create(everything(0).withFilters(true, true));
    world.putNow("a", "1");
    world.putNow("a", "2");
    world.deleteNow("a");
    world.putNow("a", "3");

    assertThat(client.takeAll())
        .containsExactlyInAnyOrder(
            "1 #0 created",
            "1 #1 created",
            "1 #2 created",
            "1 #3 created",
            "4 #0 events -a@4",
            "5 #1 events a=1@2 a=2@3 a=3@5",
            "5 #2 events a=1@2 a=2@3(1) -a@4(2) a=3@5");
  }

  @Test
  void deletionAndPutOfOneRevisionAreTwoEvents() {
    world.putNow("a", "1");
    client.stream.create(watching("a", "", 0).withPrevKv(true));
    world.revision().delete("a").put("a", "2").publish();
    world.revision().put("a", "3").delete("a").publish();

    assertThat(client.takeAll())
        .containsExactly("2 #0 created", "4 #0 events -a@3(1) a=2@3 a=3@4(2) -a@4(2)");
  }

  @Test
  void previousKeyValueIsLeftOutOnceCompacted() {
    world.putNow("a", "1");
    world.putNow("a", "2");
    world.putNow("a", "3");
    world.compact(3);
    client.stream.create(watching("a", "", 3).withPrevKv(true));

    assertThat(client.takeAll()).containsExactly("4 #0 created", "4 #0 events a=2@3 a=3@4(2)");
  }

  @Test
  void previousKeyValueThatHasLeftMemoryIsFetched() {
    world.previousInMemory = false;
    world.putNow("a", "1");
    client.stream.create(watching("a", "", 0).withPrevKv(true));
    world.putNow("a", "2");
    assertThat(client.takeAll()).containsExactly("2 #0 created");

    world.time.run();

    assertThat(client.takeAll()).containsExactly("3 #0 events a=2@3(1)");
  }

  @Test
  void clientThatLagsGetsEverythingInOneResponse() {
    client.stream.create(everything(0));
    client.stream.create(watching("a", "", 0));
    client.takeAll();
    for (int i = 0; i < 100; i++) {
      world.putNow("a", "1");
    }

    assertThat(client.takeAll())
        .hasSize(2)
        .allMatch(line -> line.startsWith("101 #") && line.endsWith(" a=1@101"));
  }

  @Test
  void responseHoldsAtMostAThousandRevisionsAndAMebibyte() {
    client.stream.create(everything(0));
    client.stream.create(watching("a", "b", 0));
    client.takeAll();
    for (int i = 0; i < 1500; i++) {
      world.putNow("a", "1");
    }
    List<String> lines = client.takeAll();
    assertThat(lines).extracting(line -> line.substring(0, 7)).contains("1001 #0", "1501 #0");
    world.time.run();
    assertThat(client.takeAll()).extracting(line -> line.substring(0, 7)).contains("1001 #1");

    WatchClient another = world.client();
    another.stream.create(everything(0));
    another.takeAll();
    String large = "x".repeat(400_000);
    for (int i = 0; i < 5; i++) {
      world.revision().put("a", large);
    }
    world.publish();
    assertThat(another.takeAll())
        .extracting(line -> line.substring(0, 7))
        .containsExactly("1503 #0", "1505 #0", "1506 #0");
  }

  @Test
  void revisionIsNeverSplitHoweverLarge() {
    client.stream.create(everything(0));
    client.stream.create(watching("a", "z", 0));
    client.takeAll();
    String large = "x".repeat(700_000);
    world.revision().put("a", large).put("b", large).put("c", large).publish();

    assertThat(client.takeAll())
        .containsExactlyInAnyOrder(
            "2 #0 events a=700000 bytes@2 b=700000 bytes@2 c=700000 bytes@2",
            "2 #1 events a=700000 bytes@2 b=700000 bytes@2 c=700000 bytes@2");
  }

  /** A member must not need memory for all previous values of a deletion at once. */
  @Test
  void revisionLargerThanMembersCanHoldIsSplitForEveryWatcher() {
    client.stream.create(watching("a", "z", 0).withPrevKv(true));
    String large = "x".repeat(1 << 20);
    for (char key = 'a'; key < 'u'; key++) {
      world.putNow(String.valueOf(key), large);
      client.takeAll();
    }
    world.revision();
    for (char key = 'a'; key < 'u'; key++) {
      world.delete(String.valueOf(key));
    }
    world.publish();

    List<String> lines = client.takeAll();

    assertThat(lines).hasSize(2);
    assertThat(lines.getFirst()).startsWith("22 #0 fragment -a@22(1048576 bytes) -b@22");
    assertThat(lines.getLast()).startsWith("22 #0 events -").endsWith(" -t@22(1048576 bytes)");
  }

  @Test
  void largeRevisionIsCutWhereEtcdCuts() {
    WatchWorld small = new WatchWorld(400);
    WatchClient whole = small.client();
    WatchClient pieces = small.client();
    whole.stream.create(watching("a", "z", 0));
    pieces.stream.create(watching("a", "z", 0).withFragment(true));
    pieces.stream.create(everything(0).withFragment(true));
    String value = "x".repeat(100);
    small.revision().put("a", value).put("b", value).put("c", value);
    small.put("d", value).put("e", "x".repeat(500)).put("f", value).publish();

    assertThat(whole.takeAll()).hasSize(2);
    assertThat(pieces.takeAll())
        .containsExactlyInAnyOrder(
            "1 #0 created",
            "1 #1 created",
            "2 #0 fragment a=100 bytes@2 b=100 bytes@2 c=100 bytes@2",
            "2 #0 fragment d=100 bytes@2",
            "2 #0 fragment e=500 bytes@2",
            "2 #0 events f=100 bytes@2",
            "2 #1 fragment a=100 bytes@2 b=100 bytes@2 c=100 bytes@2",
            "2 #1 fragment d=100 bytes@2",
            "2 #1 fragment e=500 bytes@2",
            "2 #1 events f=100 bytes@2");
  }

  @Test
  void nothingComesBetweenFragmentsOfARevision() {
    WatchWorld small = new WatchWorld(300);
    WatchClient several = small.client();
    several.stream.create(everything(0).withFragment(true));
    several.stream.create(everything(0).withFragment(true));
    several.takeAll();
    String value = "v".repeat(200);
    small.revision().put("a", value).put("b", value).publish();
    small.putNow("c", "1");

    List<String> heard = new ArrayList<>();
    heard.add(WatchClient.text(Objects.requireNonNull(several.take())));
    several.stream.cancel(0);
    several.stream.requestProgress();
    heard.addAll(several.takeAll());

    assertThat(heard)
        .containsExactly(
            "2 #0 fragment a=200 bytes@2",
            "2 #0 events b=200 bytes@2",
            "3 #0 canceled",
            "2 #1 fragment a=200 bytes@2",
            "2 #1 events b=200 bytes@2",
            "3 #1 events c=1@3",
            "3 #-1 progress");
  }

  @Test
  void largeEventsWithPreviousValuesAreSharedByWatchers() {
    world.putNow("a", "1");
    client.stream.create(everything(0).withPrevKv(true));
    client.stream.create(watching("a", "", 0).withPrevKv(true));
    client.takeAll();

    world.putNow("a", "v".repeat(SharedEvents.KEY_VALUE_BYTES_MIN));

    assertThat(List.of(latestRun(), latestRun()))
        .extracting(Bytes::array)
        .allSatisfy(array -> assertThat(array).hasSizeGreaterThan(4096))
        .satisfies(arrays -> assertThat(arrays.getFirst()).isSameAs(arrays.getLast()));
  }

  private Bytes latestRun() {
    return client.take() instanceof WatchMessage.Events events
        ? events.runs().getFirst()
        : Bytes.EMPTY;
  }
}
