// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.service;

import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.cairn.apigrpc.call.CallEnvironment;
import io.cairn.apigrpc.call.StatusMapping;
import io.cairn.apigrpc.service.ServerStreamingCall.Source;
import io.cairn.apigrpc.wire.AuthMessages;
import io.cairn.apigrpc.wire.ClusterMessages;
import io.cairn.apigrpc.wire.GeneratedMessages;
import io.cairn.apigrpc.wire.LeaseMessages;
import io.cairn.apigrpc.wire.MaintenanceMessages;
import io.cairn.apigrpc.wire.Replies;
import io.cairn.apigrpc.wire.Reply;
import io.cairn.apiprotos.etcdserverpb.DefragmentRequest;
import io.cairn.apiprotos.etcdserverpb.HashRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseLeasesRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveRequest;
import io.cairn.apiprotos.etcdserverpb.SnapshotRequest;
import io.cairn.apiprotos.etcdserverpb.StatusRequest;
import io.cairn.internal.KvRequests;
import io.cairn.internal.coordination.Elections;
import io.cairn.internal.coordination.Locks;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.BackupStream;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchService;
import io.cairn.spi.store.WireCursor;
import io.grpc.ServerServiceDefinition;
import java.util.List;

/**
 * Defines the methods of etcd's gRPC services. Each definition names a request decoder, the store
 * operation to call, and a response encoder.
 */
public final class EtcdServices {

  public static final String INSPECTION = "cairn.Inspection";

  private EtcdServices() {}

  /** Returns all services, backed by {@code store}. */
  public static List<ServerServiceDefinition> of(StoreService store, CallEnvironment environment) {
    environment.serve(store);
    return List.of(
        kv(store.kv(), environment),
        watch(store.watch(), environment),
        lease(store.lease(), environment),
        cluster(store.cluster(), environment),
        maintenance(store.maintenance(), environment),
        auth(store.auth(), environment),
        inspection(store, environment),
        CoordinationServices.lock(new Locks(store), environment),
        CoordinationServices.election(new Elections(store), environment),
        HealthCalls.service(store, environment));
  }

  private static ServerServiceDefinition kv(KvService kv, CallEnvironment environment) {
    return new ServiceBuilder("etcdserverpb.KV", environment)
        .unary(
            "Range",
            message -> KvRequests.range(new WireCursor(message)),
            kv::rangeOfAnyLength,
            Replies::anyRangeResponse)
        .unary("Put", message -> KvRequests.put(new WireCursor(message)), kv::put, Replies::put)
        .unary(
            "DeleteRange",
            message -> KvRequests.delete(new WireCursor(message)),
            kv::delete,
            Replies::delete)
        .unary(
            "Txn",
            message -> KvRequests.txn(new WireCursor(message), kv.txnElementsMax()),
            kv::txn,
            Replies::txn)
        .unary(
            "Compact",
            message -> KvRequests.compact(new WireCursor(message)),
            kv::compact,
            Replies::header)
        .pulled(
            "RangeStream",
            message -> KvRequests.range(new WireCursor(message)),
            (caller, request) -> kv.rangeStream(caller, request).thenApply(EtcdServices::parts))
        .build();
  }

  /** The one method that etcd lacks. Its messages are not protobuf, and only cairnutl calls it. */
  private static ServerServiceDefinition inspection(
      StoreService store, CallEnvironment environment) {
    return new ServiceBuilder(INSPECTION, environment)
        .<Bytes, Bytes>unary(
            "Inspect",
            message -> message,
            store::inspect,
            message -> Reply.of(message.toByteArray()))
        .build();
  }

  private static ServerServiceDefinition watch(WatchService watch, CallEnvironment environment) {
    return new ServiceBuilder("etcdserverpb.Watch", environment)
        .bidirectional(
            "Watch", (shared, call, headers) -> new WatchCall(watch, shared, call, headers))
        .build();
  }

