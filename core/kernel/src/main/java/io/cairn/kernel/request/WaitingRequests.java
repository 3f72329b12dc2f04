// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The requests that wait for other members or for the disk. What they wait for may hang without an
 * error, so {@link #tick} bounds the wait from outside.
 */
@ThreadSafe
public final class WaitingRequests {
  /** The kinds of requests, by the way in which they may fail. */
  public enum Kind {
    READ,
    RENEWAL,
    WRITE
  }

  /** Connections use different lists, so that event loops rarely share a lock. */
  private static final int LISTS = 16;

  // The head of each circular list is also its lock. The oldest request follows the head.
  private final List<Node> heads = Stream.generate(Node::new).limit(LISTS).toList();

  // Written by the lane that ticks. A stale value makes a request look one tick older.
  private volatile long now;

  /** When reads last timed out. Only the lane that ticks uses this. */
  private long readsExpired = Integer.MIN_VALUE;

  /** Tracks a request until {@code result} completes. */
  public void add(Kind kind, Caller caller, CompletableFuture<?> result) {
    if (result.isDone()) {
      return;
    }
    Node head = heads.get(caller.call().remoteAddress().hashCode() & (LISTS - 1));
    Request request = new Request(head, kind, caller, result, now);
    synchronized (head) {
      request.previous = head.previous;
      request.next = head;
      head.previous.next = request;
      head.previous = request;
    }
    var _ = result.whenComplete(request);
  }

  /**
   * Fails the requests that should wait no longer. Only one lane may call this method.
   *
   * @param ticks the time since the last call
   * @param ticksMax the age at which a request times out
   * @return whether a request has waited since before the previous tick
   */
  public boolean tick(Availability availability, int ticks, long ticksMax) {
    long previous = now;
    now = previous + ticks;
    boolean isHealthy = availability.equals(Availability.FULL);
    boolean isSlow = false;
    List<Request> candidates = new ArrayList<>(0);
    for (Node head : heads) {
      synchronized (head) {
        for (Node node = head.next; node instanceof Request request; node = node.next) {
          isSlow |= request.since < previous;
          if (isHealthy && previous - request.since < ticksMax) {
            break;
          }
          candidates.add(request);
        }
      }
    }
    // As in etcd, a read that arrives behind an overdue one has a whole timeout after that one's.
    boolean mayReadsExpire = previous - readsExpired >= ticksMax;
    for (Request request : candidates) {
      boolean isOverdue =
          previous - request.since >= ticksMax && (request.kind != Kind.READ || mayReadsExpire);
      if (isOverdue && request.kind == Kind.READ) {
        readsExpired = previous;
      }
      Reason reason = isOverdue ? timedOut() : request.reasonToFail(availability);
      if (reason != null) {
        request.result.completeExceptionally(new StoreException(reason));
      }
    }
    return isSlow;
  }

  private static Reason timedOut() {
    return new Reason.TimedOut(Reason.TimedOut.Cause.NONE);
  }

  private static class Node {
    Node previous = this;
    Node next = this;
  }

  private static final class Request extends Node
      implements BiConsumer<@Nullable Object, @Nullable Throwable> {
    private final Node head;
    private final Kind kind;
    private final Caller caller;
    private final CompletableFuture<?> result;
    private final long since;

    Request(Node head, Kind kind, Caller caller, CompletableFuture<?> result, long since) {
      this.head = head;
      this.kind = kind;
      this.caller = caller;
      this.result = result;
      this.since = since;
    }

    @Nullable Reason reasonToFail(Availability availability) {
      return switch (kind) {
        // A member that is behind will complete the read, and a repeated one would wait anew.
        case READ -> availability.isServing() ? null : availability.refusalOfRequest(caller);
        case RENEWAL ->
            availability.divertsRenewalsOf(caller) ? Availability.USE_ANOTHER_MEMBER : null;
        // The write may still be applied. Only consensus knows whether it can be recalled.
        case WRITE -> null;
      };
    }

    @Override
    public void accept(@Nullable Object response, @Nullable Throwable failure) {
      synchronized (head) {
        previous.next = next;
        next.previous = previous;
        // A promoted node would otherwise keep its successors alive through young collections.
        previous = this;
        next = this;
      }
    }
  }
}
