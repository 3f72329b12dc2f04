// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Makes one call on a dedicated connection, frame by frame. This exposes details that gRPC clients
 * hide, such as the flow-control window.
 */
public final class RawStream implements AutoCloseable {
  private static final int STREAM = 1;
  private static final int FRAME_BYTES_MAX = 16_384;
  private static final int DATA = 0;
  private static final int HEADERS = 1;
  private static final int SETTINGS = 4;
  private static final int PING = 6;
  private static final int WINDOW_UPDATE = 8;
  private static final int ACK = 1;
  private static final int END_OF_HEADERS = 4;
  private static final int INITIAL_WINDOW_SIZE = 4;
  private static final int DEFAULT_WINDOW = 65_535;

  private final Socket socket;
  private final DataOutputStream out;
  private final DataInputStream in;
  private long connectionWindow = DEFAULT_WINDOW;
  private long window;

  /** Begins a call of the method {@code path}. */
  public RawStream(InetSocketAddress address, String path) throws IOException {
    socket = new Socket(address.getAddress(), address.getPort());
    socket.setSoTimeout(60_000);
    out = new DataOutputStream(socket.getOutputStream());
    in = new DataInputStream(socket.getInputStream());
    out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
    write(SETTINGS, 0, 0, new byte[0]);
    while (read() != SETTINGS) {
      // The server's first settings say how much a call may send.
    }
    write(HEADERS, END_OF_HEADERS, STREAM, headers(path));
  }

  /** The header fields of a call, without compression. */
  private static byte[] headers(String path) {
    ByteArrayOutputStream headers = new ByteArrayOutputStream();
    headers.write(0x83); // :method: POST
    headers.write(0x86); // :scheme: http
    writeField(headers, new byte[] {0x01}, "test"); // :authority
    writeField(headers, new byte[] {0x04}, path); // :path
    writeField(headers, new byte[] {0x0f, 0x10}, "application/grpc"); // content-type
    writeField(headers, new byte[] {0x00, 2, 't', 'e'}, "trailers");
    return headers.toByteArray();
  }

  private static void writeField(ByteArrayOutputStream headers, byte[] name, String value) {
    headers.writeBytes(name);
    headers.write(value.length());
    headers.writeBytes(value.getBytes(StandardCharsets.US_ASCII));
  }

  /** Sends data as the flow-control window allows. */
  public void send(byte[] data) throws IOException {
    int sent = 0;
    while (sent < data.length) {
      int permitted = (int) Math.min(Math.min(window, connectionWindow), FRAME_BYTES_MAX);
      if (permitted <= 0) {
        var _ = read();
        continue;
      }
      int count = Math.min(permitted, data.length - sent);
      write(DATA, 0, STREAM, ByteBuffer.allocate(count).put(data, sent, count).array());
      sent += count;
      window -= count;
      connectionWindow -= count;
    }
  }

  /**
   * Reads until the server has sent headers. If a call has no response message, these headers
   * complete it.
   */
  void awaitHeaders() throws IOException {
    while (read() != HEADERS) {
      // Settings and window updates may precede the headers.
    }
  }

  /** Sends bytes as they are, outside any frame. */
  void sendRaw(byte[] bytes) throws IOException {
    out.write(bytes);
  }

  /** Returns the current flow-control window of the call. */
  public long window() throws IOException {
    write(PING, 0, 0, new byte[8]);
    while (read() != PING) {
      // The server responds in order.
    }
    return window;
  }

  /** Reads until the server enlarges the flow-control window. */
  public void awaitLargerWindow() throws IOException {
    long before = window;
    while (window <= before) {
      var _ = read();
    }
  }

  /** Reads a frame; returns its type. */
  private int read() throws IOException {
    int lengthAndType = in.readInt();
    int flags = in.readByte();
    int stream = in.readInt();
    byte[] payload = in.readNBytes(lengthAndType >>> 8);
    int type = lengthAndType & 0xff;
    ByteBuffer fields = ByteBuffer.wrap(payload);
    if (type == WINDOW_UPDATE && stream == 0) {
      connectionWindow += fields.getInt();
    } else if (type == WINDOW_UPDATE) {
      window += fields.getInt();
    } else if (type == SETTINGS && flags != ACK) {
      window = DEFAULT_WINDOW;
      while (fields.hasRemaining()) {
        int name = fields.getShort();
        int value = fields.getInt();
        window = name == INITIAL_WINDOW_SIZE ? value : window;
      }
    }
    return type;
  }

  private void write(int type, int flags, int stream, byte[] payload) throws IOException {
    out.writeInt(payload.length << 8 | type);
    out.writeByte(flags);
    out.writeInt(stream);
    out.write(payload);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
