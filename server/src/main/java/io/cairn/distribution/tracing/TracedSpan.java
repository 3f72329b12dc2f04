// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.tracing;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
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

  // The span for the store's work. The thread that calls the store sets this field before any other
  // thread sees the request.
  private volatile @Nullable Span work;

  TracedSpan(Tracer tracer, Span call) {
    this.tracer = tracer;
    this.call = call;
  }

  @Override
  public <R> R serve(Object question, Supplier<R> action) {
    Context context = Context.root().with(call);
    SpanBuilder builder = describe(question);
    if (builder != null) {
      work = builder.setParent(context).startSpan();
    }
    try (Scope _ = context.with(OpenTelemetryTracer.REQUEST, this).makeCurrent()) {
      return action.get();
    }
  }

  /**
   * Returns a builder for a span that describes the request, or null if the request has no details
   * to trace.
   */
  private @Nullable SpanBuilder describe(Object question) {
    return switch (question) {
      case RangeRequest range ->
          tracer
              .spanBuilder("range")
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
      default -> null;
    };
  }

  private SpanBuilder describe(TxnRequest txn) {
    SpanBuilder builder =
        tracer
            .spanBuilder("txn")
            .setAttribute("compare_len", txn.compares().size())
            .setAttribute("success_len", txn.success().size())
            .setAttribute("failure_len", txn.failure().size())
            .setAttribute("read_only", isReadOnly(txn.success()) && isReadOnly(txn.failure()));
    if (!txn.compares().isEmpty()) {
      builder.setAttribute("compare_first_key", text(txn.compares().getFirst().range().key()));
    }
    return builder;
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
    call.setAttribute("rpc.grpc.status_code", code);
    if (FAULTS.contains(Status.fromCodeValue(code).getCode())) {
      call.setStatus(StatusCode.ERROR);
    }
    call.end();
  }
}
