// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import io.cairn.spi.store.WireCursor;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Counts the watchers that a stream creates, and the bytes of its events. */
@OnLane("caller")
final class MeteredWatch implements WatchStream {
  /**
   * An event is too cheap to be counted alone. This many bytes count for the prefix of the last
   * message.
   */
  private static final int SAMPLE_BYTES = 16 << 10;

  private final WatchStream stream;
  private final Caller caller;
  private final Meter meter;
  private long uncountedBytes;

  MeteredWatch(WatchStream stream, Caller caller, Meter meter) {
    this.stream = stream;
    this.caller = caller;
    this.meter = meter;
  }

  @Override
  public void create(WatchRequest request) {
    long begun = meter.now();
    stream.create(request);
    meter.watched(
        caller,
        new Summary(Kind.WATCH, new KeyRange(request.key(), request.rangeEnd()), 1, 0),
        begun);
  }

  @Override
  public @Nullable WatchMessage next() {
    WatchMessage message = stream.next();
    if (message instanceof WatchMessage.Events events) {
      uncountedBytes += Summary.sum(events.runs());
      if (uncountedBytes >= SAMPLE_BYTES) {
        meter.watched(
            caller,
            new Summary(Kind.EVENTS, KeyRange.single(firstKey(events.runs())), 0, uncountedBytes),
            meter.now());
        uncountedBytes = 0;
      }
    }
    return message;
  }

  @Override
  public void cancel(long watchId) {
    stream.cancel(watchId);
  }

  @Override
  public void requestProgress() {
    stream.requestProgress();
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return stream.readAgain();
  }

  @Override
  public void close() {
    stream.close();
  }

  private static Bytes firstKey(List<Bytes> runs) {
    WireCursor events =
        new WireCursor(runs.stream().filter(run -> !run.isEmpty()).findFirst().orElseThrow());
    var _ = events.tag();
    WireCursor event = new WireCursor(events.bytes());
    for (int tag = event.tag(); tag != EventFormat.TAG_KV; tag = event.tag()) {
      event.skip(tag);
    }
    return KeyValueFormat.key(event.bytes());
  }
}
