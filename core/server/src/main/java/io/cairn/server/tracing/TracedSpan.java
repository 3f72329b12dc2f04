// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.tracing;

import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.tracing.TracedRequest;
import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The span of a call, with a child span for the store's work. The child has the details of the
 * request, including its keys but never its values.
 */
@ThreadSafe
final class TracedSpan implements TracedRequest {
  /** The codes that count as server errors in OpenTelemetry's conventions for gRPC. */
  private static final Set<Status.Code> FAULTS =
      EnumSet.of(
          Status.Code.UNKNOWN,
          Status.Code.DEADLINE_EXCEEDED,
          Status.Code.UNIMPLEMENTED,
          Status.Code.INTERNAL,
          Status.Code.UNAVAILABLE,
          Status.Code.DATA_LOSS);

  private final Tracer tracer;
  private final Span call;
  private final String method;

  // The span for the store's work. The thread that calls the store sets this field before any other
  // thread sees the request.
  private volatile @Nullable Span work;

  TracedSpan(Tracer tracer, Span call, String method) {
    this.method = method;
    this.tracer = tracer;
    this.call = call;
  }

  @Override
  public <R> R serve(Object question, Supplier<R> action) {
    Context context = Context.root().with(call);
    SpanBuilder builder = describe(question);
    if (builder != null && (question instanceof WatchRequest || renewsLeases())) {
      return serveInStream(builder.setParent(context).startSpan(), action);
    }
    if (builder != null) {
      work = builder.setParent(context).startSpan();
    }
    try (Scope _ = context.with(OpenTelemetryTracer.REQUEST, this).makeCurrent()) {
      return action.get();
    }
  }

  /** A stream may last for days, so the span of each request ends with that request. */
  private static <R> R serveInStream(Span span, Supplier<R> action) {
    R result = action.get();
    if (result instanceof CompletionStage<?> response) {
      response.whenComplete((_, _) -> span.end());
    } else {
      span.end();
    }
    return result;
  }

  private boolean renewsLeases() {
    return method.endsWith("/LeaseKeepAlive");
  }

  /**
   * Returns a builder for a span that describes the request, or null if the request has no details
   * to trace.
   */
  private @Nullable SpanBuilder describe(Object question) {
    return switch (question) {
      case RangeRequest range ->
          tracer
              .spanBuilder(method.endsWith("/RangeStream") ? "range_streaming" : "range")
              .setAttribute("range_begin", text(range.range().key()))
              .setAttribute("range_end", text(range.range().end()))
              .setAttribute("rev", range.revision())
              .setAttribute("limit", range.limit())
              .setAttribute("count_only", range.countOnly())
              .setAttribute("keys_only", range.keysOnly());
      case PutRequest put -> tracer.spanBuilder("put").setAttribute("key", text(put.key()));
      case DeleteRequest delete ->
          tracer
              .spanBuilder("delete_range")
              .setAttribute("range_begin", text(delete.range().key()))
              .setAttribute("range_end", text(delete.range().end()));
      case TxnRequest txn -> describe(txn);
      case CompactRequest compact ->
          tracer
              .spanBuilder("compact")
              .setAttribute("is_physical", compact.physical())
              .setAttribute("rev", compact.revision());
      case LeaseGrantRequest grant ->
          tracer
              .spanBuilder("lease_grant")
              .setAttribute("id", grant.getID())
              .setAttribute("ttl", grant.getTTL());
      case Long lease when method.startsWith("etcdserverpb.Lease/") ->
          tracer
              .spanBuilder(renewsLeases() ? "lease_renew" : "lease_revoke")
              .setAttribute("id", lease);
      case WatchRequest watch ->
          tracer
              .spanBuilder("watch")
              .setAttribute("key", text(watch.key()))
              .setAttribute("range_end", text(watch.rangeEnd()))
              .setAttribute("start_rev", watch.startRevision())
              .setAttribute("progress_notify", watch.progressNotify())
              .setAttribute("prev_kv", watch.prevKv())
              .setAttribute("fragment", watch.fragment());
      default -> null;
    };
  }

  private SpanBuilder describe(TxnRequest txn) {
    return tracer
        .spanBuilder("txn")
        .setAttribute("compare_first_key", first(txn.compares(), each -> text(each.range().key())))
        .setAttribute("success_first_key", first(txn.success(), TracedSpan::key))
        .setAttribute("success_first_type", first(txn.success(), TracedSpan::type))
        .setAttribute(
            "success_first_lease",
            txn.success().stream()
                .filter(PutRequest.class::isInstance)
                .mapToLong(put -> ((PutRequest) put).lease())
                .findFirst()
                .orElse(-1))
        .setAttribute("compare_len", txn.compares().size())
        .setAttribute("success_len", txn.success().size())
        .setAttribute("failure_len", txn.failure().size())
        .setAttribute("read_only", isReadOnly(txn.success()) && isReadOnly(txn.failure()));
  }

  private static <T> String first(List<T> all, Function<T, String> text) {
    return all.stream().map(text).filter(each -> !each.isEmpty()).findFirst().orElse("");
  }

  private static String key(Operation operation) {
    return switch (operation) {
      case RangeRequest range -> text(range.range().key());
      case PutRequest put -> text(put.key());
      case DeleteRequest delete -> text(delete.range().key());
      case TxnRequest _, Operation.Missing _ -> "";
    };
  }

  private static String type(Operation operation) {
    return switch (operation) {
      case RangeRequest _ -> "range";
      case PutRequest _ -> "put";
      case DeleteRequest _ -> "delete_range";
      case TxnRequest _ -> "txn";
      case Operation.Missing _ -> "";
    };
  }

  private static boolean isReadOnly(List<Operation> operations) {
    return operations.stream().allMatch(each -> each instanceof RangeRequest);
  }

  private static String text(Bytes bytes) {
    return StandardCharsets.UTF_8.decode(bytes.asByteBuffer()).toString();
  }

  @Override
  public void event(String name) {
    Span present = work;
    (present == null ? call : present).addEvent(name);
  }

  @Override
  public String context() {
    Span present = work;
    SpanContext context = (present == null ? call : present).getSpanContext();
    return "00-%s-%s-%s"
        .formatted(context.getTraceId(), context.getSpanId(), context.getTraceFlags().asHex());
  }

  @Override
  public void end(int code) {
    Span present = work;
    if (present != null) {
      present.end();
    }
    call.setAttribute("rpc.response.status_code", Status.fromCodeValue(code).getCode().name());
    call.setAttribute("rpc.grpc.status_code", code);
    if (FAULTS.contains(Status.fromCodeValue(code).getCode())) {
      call.setStatus(StatusCode.ERROR);
    }
    call.end();
  }
}
