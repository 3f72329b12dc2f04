// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.lease.LeaseFacade;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.auth.Requester;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.interceptor.Request;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WatchStream;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;

/** A store whose requests on keys, watches and leases pass through the interceptors (I6). */
@ThreadSafe
record InterceptedStore(
    StoreService store,
    KvService kv,
    WatchService watch,
    LeaseService lease,
    ClusterService cluster,
    MaintenanceService maintenance,
    AuthService auth)
    implements StoreService {
  InterceptedStore(Kernel store, InterceptorChain chain) {
    this(
        store,
        new Keys(store.kv(), chain),
        new Watches(store.watch(), chain),
        new LeaseCalls(store.lease(), chain),
        store.cluster(),
        store.maintenance(),
        store.auth());
  }

  private static Function<Requester, Request> described(Operation operation) {
    return requester -> Request.of(requester, operation);
  }

  private static Function<Requester, Request> described(Request.Kind kind) {
    return requester -> Request.of(requester, kind);
  }

  private record Keys(KvService kv, InterceptorChain chain) implements KvService {
    @Override
    public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
      return chain.read(caller, described(request), () -> kv.range(caller, request));
    }

    @Override
    public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
        Caller caller, RangeRequest request) {
      return chain.read(caller, described(request), () -> kv.rangeOfAnyLength(caller, request));
    }

    @Override
    public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
      return chain.read(caller, described(request), () -> kv.rangeStream(caller, request));
    }

    @Override
    public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
      return chain.read(
          caller, described(RangeRequest.of(request.range())), () -> kv.usage(caller, request));
    }

    @Override
    public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
      return chain.read(
          caller, described(RangeRequest.of(request.range())), () -> kv.usage(caller, request));
    }

    @Override
    public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
      return chain.write(caller, described(request), () -> kv.put(caller, request));
    }

    @Override
    public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
      return chain.write(caller, described(request), () -> kv.delete(caller, request));
    }

    @Override
    public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
      return chain.write(caller, described(request), () -> kv.txn(caller, request));
    }

    @Override
    public int txnElementsMax() {
      return kv.txnElementsMax();
    }

    @Override
    public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
      return chain.write(
          caller, described(Request.Kind.COMPACT), () -> kv.compact(caller, request));
    }
  }

  private record Watches(WatchService watches, InterceptorChain chain) implements WatchService {
    @Override
    public WatchStream open(Caller caller, Runnable wake) {
      WatchStream stream = watches.open(caller, wake);
      return InterceptorChain.isLocal(caller)
          ? stream
          : new InterceptedWatch(stream, caller, wake, chain);
    }
  }

  private record LeaseCalls(LeaseFacade leases, InterceptorChain chain) implements LeaseService {
    @Override
    public CompletionStage<LeaseService.Granted> grant(Caller caller, long id, long ttlSeconds) {
      return chain.write(
          caller,
          requester -> Request.ofLeaseGrant(requester, ttlSeconds),
          () -> leases.grant(caller, id, ttlSeconds));
    }

    @Override
    public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
      return chain.write(
          caller,
          requester -> Request.ofLeaseRevoke(requester, id, range -> hasKeyIn(caller, id, range)),
          () -> leases.revoke(caller, id));
    }

    /** Fails with a refusal, so that an outage does not count as a fault of the plugin. */
    private CompletionStage<Boolean> hasKeyIn(Caller caller, long id, KeyRange range) {
      return leases
          .hasKeyIn(id, range, caller)
          .exceptionally(failure -> {
            throw Refusal.UNAVAILABLE.because(
                "the keys of the lease cannot be read: "
                    + StoreFutures.cause(failure).getMessage());
          });
    }

    @Override
    public CompletionStage<LeaseService.KeptAlive> keepAlive(Caller caller, long id) {
      return leases.keepAlive(caller, id);
    }

    @Override
    public LeaseService.Renewals open(Caller caller, Consumer<Reason> end) {
      return leases.open(caller, end);
    }

    @Override
    public CompletionStage<LeaseService.TimeToLive> timeToLive(
        Caller caller, long id, boolean keys) {
      return chain.read(
          caller, described(Request.Kind.LEASE_QUERY), () -> leases.timeToLive(caller, id, keys));
    }

    @Override
    public CompletionStage<LeaseService.Leases> list(Caller caller) {
      return chain.read(caller, described(Request.Kind.LEASE_QUERY), () -> leases.list(caller));
    }
  }

  @Override
  public boolean isServing() {
    return store.isServing();
  }

  @Override
  public CompletionStage<Bytes> inspect(Caller caller, Bytes request) {
    return store.inspect(caller, request);
  }
}
