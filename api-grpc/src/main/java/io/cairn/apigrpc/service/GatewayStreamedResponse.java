// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.call.PartedResponseClient;
import io.cairn.apigrpc.memory.StreamingSlots;
import io.cairn.apigrpc.wire.Replies;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LongRangeResult;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Sends a range response to a gateway client in parts, because the response does not fit into
 * memory. Unlike {@link StreamedResponse}, this class does not announce a length. It reads a part
 * only after the previous part has been written.
 */
@OnLane("event loop of the connection")
final class GatewayStreamedResponse {
  private final EventLoopCall call;
  private final PartedResponseClient client;
  private final LongRangeResult range;
  private final StreamingSlots.@Nullable Slot slot;

  /** The size in bytes of the key-value pairs that have not been read yet. */
  private long left;

  GatewayStreamedResponse(EventLoopCall call, PartedResponseClient client, LongRangeResult range) {
    this.call = call;
    this.client = client;
    this.range = range;
    this.slot = call.account().slot();
    this.left = range.fieldBytes();
  }

  /** Sends the response, and ends the call. */
  void send() {
    call.onEnd(range::close);
    if (slot != null) {
      slot.sending(() -> call.loop.execute(this::cutOff));
    } else {
      call.checkThatTakes(client);
    }
    readNext();
  }

  private void cutOff() {
    if (!call.ended()) { // Otherwise the connection may already serve another request.
      call.cutOff(client);
    }
  }

  private void readNext() {
    var _ =
        range
            .next()
            .whenComplete(
                (kvs, failure) -> call.loop.execute(() -> call.run(() -> arrived(kvs, failure))));
  }

  private void arrived(@Nullable List<Bytes> kvs, @Nullable Throwable failure) {
    if (call.isClosed()) {
      return;
    }
    if (kvs == null) {
      call.fail(Objects.requireNonNull(failure));
      return;
    }
    if (left == range.fieldBytes()) {
      // Read the first part before sending the response header. If the read fails, the client can
      // then still be sent the right error status.
      client.sendPart(Replies.rangeHead(range), () -> {});
    }
    Reply fields = Replies.rangeFields(kvs);
    left -= fields.size();
    client.sendPart(fields, () -> call.run(this::written));
  }

  private void written() {
    if (call.isClosed()) {
      return;
    }
    if (slot != null) {
      slot.progressed();
    }
    if (left > 0) {
      readNext();
      return;
    }
    Reply tail = Replies.rangeTail(range);
    call.countSent(Replies.rangeHead(range).size() + range.fieldBytes() + tail.size());
    call.call.sendMessage(tail);
    call.closeOk();
  }
}
