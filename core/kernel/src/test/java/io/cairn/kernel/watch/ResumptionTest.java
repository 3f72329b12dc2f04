// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import static io.cairn.kernel.watch.WatchClient.watching;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.request.Availability;
import io.cairn.kernel.virtual.MobileCall;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import org.junit.jupiter.api.Test;

/** A member that cannot serve ends only the streams that go on unharmed elsewhere. */
final class ResumptionTest {
  private static final Caller MOBILE = new Caller(null, null, true, false, new MobileCall());
  private static final WatchRequest QUIET = watching("quiet", "", 0);
  private static final WatchRequest BUSY = watching("busy", "", 0);

  private final WatchWorld world = new WatchWorld(Integer.MAX_VALUE);

  @Test
  void quietWatcherKeepsItsStreamAfterACompaction() {
    WatchClient busy = watch(BUSY);
    WatchClient both = watch(BUSY, QUIET);
    world.compact(world.putNow("busy", "1"));

    fallSick(1);

    assertMoves(busy);
    assertThat(both.takeAll()).hasSize(1);
    world.putNow("quiet", "1");
    assertThat(both.takeAll()).hasSize(1);
  }

  @Test
  void watcherStaysIfTheOthersMayHaveCompactedItsRevision() {
    WatchClient old = watch(QUIET);
    long recent = world.putNow("busy", "1");
    WatchClient young = watch(QUIET);

    fallSick(recent);

    assertThat(old.takeAll()).isEmpty();
    assertMoves(young);
  }

  @Test
  void watcherThatExpectsProgressIsToldItsRevisionFirst() {
    WatchClient client = watch(QUIET.withProgressNotify(true));
    long revision = world.putNow("busy", "1");
    world.compact(revision);

    fallSick(1);

    assertThat(client.take())
        .isEqualTo(new WatchMessage.Progress(world.memberStatus.header(revision), 0));
    assertMoves(client);
  }

  @Test
  void watcherStaysIfItWouldGetAnEventThatItShouldNot() {
    WatchClient notified = watch(BUSY);
    long revision = world.putNow("busy", "1");
    notified.stream.requestProgress();
    notified.takeAll();
    WatchClient fromNow = watch(BUSY);
    WatchClient fromRevision = watch(watching("busy", "", revision + 1));

    fallSick(1);

    assertThat(notified.takeAll()).isEmpty();
    assertThat(fromNow.takeAll()).isEmpty();
    assertMoves(fromRevision);
  }

  @Test
  void revisionThatIsTooLargeToSearchCountsAsAnEvent() {
    world.revision();
    for (int i = 0; i <= Resumption.RECORDS_MAX; i++) {
      world.put("other" + i, "");
    }
    world.publish();
    WatchClient client = watch(QUIET);

    fallSick(1);

    assertThat(client.takeAll()).isEmpty();
  }

  @Test
  void streamThatComesBackAwaitsALeaderAsLongAsAnOpenOne() {
    world.memberStatus.leadership(new Leadership(3, 0, false));
    fallSick(1);

    assertThat(watch(BUSY).takeAll()).isEmpty();

    world.memberStatus.availability(new Availability(Availability.State.UNAVAILABLE, true, false));
    assertThatThrownBy(() -> watch(BUSY)).isInstanceOf(StoreException.class);
  }

  @Test
  void streamWithoutWatchersLearnsThatThereIsNoLeader() {
    WatchClient client = watch();
    fallSick(1);
    assertThat(client.takeAll()).isEmpty();

    world.memberStatus.availability(new Availability(Availability.State.UNAVAILABLE, true, false));
    world.time.run();

    assertThatThrownBy(client::takeAll)
        .isInstanceOfSatisfying(
            StoreException.class, end -> assertThat(end.reason()).isEqualTo(new Reason.NoLeader()));
  }

  private WatchClient watch(WatchRequest... requests) {
    WatchClient client = new WatchClient(world, MOBILE);
    for (WatchRequest request : requests) {
      client.stream.create(request);
    }
    assertThat(client.takeAll()).hasSameSizeAs(requests);
    return client;
  }

  private void fallSick(long recentRevision) {
    world.memberStatus.availability(new Availability(Availability.State.UNAVAILABLE, false, false));
    world.memberStatus.moveWatches(recentRevision);
    world.time.passMillis(1);
  }

  private static void assertMoves(WatchClient client) {
    assertThatThrownBy(client::takeAll)
        .isInstanceOfSatisfying(
            StoreException.class,
            end -> assertThat(end.reason()).isEqualTo(Availability.USE_ANOTHER_MEMBER));
  }
}
