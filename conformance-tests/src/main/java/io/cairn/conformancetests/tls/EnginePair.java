// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/** A client and a server {@link SSLEngine} that communicate in memory. Not thread-safe. */
public final class EnginePair {
  /**
   * The iteration limit that ends a stuck handshake. It is higher than any working handshake needs.
   */
  private static final int ROUNDS_MAX = 1000;

  private final Side client;
  private final Side listener;

  /** One side of the connection: a TLS engine and the bytes that it has received. */
  private static final class Side {
    private final SSLEngine engine;
    private final ByteBuffer received = ByteBuffer.allocate(1 << 17);
    private int delegatedTasks;

    Side(SSLEngine engine) {
      this.engine = engine;
    }

    /** Runs the engine's next step. Returns false if the engine has to wait for the other side. */
    boolean step(Side other, ByteBuffer text) throws SSLException {
      return switch (engine.getHandshakeStatus()) {
        case NEED_TASK -> {
          runTasks();
          yield true;
        }
        case NEED_WRAP -> write(ByteBuffer.allocate(0), other);
        case NEED_UNWRAP, NEED_UNWRAP_AGAIN, NOT_HANDSHAKING, FINISHED -> read(text);
      };
    }

    private void runTasks() {
      for (Runnable task = engine.getDelegatedTask();
          task != null;
          task = engine.getDelegatedTask()) {
        delegatedTasks++;
        task.run();
      }
    }

    boolean write(ByteBuffer text, Side other) throws SSLException {
      return engine.wrap(text, other.received).getStatus() == SSLEngineResult.Status.OK;
    }

    private boolean read(ByteBuffer text) throws SSLException {
      var _ = received.flip();
      int consumed = engine.unwrap(received, text).bytesConsumed();
      var _ = received.compact();
      HandshakeStatus next = engine.getHandshakeStatus();
      return consumed > 0 || next == HandshakeStatus.NEED_TASK || next == HandshakeStatus.NEED_WRAP;
    }
  }

  /** Connects two TLS engines that have not begun their handshake. */
  public EnginePair(SSLEngine client, SSLEngine listener) {
    this.client = new Side(client);
    this.listener = new Side(listener);
  }

  /**
   * Sends {@code text} from the client to the listener, after completing the handshake.
   *
   * @return the received text
   * @throws SSLException if either side refuses the other
   */
  public String exchange(String text) throws SSLException {
    client.engine.beginHandshake();
    listener.engine.beginHandshake();
    ByteBuffer come = ByteBuffer.allocate(1 << 16);
    ByteBuffer ignored = ByteBuffer.allocate(1 << 16);
    boolean isSent = false;
    for (int i = 0; i < ROUNDS_MAX && come.position() == 0; i++) {
      while (client.step(listener, ignored)) {
        // Keep running the engine until it needs data from the other side.
      }
      if (!isSent && client.engine.getHandshakeStatus() == HandshakeStatus.NOT_HANDSHAKING) {
        isSent = client.write(ByteBuffer.wrap(text.getBytes(US_ASCII)), listener);
      }
      while (listener.step(client, come)) {
        // Keep running the engine until it needs data from the other side.
      }
    }
    return new String(come.array(), 0, come.position(), US_ASCII);
  }

  /** The number of delegated tasks that the listener's engine has produced. */
  public int delegatedTasksOfListener() {
    return listener.delegatedTasks;
  }

  int delegatedTasksOfClient() {
    return client.delegatedTasks;
  }
}
