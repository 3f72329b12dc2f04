// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.peer;

import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.ProposalObserver;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.spi.tracing.TracedRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * Propagates the traces of requests to the leader.
 *
 * <p>A command cannot carry a trace, because the command's content must not depend on tracing. So
 * the proposing member sends the trace to the leader in a separate message, called a note, which
 * includes the command's request id. The leader's span ends when the leader applies a command with
 * this id. The note may be lost; then the trace lacks the leader's span.
 */
@ThreadSafe
public final class ProposalTraces implements ProposalObserver {
  /**
   * The maximum number of traces from other members that may be waiting for their commands to be
   * applied. A trace keeps waiting if its command never arrives. It also keeps waiting if the
   * command was applied so long ago that its ID is not in {@link #applied}.
   */
  private static final int EXPECTED_MAX = 1024;

  private static final int APPLIED_KNOWN = 256;

  private static final long NOTE_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

  private final RequestTracer tracer;
  private final MemberStatus memberStatus;
  private final PeerCalls calls;

  /** The spans that the leader has opened for forwarded requests, keyed by request ID. */
  private final Map<Long, TracedRequest> expected = new ConcurrentHashMap<>();

  /**
   * The request IDs of the most recently applied commands. They are needed because a trace note may
   * arrive after its command was applied. The apply lane writes this array and then checks {@link
   * #expected}. The thread that receives a note writes {@code expected} and then checks this array.
   * So at least one of the two threads sees the other's write and ends the span.
   */
  private final AtomicLongArray applied = new AtomicLongArray(APPLIED_KNOWN);

  // Owned by the apply lane.
  private int appliedCount;

  /** Creates an instance. It uses {@code memberStatus} to find the current leader. */
  public ProposalTraces(RequestTracer tracer, MemberStatus memberStatus, PeerCalls calls) {
    this.tracer = tracer;
    this.memberStatus = memberStatus;
    this.calls = calls;
  }

  @Override
  public void proposing(long requestId, CompletableFuture<?> result) {
    TracedRequest request = tracer.isOn() ? tracer.current() : null;
    if (request == null) {
      return;
    }
    Leadership leadership = memberStatus.leadership();
    if (leadership.leader() != 0 && !leadership.self()) {
      var _ =
          calls.ask(
              leadership.leader(),
              new PeerRequest.Trace(requestId, request.context()),
              NOTE_NANOS_MAX);
    }
    request.event("Send raft proposal");
    var _ = result.whenComplete((_, _) -> request.event("Receive raft result"));
  }

  /** Records the trace of a command that another member has proposed. */
  public CompletionStage<PeerResponse> serve(PeerRequest.Trace note) {
    TracedRequest request = tracer.resume("raft proposal", note.context());
    if (request != null) {
      if (expected.size() >= EXPECTED_MAX) {
        expected.clear();
      }
      expected.put(note.requestId(), request);
      for (int i = 0; i < applied.length(); i++) {
        if (applied.get(i) == note.requestId()) {
          end(note.requestId());
        }
      }
    }
    return CompletableFuture.completedFuture(new PeerResponse.NotNow());
  }

  /** Called when this member has applied a command that another member proposed. */
  public void applied(long requestId) {
    if (tracer.isOn()) {
      applied.set(appliedCount++ & (APPLIED_KNOWN - 1), requestId);
      end(requestId);
    }
  }

  private void end(long requestId) {
    TracedRequest request = expected.remove(requestId);
    if (request != null) {
      request.end(0);
    }
  }
}
