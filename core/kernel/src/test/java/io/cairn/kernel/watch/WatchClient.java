// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client of one stream. Like a transport, it polls only after a wake-up and continues until no
 * messages remain.
 */
final class WatchClient {
  final WatchStream stream;
  private boolean awake;

  WatchClient(WatchWorld world, Caller caller) {
    stream = world.watch.open(caller, () -> awake = true);
  }

  static WatchRequest watching(String key, String end, long start) {
    return WatchRequest.of(new KeyRange(Bytes.utf8(key), Bytes.utf8(end)), start);
  }

  static WatchRequest everything(long start) {
    return watching("\0", "\0", start);
  }

  boolean isAwake() {
    return awake;
  }

  /** The next message, or null if the client was not woken or there is none. */
  @Nullable WatchMessage take() {
    if (!awake) {
      return null;
    }
    // Clear the flag first, so that a wake-up during the call is not lost.
    awake = false;
    WatchMessage message = stream.next();
    if (message != null) {
      awake = true;
    }
    return message;
  }

  /** All available messages, as text. */
  List<String> takeAll() {
    List<String> all = new ArrayList<>();
    while (awake) {
      WatchMessage message = take();
      if (message != null) {
        all.add(text(message));
      }
    }
    return all;
  }

  /** Formats a message as one line that starts with the revision. */
  static String text(WatchMessage message) {
    String head = message.header().revision() + " #" + message.watchId() + " ";
    return switch (message) {
      case WatchMessage.Created _ -> head + "created";
      case WatchMessage.Refused refused -> head + "refused " + refused.reason();
      case WatchMessage.Canceled canceled ->
          head
              + "canceled"
              + (canceled.compactRevision() == 0 ? "" : " at " + canceled.compactRevision());
      case WatchMessage.Progress _ -> head + "progress";
      case WatchMessage.Events events -> {
        StringBuilder line = new StringBuilder(head);
        line.append(events.fragment() ? "fragment" : "events");
        for (Bytes run : events.runs()) {
          EventFormat.forEach(
              run,
              (deletion, encoded, previous) -> {
                KeyValue kv = KeyValueFormat.decode(encoded);
                line.append(deletion ? " -" : " ").append(kv.key().toUtf8());
                if (!deletion) {
                  line.append('=').append(shown(kv.value()));
                }
                line.append('@').append(kv.modRevision());
                if (!previous.isEmpty()) {
                  line.append('(')
                      .append(shown(KeyValueFormat.decode(previous).value()))
                      .append(')');
                }
              });
        }
        yield line.toString();
      }
    };
  }

  private static String shown(Bytes value) {
    return value.length() <= 20 ? value.toUtf8() : value.length() + " bytes";
  }
}
