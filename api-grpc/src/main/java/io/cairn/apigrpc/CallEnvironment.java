// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.spi.coordination.CoordinationException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.transport.TransportOptions;
import io.grpc.Status;
import io.netty.util.concurrent.Ticker;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The state that all calls of a transport share: limits, the log, and the open-ended streams. */
@ThreadSafe
final class CallEnvironment {

  private final EventLog log;
  private final int messageBytesMax;
  private final RequestMemoryLimiter requests;
  private final ResponseMemoryLimiter responses;
  private final WatchMemoryLimiter watches;
  private final CallMetrics metrics;
  private final RequestTracer tracer;

  /** The open streams that never end by themselves, in no particular order. */
  private final Set<EndlessCall> endless = ConcurrentHashMap.newKeySet();

  /** Written by the thread that drains, read by each new stream after it has been registered. */
  private volatile boolean draining;

  /** Written before the first call begins, and read by the event loops. */
  private volatile @Nullable StoreService store;

  CallEnvironment(
      EventLog log,
      int messageBytesMax,
      RequestMemoryLimiter requests,
      ResponseMemoryLimiter responses,
      WatchMemoryLimiter watches,
      CallMetrics metrics,
      RequestTracer tracer) {
    this.tracer = tracer;
    this.log = log;
    this.messageBytesMax = messageBytesMax;
    this.requests = requests;
    this.responses = responses;
    this.watches = watches;
    this.metrics = metrics;
  }

  /** The environment of a transport whose store accepts requests of {@code requestBytesMax}. */
  static CallEnvironment of(
      EventLog log,
      GrpcSettings settings,
      int requestBytesMax,
      boolean measuresDurations,
      RequestTracer tracer) {
    return new CallEnvironment(
        log,
        (int) Math.min((long) requestBytesMax + TransportOptions.FRAMING_BYTES, 1 << 30),
        new RequestMemoryLimiter(settings.requestBytesMax(), settings.stalledMillis()),
        new ResponseMemoryLimiter(settings.responseBytesMax(), settings.stalledMillis()),
        new WatchMemoryLimiter(settings.responseBytesMax(), Ticker.systemTicker()),
        new CallMetrics(measuresDurations),
        tracer);
  }

  /** Sets the store, which a transport gets after it has begun to listen. */
  void serve(StoreService served) {
    store = served;
  }

  /** Fails if {@code caller} may not send a large request, because it has not logged in. */
  CompletionStage<?> authorizeLargeRequest(Caller caller) {
    return Objects.requireNonNull(store).auth().authorizeLargeRequest(caller);
  }

  /** The size of the largest request message that is accepted. */
  int messageBytesMax() {
    return messageBytesMax;
  }

  /** The memory limit for large requests. */
  RequestMemoryLimiter requests() {
    return requests;
  }

  /** The memory limit for large responses. */
  ResponseMemoryLimiter responses() {
    return responses;
  }

  /** The memory limit for the output of watch streams. */
  WatchMemoryLimiter watches() {
    return watches;
  }

  /** The counters of all methods. */
  CallMetrics metrics() {
    return metrics;
  }

  /** Traces calls, if tracing is enabled. */
  RequestTracer tracer() {
    return tracer;
  }

  /**
   * The status for a failure. A failure that is not a refusal is an internal error, and is logged.
   */
  Status statusOf(Throwable failure) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    if (cause instanceof StoreException refusal) {
      return statusOf(refusal.reason());
    }
    if (cause instanceof CoordinationException refusal) {
      return StatusMapping.unknown(refusal.getMessage());
    }
    report(failure);
    return StatusMapping.of(new Reason.Internal(failure.getClass().getSimpleName()));
  }

  private Status statusOf(Reason reason) {
    if (reason instanceof Reason.Internal internal) {
      log.error("a request failed unexpectedly", field("error", internal.toString()));
    }
    return StatusMapping.of(reason);
  }

  /** Logs an internal error. */
  void report(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    log.error("a request failed unexpectedly", field("error", trace.toString()));
  }

  /** Registers a stream that ends when the transport drains. */
  void opened(EndlessCall call) {
    endless.add(call);
    if (draining) {
      call.drain();
    }
  }

  /** Unregisters a stream. */
  void closed(EndlessCall call) {
    endless.remove(call);
  }

  /** Tells all open streams, and any that open later, to end. */
  void drain() {
    draining = true;
    endless.forEach(EndlessCall::drain);
  }

  /** A stream that stays open until one side ends it. */
  interface EndlessCall {
    /** Ends the stream soon. Any thread. */
    void drain();
  }
}
