// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.exchange;

import io.cairn.internal.LazyLane;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Converts large {@code /kv} list responses to JSON on a separate lane. With many small keys, the
 * conversion would noticeably delay the other clients of the event loop.
 */
@ThreadSafe
public final class JsonRenderer {
  /** Below this size, converting on the event loop is faster than handing the work to the lane. */
  private static final long LONG_BYTES = 64 * 1024;

  private final LazyLane lane;

  public JsonRenderer(Scheduler scheduler) {
    this.lane = new LazyLane(scheduler, "json");
  }

  /**
   * Sends a complete JSON response. A small response is rendered at once, and a large one on the
   * lane.
   *
   * @param bytes the size of the message that {@code json} converts
   */
  public void send(long bytes, HttpResponder response, HttpHeaders more, Supplier<String> json) {
    if (bytes < LONG_BYTES) {
      response.send(HttpResponseStatus.OK, HttpResponder.JSON, json.get(), more);
      return;
    }
    response.when(
        CompletableFuture.supplyAsync(json, lane::execute),
        text -> response.send(HttpResponseStatus.OK, HttpResponder.JSON, text, more));
  }
}
