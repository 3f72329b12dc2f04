// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.load;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1.1 connection (RFC 9112) to etcd's JSON gateway. The connection carries one request at a
 * time.
 */
final class JsonConnection implements Connection {
  private static final int BUFFER_BYTES = 1 << 14;
  private static final byte[] END_OF_HEAD = {'\r', '\n', '\r', '\n'};
  private static final int STATUS_AT = "HTTP/1.1 ".length();
  private static final String LENGTH = "\r\ncontent-length: ";
  private static final String CHUNKED = "\r\ntransfer-encoding: chunked";
  private static final int INCOMPLETE = -1;

  private final SocketChannel channel;
  private final SelectionKey key;
  private final HttpConnection.Receiver receiver;
  private final String host;
  private ByteBuffer in = ByteBuffer.allocate(BUFFER_BYTES);
  private ByteBuffer out = ByteBuffer.allocate(BUFFER_BYTES);
  private int nextStream = 1;
  private boolean waiting;
  private String lastFailure = "";

  /** Connects to the gateway at {@code address}. */
  JsonConnection(InetSocketAddress address, Selector selector, HttpConnection.Receiver receiver)
      throws IOException {
    this.receiver = receiver;
    this.host = address.getHostString() + ":" + address.getPort();
    this.channel = SocketChannel.open(address);
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    channel.configureBlocking(false);
    this.key = channel.register(selector, SelectionKey.OP_READ, this);
  }

  @Override
  public byte[] headers(String path, @Nullable String token) {
    String authorization = token == null ? "" : "Authorization: " + token + "\r\n";
    return ("POST " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + authorization)
        .concat("Content-Type: application/json\r\nContent-Length: ")
        .getBytes(ISO_8859_1);
  }

  @Override
  public int call(byte[] headers, byte[] body, int length) {
    if (waiting) {
      throw new IllegalStateException("the previous request has no response yet");
    }
    waiting = true;
    byte[] number = Integer.toString(length).getBytes(ISO_8859_1);
    int needed = headers.length + number.length + END_OF_HEAD.length + length;
    if (out.remaining() < needed) {
      out =
          ByteBuffer.allocate(
              needed); // The buffer is empty, because the last request has completed.
    }
    out.put(headers).put(number).put(END_OF_HEAD).put(body, 0, length);
    int stream = nextStream;
    nextStream += 2;
    return stream;
  }

  @Override
  public void flush() throws IOException {
    if (out.position() == 0) {
      return;
    }
    out.flip();
    while (out.hasRemaining() && channel.write(out) > 0) {}
    boolean more = out.hasRemaining();
    out.compact();
    int wanted = more ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
    if (key.interestOps() != wanted) {
      key.interestOps(wanted);
    }
  }

  @Override
  public void read() throws IOException {
    if (channel.read(in) < 0) {
      throw new IOException("the server has closed the connection");
    }
    int end = endOfResponse();
    if (end == INCOMPLETE) {
      if (!in.hasRemaining()) {
        in = ByteBuffer.allocate(2 * in.capacity()).put(in.flip());
      }
      return; // The selector reports when more data arrives.
    }
    if (end != in.position() || !waiting) {
      throw new IOException("the server sent extra bytes after the response");
    }
    boolean succeeded = new String(in.array(), STATUS_AT, 3, ISO_8859_1).equals("200");
    if (!succeeded) {
      lastFailure = new String(in.array(), 0, end, UTF_8);
    }
    in.clear();
    waiting = false;
    receiver.ended(nextStream - 2, succeeded);
  }

  /**
   * Returns the buffer offset at which the response ends, or {@code INCOMPLETE} if more data is
   * needed.
   */
  private int endOfResponse() throws IOException {
    int body = indexOf(END_OF_HEAD, 0);
    if (body == INCOMPLETE) {
      return INCOMPLETE;
    }
    String head = new String(in.array(), 0, body, ISO_8859_1).toLowerCase(Locale.ROOT);
    body += END_OF_HEAD.length;
    int length = head.indexOf(LENGTH);
    if (length >= 0) {
      int from = length + LENGTH.length();
      int to = head.indexOf('\r', from);
      int end = body + Integer.parseInt(head.substring(from, to < 0 ? head.length() : to).strip());
      return end <= in.position() ? end : INCOMPLETE;
    }
    if (!head.contains(CHUNKED)) {
      throw new IOException("the response has no length");
    }
    return endOfChunks(body);
  }

  /**
   * Finds the end of a chunked body that begins at {@code body}. Each chunk is preceded by its
   * length, and the last has length 0.
   */
  private int endOfChunks(int body) {
    int at = body;
    while (true) {
      int lineEnd = indexOf(new byte[] {'\r', '\n'}, at);
      if (lineEnd == INCOMPLETE) {
        return INCOMPLETE;
      }
      int length = Integer.parseInt(new String(in.array(), at, lineEnd - at, ISO_8859_1), 16);
      at = lineEnd + 2 + length + 2;
      if (at > in.position()) {
        return INCOMPLETE;
      }
      if (length == 0) {
        return at;
      }
    }
  }

  private int indexOf(byte[] wanted, int from) {
    byte[] bytes = in.array();
    for (int at = from; at + wanted.length <= in.position(); at++) {
      if (bytes[at] == wanted[0]
          && Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
        return at;
      }
    }
    return INCOMPLETE;
  }

  @Override
  public boolean isReady() {
    return true;
  }

  @Override
  public int callsMax() {
    return 1;
  }

  @Override
  public String lastFailure() {
    return lastFailure;
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
