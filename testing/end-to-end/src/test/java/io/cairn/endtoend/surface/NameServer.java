// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.surface;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** A local name server that serves only SRV records. */
final class NameServer implements AutoCloseable {
  private static final int BYTES_MAX = 512;
  private static final int HEADER_BYTES = 12;
  private static final short ANSWER = (short) 0x8580;
  private static final short NO_SUCH_NAME = (short) 0x8583;
  private static final short SRV = 33;
  private static final short INTERNET = 1;

  private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());
  private final Map<String, List<Target>> records;
  private final Thread thread =
      Thread.ofPlatform().daemon().name("name-server").unstarted(this::serve);

  /** The target of an SRV record. */
  record Target(String host, int port) {}

  /** Serves {@code records}, which are keyed by service name. */
  NameServer(Map<String, List<Target>> records) throws IOException {
    this.records = records;
    thread.start();
  }

  /** Returns the server's URL in the format that the JDK expects. */
  String url() {
    return "dns://127.0.0.1:" + socket.getLocalPort();
  }

  private void serve() {
    byte[] buffer = new byte[BYTES_MAX];
    while (!socket.isClosed()) {
      DatagramPacket question = new DatagramPacket(buffer, buffer.length);
      try {
        socket.receive(question);
        ByteBuffer answer = answer(ByteBuffer.wrap(buffer, 0, question.getLength()));
        socket.send(
            new DatagramPacket(answer.array(), answer.position(), question.getSocketAddress()));
      } catch (IOException e) {
        if (!socket.isClosed()) {
          throw new IllegalStateException("the name server cannot go on", e);
        }
      }
    }
  }

  private ByteBuffer answer(ByteBuffer question) {
    short id = question.getShort();
    question.position(HEADER_BYTES);
    StringBuilder name = new StringBuilder();
    for (int length = question.get(); length > 0; length = question.get()) {
      byte[] label = new byte[length];
      question.get(label);
      name.append(name.isEmpty() ? "" : ".").append(new String(label, US_ASCII));
    }
    List<Target> targets = records.getOrDefault(name.toString(), List.of());
    ByteBuffer answer = ByteBuffer.allocate(BYTES_MAX);
    answer.putShort(id).putShort(targets.isEmpty() ? NO_SUCH_NAME : ANSWER);
    answer.putShort((short) 1).putShort((short) targets.size()).putInt(0);
    putName(answer, name.toString());
    answer.putShort(SRV).putShort(INTERNET);
    for (Target target : targets) {
      putName(answer, name.toString());
      answer.putShort(SRV).putShort(INTERNET).putInt(60);
      int lengthAt = answer.position();
      answer.putShort((short) 0).putShort((short) 0).putShort((short) 0);
      answer.putShort((short) target.port());
      putName(answer, target.host());
      answer.putShort(lengthAt, (short) (answer.position() - lengthAt - Short.BYTES));
    }
    return answer;
  }

  private static void putName(ByteBuffer into, String name) {
    for (String label : name.split("\\.", -1)) {
      into.put((byte) label.length()).put(label.getBytes(US_ASCII));
    }
    into.put((byte) 0);
  }

  @Override
  public void close() {
    socket.close();
  }
}
