// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import io.cairn.harness.MemberCommand;
import io.cairn.harness.MemberCommand.Urls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a member whose host name resolves to a new address after a restart, as a pod's name does.
 */
@Tag("soak")
final class MovedMemberIT {
  /** By default, the JVM would cache the member's old address for 30 seconds. */
  private static final Duration START_MAX = Duration.ofSeconds(15);

  /** Three times the worst case on an idle machine. */
  private static final Duration CALLED_MAX = Duration.ofSeconds(3);

  private static final int PEER_PORT = 12380;

  @TempDir Path scratch;

  @Test
  void memberIsFoundAtTheNewAddressOfItsName() throws Exception {
    name("127.0.0.21", "127.0.0.22");
    try (ServerProcess a = member("a", "127.0.0.21");
        ServerProcess b = member("b", "127.0.0.22")) {
      a.launch();
      b.launch();
      a.awaitReady();
      b.awaitReady();
      var _ = b.stop();

      name("127.0.0.21", "127.0.0.23");
      try (ServerProcess moved = member("b", "127.0.0.23")) {
        long begun = System.nanoTime();
        moved.launch();
        moved.awaitReady(); // Needs both members, which call each other.

        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(START_MAX);
      }
    }
  }

  /**
   * Packets to a pod's old address are dropped, and DNS is updated only after the new pod has
   * started.
   */
  @Test
  void memberIsCalledWithinASecondAfterItsNameHasMoved() throws Exception {
    // The election timeout is long, because a connection attempt expires after two election
    // timeouts anyway.
    String[] patient = {"--election-timeout=10000", "--heartbeat-interval=1000"};
    name("127.0.0.31", "127.0.0.32");
    try (BlackHole _ = new BlackHole("127.0.0.32", PEER_PORT);
        ServerProcess a = member("a", "127.0.0.31", patient);
        ServerProcess b = member("b", "127.0.0.33", patient)) {
      a.launch();
      b.launch();
      Eventually.holds(
          "both call",
          START_MAX,
          () -> Stream.of(a, b).allMatch(each -> each.log().contains("now serving peer traffic")));
      assertThat(hasConnected(a)).isFalse();

      name("127.0.0.31", "127.0.0.33");
      long begun = System.nanoTime();
      Eventually.holds("both are connected", START_MAX, () -> hasConnected(a) && hasConnected(b));

      Duration taken = Duration.ofNanos(System.nanoTime() - begun);
      System.out.printf("called %d ms after its name had moved%n", taken.toMillis());
      assertThat(taken).isLessThan(CALLED_MAX);
    }
  }

  private static boolean hasConnected(ServerProcess member) {
    return member.logLines().stream().anyMatch(line -> line.contains("peer became active"));
  }

  /** A listener whose backlog is full, so that it neither accepts nor refuses connections. */
  private static final class BlackHole implements AutoCloseable {
    private static final int CONNECT_MILLIS_MAX = 100;

    private final ServerSocket full;
    private final List<Socket> queue = new ArrayList<>();

    BlackHole(String host, int port) throws Exception {
      full = new ServerSocket(port, 1, InetAddress.getByName(host));
      while (true) {
        Socket next = new Socket();
        queue.add(next);
        try {
          next.connect(full.getLocalSocketAddress(), CONNECT_MILLIS_MAX);
        } catch (SocketTimeoutException e) {
          return;
        }
      }
    }

    @Override
    public void close() throws IOException {
      for (Socket socket : queue) {
        socket.close();
      }
      full.close();
    }
  }

  /** Writes the address of each name to the hosts file, which the JDK reads at every lookup. */
  private void name(String a, String b) throws Exception {
    Files.writeString(scratch.resolve("hosts"), a + " a.test\n" + b + " b.test\n");
  }

  private ServerProcess member(String name, String address, String... more) throws Exception {
    int port = FreePorts.next(InetAddress.getByName(address));
    Urls client = new Urls("http://" + address + ":" + port);
    Urls peer = new Urls("http://" + address + ":12380", "http://" + name + ".test:12380");
    String hosts = "CAIRN_JAVA_OPTIONS=-Djdk.net.hosts.file=" + scratch.resolve("hosts");
    String program = ServerProcess.launcher().toString();
    List<String> command = new ArrayList<>(List.of("/usr/bin/env", hosts));
    command.addAll(
        new MemberCommand(program, name, scratch.resolve(name), client, peer)
            .in("a=http://a.test:12380,b=http://b.test:12380", List.of(more)));
    return ServerProcess.prepare(command, port, scratch.resolve(name + ".log"));
  }
}
