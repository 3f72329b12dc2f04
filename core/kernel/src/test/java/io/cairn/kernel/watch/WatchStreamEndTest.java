// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.everything;
import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.request.Availability;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import org.junit.jupiter.api.Test;

/** Tests what closes a watch stream, and what state remains afterwards. */
final class WatchStreamEndTest {
  private final WatchWorld world = new WatchWorld(Integer.MAX_VALUE);
  private final WatchClient client = world.client();

  @Test
  void streamThatRequiresLeaderEndsOnceTheMemberLacksOne() {
    WatchClient strict =
        new WatchClient(world, new Caller(null, null, true, false, Caller.Call.ENDLESS));
    strict.stream.create(everything(0));
    client.stream.create(everything(0));
    strict.takeAll();
    world.memberStatus.leadership(new Leadership(3, 0, false));
    world.time.passMillis(2_000);
    assertThat(strict.isAwake()).isFalse();

    world.memberStatus.availability(new Availability(Availability.State.SERVING, true, false));
    world.time.passMillis(1);

    assertThatThrownBy(strict::take)
        .isInstanceOfSatisfying(
            StoreException.class, end -> assertThat(end.reason()).isEqualTo(new Reason.NoLeader()));
    assertThat(client.takeAll()).containsExactly("1 #0 created");
    assertThat(world.watch.stats()).isEqualTo(new WatchStats(1, 1, 0, 0, 0));
    assertThatThrownBy(
            () -> new WatchClient(world, new Caller(null, null, true, false, Caller.Call.ENDLESS)))
        .isInstanceOf(StoreException.class);
  }

  @Test
  void closedServiceEndsStreams() {
    client.stream.create(everything(0));
    client.takeAll();

    world.watch.close();

    assertThatThrownBy(client::take)
        .isInstanceOfSatisfying(
            StoreException.class, end -> assertThat(end.reason()).isEqualTo(new Reason.Stopped()));
    world.time.run();
    assertThat(world.watch.stats()).isEqualTo(new WatchStats(0, 0, 0, 0, 0));
    assertThat(world.time.timers()).isZero();
  }

  @Test
  void closedStreamLeavesNothingBehind() {
    world.putNow("a", "1");
    world.forget();
    client.stream.create(everything(2).withProgressNotify(true));
    client.stream.create(watching("a", "", 2));
    client.takeAll();

    client.stream.close();
    world.time.run();

    assertThat(world.watch.stats()).isEqualTo(new WatchStats(0, 0, 0, 0, 0));
    world.putNow("a", "2");
    assertThat(client.stream.next()).isNull();
    assertThat(world.time.timers()).isZero();
  }

  @Test
  void clientThatReadsNoResponsesIsCutOff() {
    for (int i = 0; i <= RequestOrder.WAITING_MAX; i++) {
      client.stream.create(everything(-1).withWatchId(5));
    }

    assertThatThrownBy(client::take)
        .isInstanceOfSatisfying(
            StoreException.class,
            end -> assertThat(end.reason()).isEqualTo(new Reason.ResponsesExhausted()));
  }
}