  private static ServerServiceDefinition lease(LeaseService leases, CallEnvironment environment) {
    return new ServiceBuilder("etcdserverpb.Lease", environment)
        .unary(
            "LeaseGrant",
            generated(LeaseGrantRequest.parser()),
            (caller, request) -> leases.grant(caller, request.getID(), request.getTTL()),
            LeaseMessages::granted)
        .unary("LeaseRevoke", LeaseMessages::revoke, leases::revoke, Replies::header)
        .bidirectional(
            "LeaseKeepAlive",
            (shared, call, headers) -> new KeepAliveCall(leases, shared, call, headers))
        .unary(
            "LeaseTimeToLive",
            generated(LeaseTimeToLiveRequest.parser()),
            (caller, request) -> leases.timeToLive(caller, request.getID(), request.getKeys()),
            LeaseMessages::timeToLive)
        .unary(
            "LeaseLeases",
            generated(LeaseLeasesRequest.parser()),
            (caller, request) -> leases.list(caller),
            LeaseMessages::leases)
        .build();
  }

  private static ServerServiceDefinition cluster(
      ClusterService cluster, CallEnvironment environment) {
    return new ServiceBuilder("etcdserverpb.Cluster", environment)
        .unary(
            "MemberAdd",
            ClusterMessages::add,
            (caller, request) ->
                cluster.add(caller, List.copyOf(request.getPeerURLsList()), request.getIsLearner()),
            ClusterMessages::added)
        .unary("MemberRemove", ClusterMessages::remove, cluster::remove, ClusterMessages::members)
        .unary(
            "MemberUpdate",
            ClusterMessages::update,
            (caller, request) ->
                cluster.update(caller, request.getID(), List.copyOf(request.getPeerURLsList())),
            ClusterMessages::members)
        .unary("MemberList", ClusterMessages::list, cluster::list, ClusterMessages::members)
        .unary(
            "MemberPromote", ClusterMessages::promote, cluster::promote, ClusterMessages::members)
        .build();
  }

  private static ServerServiceDefinition maintenance(
      MaintenanceService maintenance, CallEnvironment environment) {
    String noLeader = StatusMapping.textOf(new Reason.NoLeader());
    return new ServiceBuilder("etcdserverpb.Maintenance", environment)
        .unary(
            "Alarm",
            MaintenanceMessages::alarm,
            (caller, question) -> maintenance.alarm(caller, question.action(), question.alarm()),
            MaintenanceMessages::alarms)
        .unary(
            "Status",
            generated(StatusRequest.parser()),
            (caller, request) -> maintenance.status(caller),
            status -> MaintenanceMessages.status(status, noLeader))
        .unary(
            "Defragment",
            generated(DefragmentRequest.parser()),
            (caller, request) -> maintenance.defragment(caller),
            nothing -> new Reply(0))
        .unary(
            "Hash",
            generated(HashRequest.parser()),
            (caller, request) -> maintenance.hash(caller),
            MaintenanceMessages::hash)
        .unary(
            "HashKV", MaintenanceMessages::hashKv, maintenance::hashKv, MaintenanceMessages::hashKv)
        .pulled(
            "Snapshot",
            generated(SnapshotRequest.parser()),
            (caller, request) -> maintenance.backup(caller).thenApply(EtcdServices::chunks))
        .unary(
            "MoveLeader",
            MaintenanceMessages::moveLeader,
            maintenance::moveLeader,
            nothing -> new Reply(0))
        .unary(
            "Downgrade",
            MaintenanceMessages::downgrade,
            (caller, question) ->
                maintenance.downgrade(caller, question.action(), question.version()),
            MaintenanceMessages::downgrade)
        .build();
  }

  private static ServerServiceDefinition auth(AuthService auth, CallEnvironment environment) {
    ServiceBuilder service = new ServiceBuilder("etcdserverpb.Auth", environment);
    for (AuthMessages.Method method : AuthMessages.METHODS) {
      var _ =
          service.unary(
              method.name(), method.decoder()::apply, auth::execute, AuthMessages::result);
    }
    return service.build();
  }

  private static Source<RangeStream.Part> parts(RangeStream stream) {
    return new Source<>(stream::next, RangeStream.Part::last, Replies::rangePart, stream::close);
  }

  private static Source<BackupStream.Chunk> chunks(BackupStream stream) {
    return new Source<>(
        stream::next, BackupStream.Chunk::last, MaintenanceMessages::snapshot, stream::close);
  }

  private static <T extends Message> UnaryMethod.Decoder<T> generated(Parser<T> parser) {
    return message -> GeneratedMessages.parse(parser, message);
  }
}
