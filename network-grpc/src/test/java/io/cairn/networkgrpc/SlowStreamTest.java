// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.harness.TcpRelay;
import io.cairn.harness.TcpRelay.Carrier;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Tests a peer whose own messages arrive, while messages to that peer are delayed. */
final class SlowStreamTest {
  /** Exceeds the number of ticks after which a silent peer is disconnected. */
  private static final int TICKS = 14;

  private static final int SLICE_BYTES = 20_000;

  private final HandRunTasks ticks = new HandRunTasks();

  /** The writes of member 1 that have not reached member 2. */
  private final BlockingQueue<Slice> held = new LinkedBlockingQueue<>();

  // Set by the test, read by the relays' threads.
  private volatile boolean isHolding;

  private record Slice(OutputStream out, Bytes bytes) {}

  @Test
  void messageMayTakeLongWhileItsBytesArrive() throws Exception {
    try (TestMember one = startOne();
        TestMember two = new TestMember(2, 1).start();
        TcpRelay slow = relay(two, this::hold, OutputStream::write);
        TcpRelay pongs = relay(one, OutputStream::write, this::passAfterSlice)) {
      connectAndHold(one, slow);

      one.send(two, Channel.CONSENSUS, "x".repeat(10 * SLICE_BYTES));
      two.network.reach(1, List.of("http://127.0.0.1:" + pongs.port()));
      tickWhileHeard(one, two);

      two.events.await("CONSENSUS 1 200000 bytes");
      assertThat(one.events.count("lost 2")).isZero();
    }
  }

  @Test
  void connectionOnWhichNothingArrivesIsGivenUpBeforeItsTimeout() throws Exception {
    try (TestMember one = startOne();
        TestMember two = new TestMember(2, 1).start();
        TcpRelay blocked = relay(two, this::hold, OutputStream::write)) {
      connectAndHold(one, blocked);
      two.reach(one);

      for (int i = 0; i < 5; i++) {
        ticks.runNext();
      }

      one.events.awaitPart("the peer responds, but receives nothing on this connection");
    }
  }

  private TestMember startOne() throws IOException {
    PeerIdentity self = new PeerIdentity(TestMember.CLUSTER, 1, 101, 1);
    return new TestMember(self, TestMember.options(), ticks).start();
  }

  private static TcpRelay relay(TestMember to, Carrier toServer, Carrier toClient)
      throws IOException {
    return new TcpRelay(
        InetAddress.getLoopbackAddress(), each -> each.forward(to.address(), toServer, toClient));
  }

  private void connectAndHold(TestMember one, TcpRelay relay) throws InterruptedException {
    one.network.reach(2, List.of("http://127.0.0.1:" + relay.port()));
    one.events.awaitPart("peer became active");
    isHolding = true;
  }

  private void tickWhileHeard(TestMember one, TestMember two) throws InterruptedException {
    for (int i = 0; i < TICKS; i++) {
      two.send(one, Channel.KERNEL, "m" + i);
      one.events.await("KERNEL 2 m" + i);
      ticks.runNext();
    }
  }

  private void hold(OutputStream out, byte[] chunk) throws IOException {
    if (!isHolding) {
      out.write(chunk);
      return;
    }
    for (int from = 0; from < chunk.length; from += SLICE_BYTES) {
      int to = Math.min(chunk.length, from + SLICE_BYTES);
      held.add(new Slice(out, Bytes.of(Arrays.copyOfRange(chunk, from, to))));
    }
  }

  /** Lets a slice through for each response of member 1, as a slow link does. */
  private synchronized void passAfterSlice(OutputStream out, byte[] chunk) throws IOException {
    Slice slice = held.poll();
    if (slice != null) {
      slice.out().write(slice.bytes().toByteArray());
    }
    out.write(chunk);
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
