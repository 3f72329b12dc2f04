// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.wire.LeaseMessages;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * A stream of lease renewals: one response per request, in order.
 *
 * <p>Renewals overlap, because each waits for a round trip between members, and a client sends
 * those of all its sessions on one stream. The stream ends when the client half-closes it, or when
 * a request is refused.
 */
final class KeepAliveCall extends EventLoopCall implements CallEnvironment.EndlessCall {

  /** The Go client pauses this long before it opens the next stream for its sessions. */
  private static final long PAUSE_NANOS = 500_000_000;

  /** Further requests stay unread, as they do while the client takes no responses. */
  private static final int PENDING_MAX = 4096;

  /** What the store holds for a waiting renewal. */
  private static final int RENEWAL_BYTES = 1024;

  private record Renewal(long id, CompletableFuture<LeaseService.KeptAlive> result) {}

  private final LeaseService.@Nullable Renewals renewals;
  private final Queue<Renewal> pending = new ArrayDeque<>(1);
  private final MemoryCharge charge = memory().newLastingCharge();

  /**
   * Whether this call is in the loop's queue. Any thread sets this flag, and the loop clears it.
   */
  private final AtomicBoolean isQueued = new AtomicBoolean();

  /**
   * Whether the transport is draining. The thread that starts the drain sets this flag, and the
   * event loop reads it the next time this call runs.
   */
  private volatile boolean draining;

  /** The renewal of a Go client whose turn it is. The loop writes this, and the store reads it. */
  private volatile @Nullable Attempt attempt;

  private boolean isSentAway;
  private boolean readNext;
  private boolean endOfRequests;

  KeepAliveCall(
      LeaseService leases,
      CallEnvironment environment,
      ServerCall<Bytes, Reply> call,
      Metadata headers) {
    super(environment, call, headers);
    renewals = open(leases);
    if (renewals != null) {
      environment.opened(this);
      call.request(1);
    }
  }

  private LeaseService.@Nullable Renewals open(LeaseService leases) {
    try {
      return leases.open(caller, this::end);
    } catch (StoreException e) {
      fail(e);
      return null;
    }
  }

  private void end(Reason reason) {
    loop.execute(() -> fail(new StoreException(reason)));
  }

  @Override
  public void receive(Bytes message) {
    LeaseService.Renewals open = renewals;
    if (open == null) {
      return;
    }
    long id = LeaseMessages.keepAlive(message);
    if (pending.isEmpty()) {
      beginAttempt(id);
    }
    var result =
        (traced == null ? open.keepAlive(id) : traced.serve(id, () -> open.keepAlive(id)))
            .toCompletableFuture();
    int bytes = pending.isEmpty() ? 0 : RENEWAL_BYTES; // The stream's own charge covers one.
    charge.add(bytes);
    pending.add(new Renewal(id, result));
    readNext = true;
    var _ =
        result.whenComplete((_, _) -> {
          charge.add(-bytes);
          wake();
        });
    wake();
  }

  private void beginAttempt(long id) {
    if (isFromGoClient) {
      attempt = Attempt.begin(environment.pacer(), Long.hashCode(id), Long.MAX_VALUE);
    }
  }

  private void wake() {
    if (isQueued.compareAndSet(false, true)) {
      loop.add(this);
    }
  }

  @Override
  public void halfClosed() {
    endOfRequests = true;
    wake();
  }

  @Override
  public void drain() {
    draining = true;
    wake();
  }

  @Override
  public void takeDelivery() {
    isQueued.set(false);
    while (!isClosed() && !isSentAway && !pending.isEmpty() && pending.element().result.isDone()) {
      var result = pending.remove().result;
      if (result.isCompletedExceptionally()) {
        refuse(statusOf(result.exceptionNow()));
      } else if (send(LeaseMessages.keptAlive(result.resultNow())) && !pending.isEmpty()) {
        beginAttempt(pending.element().id);
      }
    }
  }

  private void refuse(Status status) {
    Attempt refused = attempt;
    if (refused != null && status.getCode() == Status.Code.UNAVAILABLE) {
      refused.refused(environment.pacer());
      isSentAway = true;
      sendAway(status);
    } else {
      close(status);
    }
  }

  @Override
  public void proceed() {
    if (isSentAway) {
      return;
    }
    if (pending.isEmpty() && endOfRequests) {
      closeOk();
    } else if (pending.isEmpty() && draining) {
      fail(new StoreException(new Reason.Stopped()));
    } else if (readNext && !draining && call.isReady() && hasRoom()) {
      readNext = false;
      call.request(1);
    }
  }

  /** While memory is short, renewals take turns instead of costing the client its connection. */
  private boolean hasRoom() {
    if (pending.isEmpty()) {
      return true;
    }
    try (MemoryCharge trial = memory().newCharge()) {
      return pending.size() < PENDING_MAX && trial.tryAdd(RENEWAL_BYTES);
    }
  }

  @Override
  public boolean triesOtherMembers() {
    Attempt latest = attempt;
    return isFromGoClient && (latest == null || latest.mayBeRefused(PAUSE_NANOS));
  }

  @Override
  public void release() {
    environment.closed(this);
    if (renewals != null) {
      renewals.close();
    }
  }
}
