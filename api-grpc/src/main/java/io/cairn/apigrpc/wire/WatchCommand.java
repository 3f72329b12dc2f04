// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.MalformedMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WireCursor;

/** A request on a watch stream. */
public sealed interface WatchCommand {

  /** Adds a watcher. */
  record Create(WatchRequest request) implements WatchCommand {}

  /** Cancels a watcher. */
  record Cancel(long watchId) implements WatchCommand {}

  /** Requests a progress notification for the whole stream. */
  record Progress() implements WatchCommand {}

  /** An unknown request; etcd ignores such messages, and so does Cairn. */
  record Nothing() implements WatchCommand {}

  /**
   * Decodes a {@code WatchRequest}.
   *
   * @throws MalformedMessage if the bytes are invalid
   */
  static WatchCommand parse(Bytes message) {
    WireCursor in = new WireCursor(message);
    int member = 0;
    CreateFields create = new CreateFields();
    long canceled = 0;
    while (in.hasMore()) {
      int tag = in.tag();
      if (tag != 0x0a && tag != 0x12 && tag != 0x1a) {
        in.skip(tag);
        continue;
      }
      // Follow protobuf's rules for a oneof: if the same field occurs again, merge the two values.
      // If a different field occurs, discard the earlier value.
      if (tag != member) {
        member = tag;
        create = new CreateFields();
        canceled = 0;
      }
      int outer = in.enter();
      switch (tag) {
        case 0x0a -> create.merge(in);
        case 0x12 -> canceled = in.lastVarint(0x08, canceled);
        default -> passOver(in);
      }
      in.leave(outer);
    }
    return switch (member) {
      case 0x0a -> new Create(create.request());
      case 0x12 -> new Cancel(canceled);
      case 0x1a -> new Progress();
      default -> new Nothing();
    };
  }

  private static void passOver(WireCursor in) {
    while (in.hasMore()) {
      in.skip(in.tag());
    }
  }
}
