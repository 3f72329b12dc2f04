// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.metrics.WatchMetrics;
import io.cairn.apigrpc.wire.Replies;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import io.grpc.Metadata;
import io.grpc.ServerCall;

/**
 * A watch stream for an {@code HttpFrontend}. The frontend writes complete messages, and limits how
 * many messages are queued for its clients.
 */
public final class GatewayWatchCall extends WatchStreamCall {
  private final WatchMetrics.StreamTimes times;

  public GatewayWatchCall(
      WatchService watch,
      CallEnvironment environment,
      ServerCall<Bytes, Reply> call,
      Metadata headers) {
    super(environment, call, headers);
    times = environment.metrics().watches().new StreamTimes();
    if (open(watch)) {
      call.request(1);
    }
  }

  @Override
  void requestTaken() {
    call.request(1);
  }

  @Override
  void sendMessages(WatchStream watchers) {
    times.begin();
    while (call.isReady()) {
      WatchMessage message = watchers.next();
      if (message == null || !send(Replies.watch(message, StatusMapping::watchCancelReason))) {
        break;
      }
      times.sent(message);
    }
    times.end();
  }
}
