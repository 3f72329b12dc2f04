// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.internal.coordination.Withdrawal;
import io.cairn.kernel.lease.LeaseFacade;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.server.requests.StoreCall.Plain;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.interceptor.AsyncInterceptor;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.memory.MemoryCharge;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.WatchStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Identifies the sender of a request, and consults the interceptors in their order (I5, I7). */
@ThreadSafe
record InterceptorChain(List<Link> links, Callers callers, LeaseFacade leases, PacedCalls paced)
    implements StoreHook {
  /** One interceptor. Its faults are refusals, because the request has had no effect (I8). */
  record Link(
      AsyncInterceptor interceptor, int order, PluginCalls calls, PluginCalls.Errors errors) {
    Link(AsyncInterceptor interceptor, int order, PluginCalls calls) {
      this(
          interceptor,
          order,
          calls,
          new PluginCalls.Errors(
              Reason.Refused.class::isInstance,
              new Reason.Refused(Refusal.INTERNAL, calls + " failed; see the member's log"),
              new Reason.Refused(Refusal.UNAVAILABLE, calls + " timed out")));
    }

    CompletableFuture<Object> check(Request request) {
      return calls.call(workers -> interceptor.checkAsync(request, workers), errors);
    }
  }

  /** The memory of the futures and timers of a waiting request. */
  private static final int WAITING_BYTES = 1024;

  /** The memory of a key or value in a decoded request, excluding its bytes. */
  private static final int PART_BYTES = 64;

  /** This plugin delays requests on purpose. The delay of any other is slowness. */
  private static final String RATE_LIMIT = "rate-limit";

  @Override
  public <R> CompletionStage<R> around(
      Caller caller, StoreCall call, Supplier<CompletionStage<R>> next) {
    Function<Requester, Request> request = presented(caller, call);
    if (request == null || caller.call() instanceof Withdrawal) {
      return next.get();
    }
    CompletableFuture<Requester> admitted = admit(caller, request);
    return admitted.state() == Future.State.SUCCESS
        ? next.get()
        : StoreFutures.thenWrite(admitted, () -> next.get().toCompletableFuture());
  }

  @Override
  public WatchStream watch(Caller caller, WatchStream stream, Runnable wake) {
    return isLocal(caller) ? stream : new InterceptedWatch(stream, caller, wake, this);
  }

  /** Returns the sender once every interceptor has allowed the request. */
  CompletableFuture<Requester> admit(Caller caller, Function<Requester, Request> request) {
    return callers.known(
        caller, identity -> consultAll(caller, request.apply(requesterOf(caller, identity))));
  }

  /** Returns what the interceptors see of a call; null if it is not presented to them (I6). */
  private @Nullable Function<Requester, Request> presented(Caller caller, StoreCall call) {
    return switch (call) {
      case StoreCall.Keys(RangeRequest range) -> read(caller, range);
      case StoreCall.Keys(Operation write) -> sender -> Request.of(sender, write);
      case StoreCall.StreamedRead(RangeRequest range) -> read(caller, range);
      case StoreCall.Usage usage -> read(caller, RangeRequest.of(usage.range()));
      case StoreCall.Compact _ -> sender -> Request.of(sender, Request.Kind.COMPACT);
      case StoreCall.LeaseGrant(long ttl) -> sender -> Request.ofLeaseGrant(sender, ttl);
      case StoreCall.LeaseRevoke(long id) ->
          sender -> Request.ofLeaseRevoke(sender, id, range -> hasKeyIn(caller, id, range));
      case Plain.LEASE_QUERY, Plain.LEASE_LIST ->
          isLocal(caller) ? null : sender -> Request.of(sender, Request.Kind.LEASE_QUERY);
      case Plain.LEASE_RENEWAL, Plain.LARGE_REQUEST -> null;
      // A route admits its own calls, because its handler needs the sender.
      case StoreCall.Route _ -> null;
      case StoreCall.StreamedPart _, StoreCall.Auth _, StoreCall.Administration _ -> null;
    };
  }

  private static @Nullable Function<Requester, Request> read(Caller caller, RangeRequest range) {
    return isLocal(caller) ? null : sender -> Request.of(sender, range);
  }

  /** Fails with a refusal, so that an outage does not count as a fault of the plugin. */
  private CompletionStage<Boolean> hasKeyIn(Caller caller, long id, KeyRange range) {
    return leases
        .hasKeyIn(id, range, caller)
        .exceptionally(failure -> {
          throw Refusal.UNAVAILABLE.because(
              "the keys of the lease cannot be read: " + StoreFutures.cause(failure).getMessage());
        });
  }

  @SuppressWarnings("ReferenceEquality") // Only Caller.LOCAL stands for the process itself.
  private static boolean isLocal(Caller caller) {
    return caller == Caller.LOCAL;
  }

  /**
   * Charges the request for as long as an interceptor holds it. Most transports release their own
   * charge when the client leaves, so a client could otherwise leave any number of requests behind.
   */
  private CompletableFuture<Requester> consultAll(Caller caller, Request request) {
    CompletableFuture<Requester> decision = consult(0, caller, request);
    if (decision.isDone()) {
      return decision;
    }
    MemoryCharge charge = caller.call().memory().newLastingCharge();
    charge.add(bytesOf(request));
    CompletableFuture<Requester> released = new CompletableFuture<>();
    StoreFutures.relay(decision.whenComplete((_, _) -> charge.close()), released);
    return released;
  }

  /** The keys and values either have their own arrays, or are slices that keep one message. */
  private static long bytesOf(Request request) {
    List<Bytes> parts = new ArrayList<>();
    request.puts().forEach(put -> Collections.addAll(parts, put.key(), put.value()));
    request.deletes().forEach(range -> Collections.addAll(parts, range.key(), range.end()));
    request.reads().forEach(range -> Collections.addAll(parts, range.key(), range.end()));
    long own = 0;
    long message = 0;
    for (Bytes part : parts) {
      own += PART_BYTES + part.length();
      message = Math.max(message, part.array().length);
    }
    return WAITING_BYTES + Math.max(own, message);
  }

  private CompletableFuture<Requester> consult(int position, Caller caller, Request request) {
    if (position == links.size()) {
      return CompletableFuture.completedFuture(request.requester());
    }
    CompletableFuture<Object> decision = links.get(position).check(request);
    if (decision.state() == Future.State.SUCCESS) {
      return consult(position + 1, caller, request);
    }
    if (links.get(position).calls().name().equals(RATE_LIMIT)) {
      decision = decision.whenComplete((_, _) -> paced.release(caller.call()));
    }
    return StoreFutures.then(
        decision,
        _ ->
            caller.call().ended()
                ? StoreFutures.refused(new Reason.RequestCanceled())
                : consult(position + 1, caller, request));
  }

  private Requester requesterOf(Caller caller, Identity identity) {
    AccessView view = callers.view();
    UserRecord stored =
        view instanceof AccessDirectory users ? users.findUser(identity.user()) : null;
    List<String> roles = stored == null ? List.of() : stored.roles();
    if (!identity.roles().isEmpty()) {
      roles = Stream.concat(roles.stream(), identity.roles().stream()).distinct().toList();
    }
    return new Requester(
        identity.user(),
        roles,
        view.check(identity, new Access.Administer()) == null,
        Objects.requireNonNullElse(caller.certificateName(), ""),
        caller.call().remoteAddress(),
        isLocal(caller));
  }
}
