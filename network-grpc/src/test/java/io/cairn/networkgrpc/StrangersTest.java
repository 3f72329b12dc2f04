// SPDX-License-Identifier: Apache-2.0
package io.cairn.networkgrpc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.http2.HeaderField;
import io.cairn.spi.network.PeerNetwork.Channel;
import io.cairn.spi.store.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The peer port needs no login. Members must be able to connect and stay connected, whatever
 * resources unknown clients hold on that port.
 */
final class StrangersTest {
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int END_HEADERS = 4;

  private final List<Socket> sockets = new ArrayList<>();

  @AfterEach
  void disconnect() throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  @Test
  void idleConnectionsNeitherKeepMembersOutNorDisconnectThem() throws Exception {
    try (TestMember one = member(1, 256);
        TestMember two = member(2, 256);
        TestMember three = member(3, 256)) {
      TestMember.connect(one, two);

      for (int i = 0; i < 2 * PeerPort.STRANGERS_MAX; i++) {
        awaitProcessed(connect(one));
      }
      three.reach(one);

      three.events.await("connected 1 101 1");
      assertThat(one.events.count("too many connections: 1 from members and 65 from other"))
          .isOne();
      assertThat(two.events.startingWith("lost")).isEmpty();
    }
  }

  @Test
  void callersOutsideTheMemberListCannotUseUpTheConnections() throws Exception {
    try (TestMember one = member(1, 4);
        TestMember two = member(2, 4)) {
      for (int id = 20; id < 24; id++) {
        call(one, id);
      }

      TestMember.connect(one, two);

      one.events.awaitPart("too many connections: 0 from members and 5 from other");
    }
  }

  @Test
  void oldestOfTooManyUnknownCallersGivesWay() throws Exception {
    try (TestMember one = member(1, 256);
        TestMember newcomer = member(2, 256)) {
      for (int i = 0; i < PeerTable.UNKNOWN_MAX; i++) {
        call(one, 20 + i);
      }

      newcomer.reach(one);

      newcomer.events.await("connected 1 101 1");
      awaitText(sockets.getFirst(), "too many unknown members are connected");
    }
  }

  @Test
  void unfinishedBatchesOfUnknownCallersAreBoundedTogether() throws Exception {
    try (TestMember one = member(1, 256);
        TestMember newcomer = member(2, 256)) {
      byte[] prefix = ByteBuffer.allocate(5).put((byte) 0).putInt(1 << 20).array();
      for (int id = 20; id < 28; id++) {
        Socket stalled = call(one, id);
        write(stalled, DATA, 0, 1, prefix);
        awaitProcessed(stalled);
      }

      awaitText(sockets.getFirst(), "have exceeded their memory limit");
      newcomer.reach(one);
      newcomer.network.send(1, Channel.CONSENSUS, Bytes.of(new byte[1 << 20]));
      one.events.await("CONSENSUS 2 1048576 bytes");
    }
  }

  /** Returns a member that never times out a silent connection, however loaded the machine is. */
  private static TestMember member(long id, int connectionsMax) throws IOException {
    return new TestMember(
            new PeerIdentity(TestMember.CLUSTER, id, 100 + id, 1),
            new PeerNetworkOptions(
                List.of(), null, 1 << 20, 1 << 22, 2000, 600_000, connectionsMax))
        .start();
  }

  private Socket connect(TestMember target) throws IOException {
    var socket = new Socket(target.address().getAddress(), target.address().getPort());
    sockets.add(socket);
    socket.setTcpNoDelay(true);
    socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
    write(socket, SETTINGS, 0, 0, new byte[0]);
    return socket;
  }

  /** Opens a stream as member {@code id}, and waits until it is accepted. */
  private Socket call(TestMember target, long id) throws IOException {
    Socket socket = connect(target);
    var self = new PeerIdentity(TestMember.CLUSTER, id, 1, 1);
    var block = new ByteArrayOutputStream();
    for (HeaderField field :
        List.of(
            new HeaderField(":path", PeerMethods.of(Channel.CONSENSUS)),
            new HeaderField(ClusterKey.KEY, TestMember.KEY),
            PeerMethods.hello(Handshake.of(self, 1, List.of(), Bytes.EMPTY)))) {
      block.write(0); // A literal field (RFC 7541, 6.2.2); both strings are below 127 bytes.
      for (String text : List.of(field.name(), field.value())) {
        block.write(text.length());
        block.writeBytes(text.getBytes(ISO_8859_1));
      }
    }
    write(socket, HEADERS, END_HEADERS, 1, block.toByteArray());
    awaitText(socket, "cairn-hello-bin");
    return socket;
  }

  private static void awaitProcessed(Socket socket) throws IOException {
    write(socket, PING, 0, 0, "returned".getBytes(ISO_8859_1));
    awaitText(socket, "returned");
  }

  private static void write(Socket socket, int type, int flags, int stream, byte[] payload)
      throws IOException {
    var frame = new ByteArrayOutputStream();
    var out = new DataOutputStream(frame);
    out.writeInt(payload.length << Byte.SIZE | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
    frame.writeTo(socket.getOutputStream());
  }

  /** Reads up to {@code wanted}. Members do not compress their headers. */
  private static void awaitText(Socket socket, String wanted) throws IOException {
    socket.setSoTimeout(60_000);
    var read = new StringBuilder();
    while (read.indexOf(wanted) < 0) {
      int next = socket.getInputStream().read();
      assertThat(next).as("closed before '%s'", wanted).isNotNegative();
      read.append((char) next);
    }
  }
}
