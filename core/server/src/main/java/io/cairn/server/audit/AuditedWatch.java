// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.server.audit.Recorder.What;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Records the creation of watches on audited keys. Events are not recorded. */
@OnLane("caller")
final class AuditedWatch implements WatchStream {
  private final WatchStream stream;
  private final Caller caller;
  private final AuditOptions options;
  private final Recorder recorder;

  /**
   * The key range of each create request that is still waiting for its response. Responses arrive
   * in request order.
   */
  private final Queue<KeyRange> asked = new ArrayDeque<>();

  AuditedWatch(WatchStream stream, Caller caller, AuditOptions options, Recorder recorder) {
    this.stream = stream;
    this.caller = caller;
    this.options = options;
    this.recorder = recorder;
  }

  @Override
  public void create(WatchRequest request) {
    asked.add(new KeyRange(request.key(), request.rangeEnd()));
    stream.create(request);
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
  public @Nullable WatchMessage next() {
    WatchMessage message = stream.next();
    switch (message) {
      case WatchMessage.Created _ -> recordOutcome(null);
      case WatchMessage.Refused refused -> recordOutcome(new StoreException(refused.reason()));
      case WatchMessage.Canceled _, WatchMessage.Events _, WatchMessage.Progress _ -> {
        // Only responses to create requests are audited.
      }
      case null -> {
        // There is no message.
      }
    }
    return message;
  }

  private void recordOutcome(@Nullable StoreException refusal) {
    KeyRange range = asked.remove();
    if (AuditOptions.concerns(options.reads(), range)) {
      recorder.record(caller, What.of("Watch", range), refusal);
    }
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return stream.readAgain();
  }

  @Override
  public void close() {
    asked.clear();
    stream.close();
  }
}
