// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.everything;
import static io.cairn.kernel.watch.WatchClient.text;
import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Progress notifications, requested and automatic. */
final class WatchProgressTest {
  private final WatchWorld world = new WatchWorld(Integer.MAX_VALUE);
  private final WatchClient client = world.client();

  @Test
  void requestedProgressNamesTheRevisionUpToWhichAllEventsWereSent() {
    client.stream.create(watching("a", "", 0));
    client.stream.create(watching("b", "", 0));
    client.takeAll();
    world.putNow("a", "1");
    world.putNow("c", "1");
    client.stream.requestProgress();
    world.putNow("b", "1");

    assertThat(client.takeAll())
        .containsExactly("2 #0 events a=1@2", "4 #1 events b=1@4", "4 #-1 progress");
  }

  @Test
  void requestedProgressIsNotOlderThanTheCreation() {
    world
        .revision()
        .put("a", "1")
        .publishAround(() -> {
          client.stream.create(watching("b", "", 0));
          client.stream.requestProgress();
          assertThat(text(Objects.requireNonNull(client.take()))).isEqualTo("2 #0 created");
          assertThat(client.take()).isNull();
        });

    assertThat(client.takeAll()).containsExactly("2 #-1 progress");
  }

  @Test
  void automaticProgressIsNotAheadOfTheRequestedOneThatFollows() {
    client.stream.create(watching("b", "", 0));
    client.stream.create(watching("a", "", 0).withFilters(true, false).withProgressNotify(true));
    client.takeAll();
    world.putNow("a", "1");
    world.putNow("b", "1");
    client.stream.requestProgress();
    assertThat(text(Objects.requireNonNull(client.take()))).isEqualTo("3 #0 events b=1@3");
    world.putNow("c", "1");
    world.time.passMillis(660_000);

    assertThat(client.takeAll()).containsExactly("3 #1 progress", "3 #-1 progress");
  }

  @Test
  void progressRequestIsIgnoredUnlessAllWatchersAreSynced() {
    client.stream.requestProgress();
    assertThat(client.takeAll()).isEmpty();

    world.putNow("a", "1");
    client.stream.create(everything(2));
    client.stream.requestProgress();
    assertThat(client.takeAll()).containsExactly("2 #0 created", "2 #0 events a=1@2");
    client.stream.requestProgress();
    assertThat(client.takeAll()).containsExactly("2 #-1 progress");

    client.stream.create(watching("b", "", 9));
    client.stream.requestProgress();
    assertThat(client.takeAll()).containsExactly("2 #1 created");
  }

  @Test
  void compactedWatcherBlocksProgressUntilCancelled() {
    world.putNow("a", "1");
    world.putNow("a", "2");
    world.compact(3);
    client.stream.create(everything(2));
    client.stream.requestProgress();
    assertThat(client.takeAll()).containsExactly("3 #0 created", "0 #0 canceled at 3");

    client.stream.cancel(0);
    client.stream.create(everything(0));
    client.stream.requestProgress();

    assertThat(client.takeAll()).containsExactly("3 #0 canceled", "3 #1 created", "3 #-1 progress");
  }

  @Test
  void progressIsNotifiedToIdleWatchersThatRequestedIt() {
    client.stream.create(watching("a", "", 0).withProgressNotify(true));
    client.stream.create(watching("b", "", 0).withProgressNotify(true));
    client.stream.create(watching("c", "", 0));
    client.stream.create(watching("d", "", 99).withProgressNotify(true));
    client.takeAll();
    world.putNow("a", "1");
    client.takeAll();
    world.time.passMillis(599_999);
    assertThat(client.takeAll()).isEmpty();

    world.time.passMillis(60_001);
    assertThat(client.takeAll()).containsExactly("2 #1 progress");

    world.time.passMillis(660_000);
    assertThat(client.takeAll()).contains("2 #0 progress", "2 #1 progress").hasSizeBetween(2, 4);
  }
}
