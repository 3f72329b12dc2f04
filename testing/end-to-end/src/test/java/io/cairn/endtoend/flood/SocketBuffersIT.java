// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.flood;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.FullyOptimized;
import io.cairn.endtoend.ServerProcess;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The system's buffers count toward the limit of a container, but not as resident memory. */
@FullyOptimized
@Tag("soak")
final class SocketBuffersIT {
  private static final int VALUE_BYTES = 1_400_000;
  private static final String GET = "GET /kv/large HTTP/1.1\r\nHost: localhost\r\n\r\n";
  private static final String PUT =
      "PUT /kv/large HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
          .formatted(VALUE_BYTES, "x".repeat(VALUE_BYTES));
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<SocketChannel> sockets = new ArrayList<>();
  private ServerProcess server;

  /** One of the member's sockets, as Linux lists it. */
  private record Buffers(long unsent, long unread) {}

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = ServerProcess.startWithin("true", directory, "--memory-budget", "256M");
    awaitLine(send(PUT), "HTTP/1.1 204 No Content");
  }

  @AfterEach
  void stop() throws IOException {
    for (SocketChannel socket : sockets) {
      socket.close();
    }
    server.close();
  }

  @Test
  void unreadResponseStaysInTheMember() throws Exception {
    awaitLine(send(GET), "HTTP/1.1 200 OK");

    Eventually.holds("unsent output", TIMEOUT, () -> total(Buffers::unsent) > 0);
    assertThat(total(Buffers::unsent)).isLessThan(256 << 10);
  }

  @Test
  void waitingBodyStaysInTheClient() throws Exception {
    // After uploads, Linux would enlarge the buffer. The unread response makes later requests wait.
    SocketChannel socket = send(PUT.repeat(10) + GET);
    awaitLine(socket, "HTTP/1.1 200 OK");

    socket.configureBlocking(false);
    assertThat(socket.write(US_ASCII.encode(PUT))).isGreaterThan(512 << 10);

    Eventually.holds("unread input", TIMEOUT, () -> total(Buffers::unread) > 0);
    assertThat(total(Buffers::unread)).isLessThan(256 << 10);
  }

  private SocketChannel send(String requests) throws IOException {
    SocketChannel socket =
        SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), server.port()));
    sockets.add(socket);
    socket.write(US_ASCII.encode(requests));
    return socket;
  }

  private static void awaitLine(SocketChannel socket, String line) {
    assertThat(
            new BufferedReader(Channels.newReader(socket, US_ASCII)).lines().anyMatch(line::equals))
        .as(line)
        .isTrue();
  }

  private long total(ToLongFunction<Buffers> part) {
    long sum = 0;
    try (var tables = Files.newDirectoryStream(Path.of("/proc/self/net"), "tcp{,6}")) {
      for (Path table : tables) {
        for (String line : Files.readAllLines(table)) {
          String[] columns = line.strip().split(" +", -1);
          if (columns[1].endsWith(":%04X".formatted(server.port()))) {
            sum +=
                part.applyAsLong(
                    new Buffers(
                        Long.parseLong(columns[4], 0, 8, 16),
                        Long.parseLong(columns[4], 9, 17, 16)));
          }
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return sum;
  }
}
