// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.GrpcStream;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.metrics.WatchMetrics;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * A watch stream of a gRPC client.
 *
 * <p>The call fetches and encodes messages only as long as the client keeps reading. Further
 * requests are read only after the client has read the responses to earlier ones.
 *
 * <p>Events are never skipped silently. If they cannot be delivered, the client gets an error and
 * resumes at its last revision.
 */
final class WatchCall extends WatchStreamCall implements WatchOutput.Source {
  private final WatchOutput output;
  private final WatchMetrics.StreamTimes times;

  /**
   * The number of requests handled since {@link #readOn} last ran. Each of them allows one more
   * request to be read from the client.
   */
  private int requestsTaken;

  WatchCall(
      WatchService watch,
      CallEnvironment environment,
      ServerCall<Bytes, Reply> call,
      Metadata headers) {
    super(environment, call, headers);
    times = environment.metrics().watches().new StreamTimes();
    output = new WatchOutput(this, ((GrpcStream) call).http2(), environment.watches(), loop.loop());
    if (open(watch)) {
      sendHeaders();
      call.request(1);
    }
  }

  @Override
  void requestTaken() {
    requestsTaken++;
  }

  @Override
  boolean isWithinMessage() {
    return output.isWithinMessage();
  }

  @Override
  void sendMessages(WatchStream watchers) {
    if (output.isBroken()) {
      close(StatusMapping.watchInterrupted());
      return;
    }
    if (!output.begin()) {
      return;
    }
    times.begin();
    try {
      pull(watchers);
    } finally {
      output.flush();
    }
    times.end();
  }

  private void pull(WatchStream watchers) {
    while (output.hasRoom()) {
      WatchMessage message = watchers.next();
      if (message == null) {
        readOn();
        return;
      }
      if (!output.add(message)) {
        throw new IllegalStateException("a watch response is longer than gRPC can frame");
      }
      times.sent(message);
    }
  }

  private void readOn() {
    int count = requestsTaken;
    if (count > 0) {
      requestsTaken = 0;
      call.request(count);
    }
  }

  @Override
  public CompletionStage<List<Bytes>> readAgain() {
    return stream().readAgain();
  }

  @Override
  public void release() {
    output.end();
    super.release();
  }
}
