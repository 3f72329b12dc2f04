// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.network.PeerNetwork.Channel;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Tests a peer whose own messages arrive, while messages to that peer are delayed. */
final class SlowStreamTest {
  /** Exceeds the number of ticks after which a silent peer is disconnected. */
  private static final int TICKS = 8;

  @Test
  void memberThatIsHeardMayTakeLongForAMessage() throws Exception {
    HandRunTasks ticks = new HandRunTasks();
    PeerIdentity self = new PeerIdentity(TestMember.CLUSTER, 1, 101, 1);
    try (TestMember one = new TestMember(self, TestMember.options(), ticks).start();
        TestMember two = new TestMember(2, 1).start();
        Relay slow = new Relay(two.address())) {
      two.reach(one);
      one.network.reach(2, List.of("http://127.0.0.1:" + slow.port()));
      one.events.awaitPart("peer became active");

      slow.hold();
      for (int i = 0; i < TICKS; i++) {
        two.send(one, Channel.KERNEL, "m" + i);
        one.events.await("KERNEL 2 m" + i);
        ticks.runNext();
      }
      long lost = one.events.count("lost 2");
      slow.release();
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

  /** Forwards bytes between members, except while the test pauses the relay. */
  private static final class Relay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    private final ConcurrentLinkedQueue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final InetSocketAddress target;

    // Replaced by the test, read by the forwarding threads.
    private volatile CountDownLatch gate = new CountDownLatch(0);

    Relay(InetSocketAddress target) throws IOException {
      this.target = target;
      Thread.ofPlatform().daemon().name("relay").start(this::accept);
    }

    int port() {
      return listener.getLocalPort();
    }

    void hold() {
      gate = new CountDownLatch(1);
    }

    void release() {
      gate.countDown();
    }

    private void accept() {
      try {
        while (true) {
          Socket from = listener.accept();
          Socket to = new Socket(target.getAddress(), target.getPort());
          sockets.addAll(List.of(from, to));
          Thread.ofPlatform().daemon().name("relay-to").start(() -> pass(from, to));
          Thread.ofPlatform().daemon().name("relay-back").start(() -> pass(to, from));
        }
      } catch (IOException e) {
        // The test is over.
      }
    }

    private void pass(Socket from, Socket to) {
      byte[] bytes = new byte[1 << 16];
      try {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        for (int read = in.read(bytes); read >= 0; read = in.read(bytes)) {
          gate.await();
          out.write(bytes, 0, read);
        }
      } catch (IOException e) {
        // One side has closed the connection.
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }

    @Override
    public void close() {
      release();
      try {
        listener.close();
        for (Socket socket : sockets) {
          socket.close();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
