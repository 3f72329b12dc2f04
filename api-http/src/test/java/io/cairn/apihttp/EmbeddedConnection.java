// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.apihttp.connection.HttpConnectionHandler;
import io.cairn.apihttp.exchange.Endpoint;
import io.cairn.apihttp.exchange.HttpRouter;
import io.cairn.http2.ConnectionMemory;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.memory.ClientMemory;
import io.cairn.virtualtime.VirtualLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP/1.1 connection without a socket, whose requests all go to one endpoint. */
public final class EmbeddedConnection implements AutoCloseable {
  public final List<String> errors = new CopyOnWriteArrayList<>();
  private final EventLog log =
      new VirtualLog(event -> {
        if (event.level() == EventLog.Level.ERROR) {
          errors.add(event.text());
        }
      });
  public final ClientMemory memory = new ClientMemory(64 << 20, () -> 0, log);
  public final EmbeddedChannel channel =
      new EmbeddedChannel() {
        private boolean isRunning;

        // A real event loop does not run a task inside another one.
        @Override
        public void runPendingTasks() {
          if (!isRunning) {
            isRunning = true;
            super.runPendingTasks();
            isRunning = false;
          }
        }
      };

  public EmbeddedConnection(Endpoint endpoint) {
    ConnectionMemory.open(channel, memory, 0);
    HttpRouter router = new HttpRouter(null, log, List.of(_ -> endpoint));
    HttpConnectionHandler.handlers(channel, router).forEach(channel.pipeline()::addLast);
  }

  /** Delivers {@code bytes} as a single socket read. */
  public void send(String bytes) {
    var _ = channel.writeInbound(Unpooled.copiedBuffer(bytes, ISO_8859_1));
  }

  /** Everything that has been written since the last call. */
  public String received() {
    channel.runPendingTasks();
    StringBuilder text = new StringBuilder();
    for (ByteBuf sent = channel.readOutbound(); sent != null; sent = channel.readOutbound()) {
      text.append(sent.toString(ISO_8859_1));
      sent.release();
    }
    return text.toString();
  }

  /** Simulates a client that is reading or has stopped reading. */
  public void setWritable(boolean isWritable) {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(1, isWritable);
    channel.runPendingTasks();
  }

  @Override
  public void close() {
    var _ = channel.finishAndReleaseAll();
  }
}
