// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.metrics;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.metrics.Histogram;
import io.grpc.Status;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Counts the calls of one method, and their messages. */
@ThreadSafe
public final class MethodMetrics {
  final String service;
  final String method;

  /**
   * The call type, as the Prometheus gRPC middleware names it: for example, {@code unary} or {@code
   * bidi_stream}.
   */
  final String type;

  final LongAdder started = new LongAdder();
  public final LongAdder received = new LongAdder();
  public final LongAdder sent = new LongAdder();

  /** The number of completed calls, indexed by status code. */
  final LongAdder[] handled =
      Stream.generate(LongAdder::new).limit(Status.Code.values().length).toArray(LongAdder[]::new);

  /** The histogram of call durations; null if durations are not measured. */
  final @Nullable Histogram durations;

  private final ClientTraffic traffic;

  /** The payload bytes received and sent, summed over all methods. */
  record ClientTraffic(LongAdder received, LongAdder sent) {}

  MethodMetrics(
      String service,
      String method,
      String type,
      @Nullable Histogram durations,
      ClientTraffic traffic) {
    this.service = service;
    this.method = method;
    this.type = type;
    this.durations = durations;
    this.traffic = traffic;
  }

  /**
   * Counts the start of a call.
   *
   * @return the start time, for {@link #ended}
   */
  public long begun() {
    started.increment();
    return durations == null ? 0 : System.nanoTime();
  }

  /** Counts the end of a call. */
  public void ended(Status.Code code, long begunNanos) {
    handled[code.value()].increment();
    if (durations != null) {
      durations.record(System.nanoTime() - begunNanos);
    }
  }

  /** The number of calls that neither succeeded nor were cancelled. */
  long failures() {
    long failures = 0;
    for (Status.Code code : Status.Code.values()) {
      if (code != Status.Code.OK && code != Status.Code.CANCELLED) {
        failures += handled[code.value()].sum();
      }
    }
    return failures;
  }

  /** Counts a received request message. */
  public void received(long bytes) {
    received.increment();
    traffic.received.add(bytes);
  }

  /** Counts a message that has been passed to the network. */
  public void sent(long bytes) {
    sent.increment();
    traffic.sent.add(bytes);
  }
}
