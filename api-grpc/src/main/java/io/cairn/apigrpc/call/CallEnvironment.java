// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.call;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.apigrpc.memory.RequestMemoryLimiter;
import io.cairn.apigrpc.memory.ResponseMemoryLimiter;
import io.cairn.apigrpc.memory.WatchMemoryLimiter;
import io.cairn.apigrpc.metrics.CallMetrics;
import io.cairn.internal.coordination.CoordinationException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.tracing.RequestTracer;
import io.grpc.Status;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The state that all calls of a transport share: limits, the log, and the open-ended streams. */
@ThreadSafe
public final class CallEnvironment {

  private final EventLog log;
  private final int messageBytesMax;
  private final RequestMemoryLimiter requests;
  private final ResponseMemoryLimiter responses;
  private final WatchMemoryLimiter watches;
  private final CallMetrics metrics;
  private final RequestTracer tracer;
  private final RefusalPacer pacer = new RefusalPacer(System::nanoTime);

  /** The open streams that never end by themselves, in no particular order. */
  private final Set<EndlessCall> endless = ConcurrentHashMap.newKeySet();

  /**
   * Written by the draining thread. Each new stream registers itself first and then reads this
   * flag.
   */
  private volatile boolean draining;

  /** Written before the first call begins, and read by the event loops. */
  private volatile @Nullable StoreService store;

  public CallEnvironment(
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

  /** Sets the store. A transport starts listening before the store is available. */
  public void serve(StoreService served) {
    store = served;
  }

  /**
   * Checks that {@code caller} may send a large request, which requires being logged in. The check
   * always passes if no store has been set.
   */
  public CompletionStage<?> authorizeLargeRequest(Caller caller) {
    StoreService served = store;
    return served == null
        ? CompletableFuture.completedFuture(null)
        : served.auth().authorizeLargeRequest(caller);
  }

  /** The size of the largest request message that is accepted. */
  public int messageBytesMax() {
    return messageBytesMax;
  }

  /** The memory limit for large requests. */
  public RequestMemoryLimiter requests() {
    return requests;
  }

  /** The memory limit for large responses. */
  public ResponseMemoryLimiter responses() {
    return responses;
  }

  /** The memory limit for the output of watch streams. */
  public WatchMemoryLimiter watches() {
    return watches;
  }

  /** The pace at which this member sends its clients elsewhere. */
  public RefusalPacer pacer() {
    return pacer;
  }

  /** Whether the store can serve. That is assumed until it has been set. */
  public boolean isServing() {
    StoreService served = store;
    return served == null || served.isServing();
  }

  /** The counters of all methods. */
  public CallMetrics metrics() {
    return metrics;
  }

  /** Returns the tracer, which records calls if tracing is enabled. */
  RequestTracer tracer() {
    return tracer;
  }

  /**
   * Returns the status for a failure. Any failure other than a refusal is logged as an internal
   * error.
   */
  public Status statusOf(Throwable failure) {
    Throwable cause = causeOf(failure);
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

  /** Removes the {@link CompletionException} in which a dependent stage wraps its failure. */
  public static Throwable causeOf(Throwable failure) {
    Throwable cause = failure.getCause();
    return failure instanceof CompletionException && cause != null ? cause : failure;
  }

  /** Logs an internal error. */
  public void report(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    log.error("a request failed unexpectedly", field("error", trace.toString()));
  }

  /** Registers a stream that ends when the transport drains. */
  public void opened(EndlessCall call) {
    endless.add(call);
    if (draining) {
      call.drain();
    }
  }

  /** Unregisters a stream. */
  public void closed(EndlessCall call) {
    endless.remove(call);
  }

  /** Tells all open streams, and any that open later, to end. */
  public void drain() {
    draining = true;
    endless.forEach(EndlessCall::drain);
  }

  /** A stream that stays open until one side ends it. */
  public interface EndlessCall {
    /** Asks the stream to end soon. Any thread may call this method. */
    void drain();
  }
}
