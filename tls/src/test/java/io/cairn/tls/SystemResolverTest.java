// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SystemResolverTest {
  private static final int HEADER_BYTES = 12;

  @TempDir Path directory;

  @Test
  void hostsFileGivesTheNamesOfAllLinesAndTheirAliases() throws IOException {
    Path hosts =
        Files.writeString(
            directory.resolve("hosts"),
            "# 192.0.2.1 no\n\n 192.0.2.1\ta b # no\n192.0.2.10 no\n192.0.2.1 c\n");

    assertThat(new SystemResolver(hosts, "unused:").allNamesOf(InetAddress.ofLiteral("192.0.2.1")))
        .containsExactly("a", "b", "c");
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.201, 201.2.0.192.in-addr.arpa",
    "2001:db8::f1, 1.f.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.b.d.0.1.0.0.2.ip6.arpa"
  })
  void dnsGivesAllPointerRecords(String address, String question) throws Exception {
    try (ExecutorService thread = Executors.newSingleThreadExecutor();
        DatagramSocket server = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"))) {
      Future<byte[]> query = thread.submit(() -> respond(server, "a.test", "b.test"));
      var resolver =
          new SystemResolver(
              directory.resolve("absent"), "dns://127.0.0.1:" + server.getLocalPort());

      assertThat(resolver.allNamesOf(InetAddress.ofLiteral(address)))
          .containsExactly("a.test.", "b.test.");
      assertThat(query.get()).containsSequence(encode(question));
    }
  }

  /** Responds to one query with PTR records (RFC 1035 4.1), and returns the query. */
  private static byte[] respond(DatagramSocket server, String... names) throws IOException {
    byte[] bytes = new byte[512];
    DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
    server.receive(packet);
    byte[] query = Arrays.copyOf(bytes, packet.getLength());
    ByteBuffer response = ByteBuffer.wrap(bytes).position(query.length);
    response.putShort(2, (short) 0x8580).putShort(6, (short) names.length);
    for (String name : names) {
      // A reference to the question's name, the type PTR, the class IN, and the time to live.
      response
          .putShort((short) (0xC000 | HEADER_BYTES))
          .putShort((short) 12)
          .putShort((short) 1)
          .putInt(0);
      response.putShort((short) encode(name).length).put(encode(name));
    }
    packet.setLength(response.position());
    server.send(packet);
    return query;
  }

  private static byte[] encode(String name) {
    return Stream.of((name + ".").split("\\.", -1))
        .map(label -> (char) label.length() + label)
        .collect(Collectors.joining())
        .getBytes(ISO_8859_1);
  }
}
