// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.apigrpc.wire.Replies;
import io.cairn.http2.grpc.MessageBuffer;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The wire form of a watch message, which consists of the gRPC prefix, a few leading fields, and
 * the events. This object tracks how much of the message has been written. It does not hold the
 * events, because they may be dropped from memory while the message is being written.
 */
@OnLane("event loop of the connection")
final class WatchFrame {

  /** The encoded bytes that precede the events in the message. */
  private final byte[] head;

  private final long eventBytes;
  private long written;

  WatchFrame(WatchMessage message, List<Bytes> events) {
    byte[] fields = Replies.watchHead(message, StatusMapping::watchCancelReason).toByteArray();
    head = new byte[MessageBuffer.PREFIX_BYTES + fields.length];
    eventBytes = WatchMemoryLimiter.sizeOf(events);
    ByteBuffer.wrap(head).put((byte) 0).putInt((int) messageBytes()).put(fields);
  }

  /** Returns the length of the message. gRPC limits this length to 2 GiB. */
  long messageBytes() {
    return head.length - MessageBuffer.PREFIX_BYTES + eventBytes;
  }

  /** Returns the total size of the message's events in bytes. */
  long eventBytes() {
    return eventBytes;
  }

  /** The bytes that remain to be written. */
  long left() {
    return head.length + eventBytes - written;
  }

  /** Appends the next {@code bytes} bytes of the message to {@code target}. */
  void writeTo(ByteBuf target, int bytes, List<Bytes> events) {
    int end = target.writerIndex() + bytes;
    if (written < head.length) {
      int count = Math.min(head.length - (int) written, end - target.writerIndex());
      target.writeBytes(head, (int) written, count);
      written += count;
    }
    long before = head.length;
    for (Bytes run : events) {
      int from = Math.clamp(written - before, 0, run.length());
      int count = Math.min(run.length() - from, end - target.writerIndex());
      target.writeBytes(run.array(), run.offset() + from, count);
      written += count;
      before += run.length();
    }
  }
}
