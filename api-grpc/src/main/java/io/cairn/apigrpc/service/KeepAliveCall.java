// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.EventLoopCall;
import io.cairn.apigrpc.wire.LeaseMessages;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A stream of lease renewals: one response per request, in order.
 *
 * <p>The next request is read only after the client has accepted the previous response, so no queue
 * is needed. The stream ends when the client half-closes it, or when a request is refused.
 */
final class KeepAliveCall extends EventLoopCall
    implements BiConsumer<LeaseService.@Nullable KeptAlive, @Nullable Throwable>,
        CallEnvironment.EndlessCall {

  /** The Go client pauses this long before it opens the next stream for its sessions. */
  private static final long PAUSE_NANOS = 500_000_000;

  private final LeaseService.@Nullable Renewals renewals;

  /**
   * The result of the renewal. The thread that completes the renewal sets this field, and then
   * schedules this call on the event loop.
   */
  private LeaseService.@Nullable KeptAlive deliveredResponse;

  private @Nullable Throwable deliveredRefusal;

  /**
   * Whether the transport is draining. The thread that starts the drain sets this flag, and the
   * event loop reads it the next time this call runs.
   */
  private volatile boolean draining;

  /** The latest renewal of a Go client. The loop writes this, and the store reads it. */
  private volatile @Nullable Attempt attempt;

  private boolean renewing;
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
    if (isFromGoClient) {
      attempt = Attempt.begin(environment.pacer(), Long.hashCode(id), Long.MAX_VALUE);
    }
    renewing = true;
    var _ =
        (traced == null ? open.keepAlive(id) : traced.serve(id, () -> open.keepAlive(id)))
            .whenComplete(this);
  }

  @Override
  public void accept(LeaseService.@Nullable KeptAlive response, @Nullable Throwable refusal) {
    deliveredResponse = response;
    deliveredRefusal = refusal;
    loop.add(this);
  }

  @Override
  public void halfClosed() {
    endOfRequests = true;
    if (!renewing) {
      closeOk();
    }
  }

  @Override
  public void drain() {
    draining = true;
    loop.execute(this::endIfDraining);
  }

  private void endIfDraining() {
    if (draining && !renewing) {
      fail(new StoreException(new Reason.Stopped()));
    }
  }

  @Override
  public void takeDelivery() {
    LeaseService.KeptAlive response = deliveredResponse;
    Throwable refusal = deliveredRefusal;
    deliveredResponse = null;
    renewing = false;
    if (isClosed()) {
      return;
    }
    if (refusal != null) {
      refuse(statusOf(refusal));
    } else if (response != null && send(LeaseMessages.keptAlive(response))) {
      readNext = true;
      if (endOfRequests) {
        closeOk();
      } else {
        endIfDraining();
      }
    }
  }

  private void refuse(Status status) {
    Attempt refused = attempt;
    if (refused != null && status.getCode() == Status.Code.UNAVAILABLE) {
      refused.refused(environment.pacer());
      renewing = true; // A half-close must not end the call as a success meanwhile.
      sendAway(status);
    } else {
      close(status);
    }
  }

  @Override
  public void proceed() {
    if (readNext && call.isReady()) {
      readNext = false;
      call.request(1);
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
