// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.SplitMixRng;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.network.PeerNetwork.Refusal;
import io.cairn.spi.tls.TlsProvider;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.function.Executable;

final class NetworkRaces {
  /** Never gets a task, so its thread, which Fray could not control, never starts. */
  private static final NetworkLoop UNUSED_LOOP = new NetworkLoop(Threads.EXIT);

  @RaceTest(schedules = 30)
  void memberThatIsRemovedWhileItConnectsStaysRemoved(Threads threads) {
    NetworkLoop loop = UNUSED_LOOP;
    var options = new PeerNetworkOptions(List.of(), null, 1 << 20, 1 << 22, 2000, 1000, 256);
    var dialer = new Dialer(loop, options, new PeerTls(TlsProvider.NONE));
    var environment =
        new PeerEnvironment(
            new PeerIdentity(1, 1, 1, 1),
            options,
            loop,
            dialer,
            new NameLookup(threads, loop),
            new PeerProbes(dialer, threads),
            new Callbacks(),
            new ClusterKey(null, threads, threads, Threads.LOG),
            threads,
            threads,
            new SplitMixRng(1),
            Threads.LOG);
    PeerTable table = new PeerTable();
    var removal = new Rejection(Refusal.REMOVED, "removed");

    together(
        () -> table.meet(2, environment),
        () -> table.forget(2, removal),
        () -> table.know(3, environment));

    assertThat(table.all()).extracting(Peer::id).containsExactly(3L);
  }

  @RaceTest
  void everyFrameIsSentOrCountedAsDropped(Threads threads) {
    Lane loop = threads.lane("peer-network");
    Outbox outbox = new Outbox(2, 1024);
    List<Frame> sent = new ArrayList<>();
    Runnable drain =
        () -> {
          for (List<Frame> batch = outbox.take(1); !batch.isEmpty(); batch = outbox.take(1)) {
            sent.addAll(batch);
          }
        };
    Executable send =
        () -> {
          if (outbox.add(Frame.PING) == Outbox.Outcome.QUEUED_FIRST) {
            loop.execute(drain);
          }
        };

    together(send, send, send);
    awaitIdle();

    assertThat(sent.size() + outbox.dropped()).isEqualTo(3);
  }

  @RaceTest
  void lookUpThatEndsAtItsTimeoutRespondsOnce(Threads threads) {
    Lane loop = threads.lane("peer-network");
    NameLookup names =
        new NameLookup(
            _ -> new InetAddress[] {InetAddress.getLoopbackAddress()},
            Thread.ofPlatform()::start,
            threads,
            loop);
    List<String> responses = new ArrayList<>();

    for (String caller : List.of("a", "b")) {
      loop.execute(
          () -> names.find(new PeerUrl(false, "peer.test", 1), 1, _ -> responses.add(caller)));
    }
    threads.advance(1);
    awaitIdle();

    assertThat(responses).containsExactlyInAnyOrder("a", "b");
  }
}
