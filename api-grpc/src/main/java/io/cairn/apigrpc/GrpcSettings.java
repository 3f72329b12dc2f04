// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.apigrpc.metrics.CallMetrics;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.TransportOptions;
import io.netty.util.concurrent.Ticker;

/**
 * The settings that are specific to the gRPC transport.
 *
 * @param eventLoops how many threads serve connections, at least one
 * @param responseBytesMax the memory limit for large responses in flight, at least one byte. Each
 *     response takes heap memory and buffers outside the heap. A single response may take twice the
 *     limit. A multi-part response instead occupies one streaming slot, which is large enough for
 *     two parts. The number of slots is the limit divided by the slot size. Watch streams have a
 *     separate budget of the same size: half on the heap and half in buffers outside the heap
 * @param requestBytesMax the memory limit for large requests in flight, at least one byte; flow
 *     control holds further requests back. A single request may exceed the limit
 * @param stalledMillis the timeout for a client that stops reading its response. The call is
 *     aborted only if other calls are waiting for its streaming slot, and detection may take up to
 *     twice the timeout. The timeout also applies to a client that stops sending a large request
 *     while other requests wait
 */
public record GrpcSettings(
    int eventLoops, long responseBytesMax, long requestBytesMax, long stalledMillis) {

  /**
   * The cap on the memory for requests in flight. More memory would not improve throughput. The cap
   * also protects the leader, which may have to hold the requests of all members at once.
   */
  private static final long REQUEST_BYTES_MAX = 16L << 20;

  /** Returns the default settings for a member's share of the processors and of the heap. */
  static GrpcSettings of(PluginContext member) {
    return of(
        member.find(Scheduler.class).map(Scheduler::parallelism).orElse(2), member.heapBytes());
  }

  /**
   * Returns the default settings. Large responses get an eighth of the heap. Requests get at most a
   * sixteenth, because a leader may hold the requests of all members at once. An active client
   * reads one part of a response in far less than a second, so a client that has read nothing for
   * ten seconds is suspended or dead.
   */
  static GrpcSettings of(int eventLoops, long heapBytes) {
    return new GrpcSettings(
        eventLoops, heapBytes / 8, Math.min(REQUEST_BYTES_MAX, heapBytes / 16), 10_000);
  }

  /** Validates the settings. */
  public GrpcSettings {
    if (eventLoops < 1) {
      throw new IllegalArgumentException(
          "expected at least one event loop, not '" + eventLoops + "'");
    }
    if (responseBytesMax < 1) {
      throw new IllegalArgumentException(
          "the memory limit for responses must be positive, not '" + responseBytesMax + "'");
    }
    if (requestBytesMax < 1) {
      throw new IllegalArgumentException(
          "the memory limit for requests must be positive, not '" + requestBytesMax + "'");
    }
    if (stalledMillis < 1) {
      throw new IllegalArgumentException(
          "the timeout for stalled clients must be at least 1 ms, not '" + stalledMillis + "'");
    }
  }

  /**
   * Creates the call environment for a transport whose store accepts requests of up to {@code
   * storeBytesMax} bytes.
   */
  CallEnvironment environment(
      EventLog log, int storeBytesMax, boolean measuresDurations, RequestTracer tracer) {
    return new CallEnvironment(
        log,
        (int) Math.min((long) storeBytesMax + TransportOptions.FRAMING_BYTES, 1 << 30),
        new RequestMemoryLimiter(requestBytesMax(), stalledMillis()),
        new ResponseMemoryLimiter(responseBytesMax(), stalledMillis()),
        new WatchMemoryLimiter(responseBytesMax(), Ticker.systemTicker()),
        new CallMetrics(measuresDurations),
        tracer);
  }
}
