// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.harness.TcpRelay;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork.Channel;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Tests a peer whose own messages arrive, while messages to that peer are delayed. */
final class SlowStreamTest {
  /** Exceeds the number of ticks after which a silent peer is disconnected. */
  private static final int TICKS = 8;

  // Replaced by the test, read by the relay's threads.
  private volatile CountDownLatch gate = new CountDownLatch(0);

  @Test
  void memberThatIsHeardMayTakeLongForAMessage() throws Exception {
    HandRunTasks ticks = new HandRunTasks();
    PeerIdentity self = new PeerIdentity(TestMember.CLUSTER, 1, 101, 1);
    TcpRelay.Carrier gated =
        (out, chunk) -> {
          gate.await();
          out.write(chunk);
        };
    try (TestMember one = new TestMember(self, TestMember.options(), ticks).start();
        TestMember two = new TestMember(2, 1).start();
        TcpRelay slow =
            new TcpRelay(
                InetAddress.getLoopbackAddress(),
                each -> each.forward(two.address(), gated, gated))) {
      two.reach(one);
      one.network.reach(2, List.of("http://127.0.0.1:" + slow.port()));
      one.events.awaitPart("peer became active");

      gate = new CountDownLatch(1);
      for (int i = 0; i < TICKS; i++) {
        two.send(one, Channel.KERNEL, "m" + i);
        one.events.await("KERNEL 2 m" + i);
        ticks.runNext();
      }
      long lost = one.events.count("lost 2");
      gate.countDown();
      one.send(two, Channel.CONSENSUS, "late");

      assertThat(lost).isZero();
      two.events.await("CONSENSUS 1 late");
    }
  }

  /** Runs delayed tasks on demand, in the order in which they were scheduled. */
  private static final class HandRunTasks implements Scheduler {
    private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();

    @Override
    public Lane lane(String name) {
      throw new UnsupportedOperationException("the network has a lane of its own");
    }

    @Override
    public Cancellable after(long delayNanos, Lane lane, Runnable task) {
      Runnable run = () -> lane.execute(task);
      tasks.add(run);
      return () -> tasks.remove(run);
    }

    /** Runs the oldest task, and waits for one if there is none. */
    void runNext() throws InterruptedException {
      tasks.take().run();
    }
  }
}
