// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.requests;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.server.requests.StoreCall.Plain;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchService;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * A store that describes each call as a {@link StoreCall}, and lets a hook make it. The list of
 * members, the list of alarms and the status bypass the hook.
 */
@ThreadSafe
public record HookedStore(
    KvService kv,
    WatchService watch,
    LeaseService lease,
    ClusterService cluster,
    MaintenanceService maintenance,
    AuthService auth,
    BiFunction<Caller, Bytes, CompletionStage<Bytes>> inspector,
    BooleanSupplier serving)
    implements StoreService {
  /** Puts {@code hook} around {@code store}. */
  public static StoreService of(StoreService store, StoreHook hook) {
    return of(store, hook, store::inspect);
  }

  /** Puts {@code hook} around {@code store}, and lets {@code inspector} serve {@link #inspect}. */
  public static StoreService of(
      StoreService store,
      StoreHook hook,
      BiFunction<Caller, Bytes, CompletionStage<Bytes>> inspector) {
    return new HookedStore(
        new Keys(store.kv(), hook),
        (caller, wake) -> hook.watch(caller, store.watch().open(caller, wake), wake),
        new LeaseCalls(store.lease(), hook),
        new Cluster(store.cluster(), hook),
        new Maintenance(store.maintenance(), hook),
        new Users(store.auth(), hook),
        inspector,
        store::isServing);
  }

  @Override
  public CompletionStage<Bytes> inspect(Caller caller, Bytes request) {
    return inspector.apply(caller, request);
  }

  @Override
  public boolean isServing() {
    return serving.getAsBoolean();
  }

  private static StoreCall administration(String method, String... arguments) {
    return new StoreCall.Administration(method, List.of(arguments));
  }

  private record Keys(KvService kv, StoreHook hook) implements KvService {
    @Override
    public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
      return hook.around(caller, new StoreCall.Keys(request), () -> kv.range(caller, request));
    }

    @Override
    public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
        Caller caller, RangeRequest request) {
      return hook.around(
          caller, new StoreCall.Keys(request), () -> kv.rangeOfAnyLength(caller, request));
    }

    @Override
    public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
      var part = new StoreCall.StreamedPart(request.range());
      return StoreFutures.then(
          hook.around(
              caller, new StoreCall.StreamedRead(request), () -> kv.rangeStream(caller, request)),
          parts -> CompletableFuture.completedFuture(new Parts(parts, caller, part, hook)));
    }

    @Override
    public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
      boolean namesKeys = request.sampleKeysMax() > 0 || request.writesMax() > 0;
      return hook.around(
          caller, new StoreCall.Usage(request.range(), namesKeys), () -> kv.usage(caller, request));
    }

    @Override
    public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
      var call = new StoreCall.Usage(request.range(), request.entriesMax() > 0);
      return hook.around(caller, call, () -> kv.usage(caller, request));
    }

    @Override
    public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
      return hook.around(caller, new StoreCall.Keys(request), () -> kv.put(caller, request));
    }

    @Override
    public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
      return hook.around(caller, new StoreCall.Keys(request), () -> kv.delete(caller, request));
    }

    @Override
    public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
      return hook.around(caller, new StoreCall.Keys(request), () -> kv.txn(caller, request));
    }

    @Override
    public int txnElementsMax() {
      return kv.txnElementsMax();
    }

    @Override
    public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
      return hook.around(
          caller, new StoreCall.Compact(request.revision()), () -> kv.compact(caller, request));
    }
  }

  private record Parts(RangeStream parts, Caller caller, StoreCall part, StoreHook hook)
      implements RangeStream {
    @Override
    public CompletionStage<Part> next() {
      return hook.around(caller, part, parts::next);
    }

    @Override
    public void close() {
      parts.close();
    }
  }

  private record LeaseCalls(LeaseService leases, StoreHook hook) implements LeaseService {
    @Override
    public CompletionStage<Granted> grant(Caller caller, long id, long ttlSeconds) {
      return hook.around(
          caller, new StoreCall.LeaseGrant(ttlSeconds), () -> leases.grant(caller, id, ttlSeconds));
    }

    @Override
    public CompletionStage<HeaderResult> revoke(Caller caller, long id) {
      return hook.around(caller, new StoreCall.LeaseRevoke(id), () -> leases.revoke(caller, id));
    }

    @Override
    public CompletionStage<KeptAlive> keepAlive(Caller caller, long id) {
      return hook.around(caller, Plain.LEASE_RENEWAL, () -> leases.keepAlive(caller, id));
    }

    @Override
    public Renewals open(Caller caller, Consumer<Reason> end) {
      Renewals renewals = leases.open(caller, end);
      return new Renewals() {
        @Override
        public CompletionStage<KeptAlive> keepAlive(long id) {
          return hook.around(caller, Plain.LEASE_RENEWAL, () -> renewals.keepAlive(id));
        }

        @Override
        public void close() {
          renewals.close();
        }
      };
    }

    @Override
    public CompletionStage<TimeToLive> timeToLive(Caller caller, long id, boolean keys) {
      return hook.around(caller, Plain.LEASE_QUERY, () -> leases.timeToLive(caller, id, keys));
    }

    @Override
    public CompletionStage<Leases> list(Caller caller) {
      return hook.around(caller, Plain.LEASE_LIST, () -> leases.list(caller));
    }
  }

  private record Cluster(ClusterService cluster, StoreHook hook) implements ClusterService {
    @Override
    public CompletionStage<Added> add(Caller caller, List<String> peerUrls, boolean learner) {
      StoreCall call = administration("MemberAdd", "peer_urls", String.join(",", peerUrls));
      return hook.around(caller, call, () -> cluster.add(caller, peerUrls, learner));
    }

    @Override
    public CompletionStage<Members> remove(Caller caller, long id) {
      StoreCall call = administration("MemberRemove", "member", MemberIds.text(id));
      return hook.around(caller, call, () -> cluster.remove(caller, id));
    }

    @Override
    public CompletionStage<Members> update(Caller caller, long id, List<String> peerUrls) {
      String urls = String.join(",", peerUrls);
      var call = administration("MemberUpdate", "member", MemberIds.text(id), "peer_urls", urls);
      return hook.around(caller, call, () -> cluster.update(caller, id, peerUrls));
    }

    @Override
    public CompletionStage<Members> promote(Caller caller, long id) {
      StoreCall call = administration("MemberPromote", "member", MemberIds.text(id));
      return hook.around(caller, call, () -> cluster.promote(caller, id));
    }

    @Override
    public CompletionStage<Members> list(Caller caller, boolean linearizable) {
      return cluster.list(caller, linearizable);
    }
  }

  private record Maintenance(MaintenanceService maintenance, StoreHook hook)
      implements MaintenanceService {
    @Override
    public CompletionStage<Alarms> alarm(Caller caller, Alarm.Action action, Alarm alarm) {
      if (action == Alarm.Action.GET) {
        return maintenance.alarm(caller, action, alarm);
      }
      StoreCall call = administration("Alarm", "action", action.name().toLowerCase(Locale.ROOT));
      return hook.around(caller, call, () -> maintenance.alarm(caller, action, alarm));
    }

    @Override
    public CompletionStage<Status> status(Caller caller) {
      return maintenance.status(caller);
    }

    @Override
    public CompletionStage<Void> defragment(Caller caller) {
      return hook.around(
          caller, administration("Defragment"), () -> maintenance.defragment(caller));
    }

    @Override
    public CompletionStage<Hash> hash(Caller caller) {
      return hook.around(caller, administration("Hash"), () -> maintenance.hash(caller));
    }

    @Override
    public CompletionStage<KvHash> hashKv(Caller caller, long revision) {
      return hook.around(
          caller, administration("HashKV"), () -> maintenance.hashKv(caller, revision));
    }

    @Override
    public CompletionStage<BackupStream> backup(Caller caller) {
      return hook.around(caller, administration("Snapshot"), () -> maintenance.backup(caller));
    }

    @Override
    public CompletionStage<Void> moveLeader(Caller caller, long target) {
      StoreCall call = administration("MoveLeader", "member", MemberIds.text(target));
      return hook.around(caller, call, () -> maintenance.moveLeader(caller, target));
    }

    @Override
    public CompletionStage<Downgrade> downgrade(
        Caller caller, DowngradeAction action, String version) {
      String name = action.name().toLowerCase(Locale.ROOT);
      StoreCall call = administration("Downgrade", "action", name, "version", version);
      return hook.around(caller, call, () -> maintenance.downgrade(caller, action, version));
    }
  }

  private record Users(AuthService auth, StoreHook hook) implements AuthService {
    @Override
    public CompletionStage<AuthResult> execute(Caller caller, AuthRequest request) {
      return hook.around(caller, new StoreCall.Auth(request), () -> auth.execute(caller, request));
    }

    @Override
    public CompletionStage<?> authorizeLargeRequest(Caller caller) {
      return hook.around(caller, Plain.LARGE_REQUEST, () -> auth.authorizeLargeRequest(caller));
    }

    @Override
    public CompletionStage<AuthResult> authorizeSetting(
        Caller caller, String setting, String value) {
      StoreCall call = administration("Configure", "setting", setting, "value", value);
      return hook.around(caller, call, () -> auth.authorizeSetting(caller, setting, value));
    }
  }
}
