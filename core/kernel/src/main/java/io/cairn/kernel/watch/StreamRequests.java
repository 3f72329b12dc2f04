// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Creates and cancels the watchers of one stream. It validates each request, checks the caller's
 * permission, and responds. The methods are called in request order.
 */
@OnLane("caller")
final class StreamRequests {
  private final ClientStream stream;
  private final WatchHub hub;
  private final StatePublisher statePublisher;
  private final MemberStatus memberStatus;
  private final Callers callers;
  private final RequestOrder order;
  private final StreamDelivery delivery;
  private final WatchRights rights;
  private long nextId;
  private boolean ticking;

  StreamRequests(
      ClientStream stream,
      WatchHub hub,
      StatePublisher statePublisher,
      MemberStatus memberStatus,
      Callers callers,
      RequestOrder order,
      StreamDelivery delivery,
      WatchRights rights) {
    this.stream = stream;
    this.hub = hub;
    this.statePublisher = statePublisher;
    this.memberStatus = memberStatus;
    this.callers = callers;
    this.order = order;
    this.delivery = delivery;
    this.rights = rights;
  }

  /**
   * Creates a watcher; if authentication is enabled, the caller is authenticated first. The stream
   * has already reserved the watcher's memory, and a refusal releases that memory.
   */
  void create(WatchRequest request) {
    if (request.startRevision() < 0) {
      refuse(request, new Reason.Compacted(0));
      return;
    }
    AccessView view = callers.view();
    if (!view.enabled()) {
      createNow(request);
      return;
    }
    CompletableFuture<Identity> identity =
        callers.identify(stream.caller(), CompletableFuture::completedFuture);
    order.await(
        identity,
        new RequestOrder.Identified() {
          @Override
          @SuppressWarnings("ReferenceEquality") // Views are immutable.
          public void as(Identity identity) {
            if (callers.view() == view) {
              createAs(identity, request, view);
            } else {
              // Users or roles changed while the caller was being authenticated. The resulting
              // identity would be rejected as outdated, so authenticate the caller again.
              create(request);
            }
          }

          @Override
          public void refused(Reason reason) {
            refuse(request, reason);
          }
        });
    CompletionStage<Identity> stage = identity;
    stage.whenComplete((known, failure) -> stream.inbox().identified());
  }

  private void createAs(Identity identity, WatchRequest request, AccessView view) {
    Access read = new Access.Read(rangeOf(request));
    Reason denied = view.check(identity, read);
    if (denied != null) {
      refuse(request, denied);
    } else {
      rights.identified(identity, view);
      createNow(request);
    }
  }

  private void createNow(WatchRequest request) {
    KeyRange range = rangeOf(request);
    if (range.isVoid()) {
      refuse(request, new Reason.WatchRangeEmpty());
      return;
    }
    long id = request.watchId();
    if (id == 0) {
      while (delivery.hasWatcher(nextId)) {
        nextId++;
      }
      id = nextId++;
    } else if (delivery.hasWatcher(id)) {
      refuse(request, new Reason.WatchIdDuplicate());
      return;
    }
    Watcher watcher = new Watcher(stream, id, range, request);
    long revision = hub.add(watcher);
    order.respond(new WatchMessage.Created(memberStatus.header(revision), id));
    delivery.add(watcher, revision);
    if (watcher.progressNotify && !ticking) {
      ticking = true;
      hub.keepTicking(stream);
    }
  }

  /**
   * Returns the range to watch, which is also used for the permission check. An empty key stands
   * for the smallest possible key.
   */
  private static KeyRange rangeOf(WatchRequest request) {
    Bytes key = request.key().isEmpty() ? KeyRange.ZERO : request.key();
    return new KeyRange(key, request.rangeEnd());
  }

  /** Cancels a watcher. As in etcd, there is no response if no watcher has that id. */
  void cancel(long watchId) {
    if (delivery.remove(watchId)) {
      order.respond(new WatchMessage.Canceled(header(), watchId, 0, null));
    }
  }

  private void refuse(WatchRequest request, Reason reason) {
    stream.charge().add(-Watcher.bytesFor(request));
    refuse(reason);
  }

  /** Tells the client that the watcher was not created. */
  void refuse(Reason reason) {
    order.respond(new WatchMessage.Refused(header(), reason));
  }

  private ResponseHeader header() {
    return memberStatus.header(statePublisher.state().revision());
  }
}
