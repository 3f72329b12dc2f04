// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.AuthGrpc;
import io.cairn.apiprotos.etcdserverpb.AuthenticateRequest;
import io.cairn.apiprotos.etcdserverpb.ClusterGrpc;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVResponse;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrpc;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveResponse;
import io.cairn.apiprotos.etcdserverpb.MaintenanceGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.WatchGrpc;
import io.cairn.apiprotos.v3electionpb.ElectionGrpc;
import io.cairn.apiprotos.v3lockpb.LockGrpc;
import io.cairn.conformancetests.protocol.RawMessages;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;

/**
 * A bare connection to a server. It has the stubs for any request, including those that client
 * libraries would not send, and a method for each request that many tests need.
 */
public final class GrpcClient implements AutoCloseable {
  private static final long SECONDS_MAX = 120;

  private final ManagedChannel connection;
  private final Channel channel;

  GrpcClient(int port) {
    this("127.0.0.1", port);
  }

  /** Creates a client that connects on first use. */
  public GrpcClient(String host, int port) {
    this.connection =
        NettyChannelBuilder.forAddress(host, port)
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    this.channel = connection;
  }

  private GrpcClient(ManagedChannel connection, Channel channel) {
    this.connection = connection;
    this.channel = channel;
  }

  /** Returns a client that shares this connection and sends {@code token} with every call. */
  GrpcClient as(String token) {
    return withHeader("token", token);
  }

  /** Returns a client that shares this connection and sends a header with every call. */
  public GrpcClient withHeader(String name, String value) {
    Metadata metadata = new Metadata();
    metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    return new GrpcClient(
        connection,
        ClientInterceptors.intercept(
            connection, MetadataUtils.newAttachHeadersInterceptor(metadata)));
  }

  /** Resets the connection backoff, so that the next request tries to connect immediately. */
  public void reconnect() {
    connection.resetConnectBackoff();
  }

  public KVGrpc.KVBlockingStub kv() {
    return kv(TimeUnit.SECONDS.toMillis(SECONDS_MAX));
  }

  /** Returns a stub with a deadline of {@code millisMax}. */
  public KVGrpc.KVBlockingStub kv(long millisMax) {
    return KVGrpc.newBlockingStub(channel).withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
  }

  /** Returns a stub for concurrent requests, without a deadline. */
  public KVGrpc.KVFutureStub kvFuture() {
    return KVGrpc.newFutureStub(channel);
  }

  public HealthGrpc.HealthBlockingStub health() {
    return HealthGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
  }

  public WatchGrpc.WatchStub watch() {
    return WatchGrpc.newStub(channel);
  }

  public ClusterGrpc.ClusterBlockingStub cluster() {
    return ClusterGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
  }

  /** Returns a client on the same connection that is logged in as {@code user}. */
  public GrpcClient login(String user, String password) {
    var request = AuthenticateRequest.newBuilder().setName(user).setPassword(password).build();
    return as(auth().authenticate(request).getToken());
  }

  public AuthGrpc.AuthBlockingStub auth() {
    return AuthGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
  }

  public LeaseGrpc.LeaseBlockingStub lease() {
    return LeaseGrpc.newBlockingStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
  }

  public LeaseGrpc.LeaseStub leaseStreams() {
    return LeaseGrpc.newStub(channel).withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS);
  }

  public LockGrpc.LockBlockingStub lock() {
    return LockGrpc.newBlockingStub(channel);
  }

  public ElectionGrpc.ElectionBlockingStub election() {
    return ElectionGrpc.newBlockingStub(channel);
  }

  public MaintenanceGrpc.MaintenanceBlockingStub maintenance() {
    return maintenance(TimeUnit.SECONDS.toMillis(SECONDS_MAX));
  }

  /** Returns a stub with a deadline of {@code millisMax}. */
  public MaintenanceGrpc.MaintenanceBlockingStub maintenance(long millisMax) {
    return MaintenanceGrpc.newBlockingStub(channel)
        .withDeadlineAfter(millisMax, TimeUnit.MILLISECONDS);
  }

  /** Puts a key, and returns the new revision. */
  public long put(ByteString key, ByteString value) {
    var request = PutRequest.newBuilder().setKey(key).setValue(value).build();
    return kv().put(request).getHeader().getRevision();
  }

  /** Puts a value of this many zeros, and returns the new revision. */
  public long putZeros(String key, int bytes) {
    return put(ByteString.copyFromUtf8(key), ByteString.copyFrom(new byte[bytes]));
  }

  /** Puts an empty value with a lease. */
  public void attach(String key, long lease) {
    kv().put(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setLease(lease).build());
  }

  public RangeResponse get(String key) {
    return get(ByteString.copyFromUtf8(key));
  }

  public RangeResponse get(ByteString key) {
    return kv().range(RangeRequest.newBuilder().setKey(key).build());
  }

  public RangeResponse getAll() {
    ByteString zero = ByteString.copyFrom(new byte[1]);
    return kv().range(RangeRequest.newBuilder().setKey(zero).setRangeEnd(zero).build());
  }

  public void delete(String key) {
    kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build());
  }

  /** Compacts the history, and waits until its records are deleted. */
  public void compact(long revision) {
    kv().compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  public HashKVResponse hash(long revision) {
    return maintenance().hashKV(HashKVRequest.newBuilder().setRevision(revision).build());
  }

  /** Grants a lease, and returns the ID that the server has chosen. */
  public long grant(long seconds) {
    return lease().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(seconds).build()).getID();
  }

  public void grant(long id, long seconds) {
    lease().leaseGrant(LeaseGrantRequest.newBuilder().setID(id).setTTL(seconds).build());
  }

  public void revoke(long id) {
    lease().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  /** Describes a lease, with its keys. */
  public LeaseTimeToLiveResponse timeToLive(long id) {
    var request = LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    return lease().leaseTimeToLive(request);
  }

  /** Calls {@code method}, such as {@code etcdserverpb.KV/Put}, with arbitrary bytes. */
  byte[] call(String method, byte[] request) {
    return ClientCalls.blockingUnaryCall(
        channel,
        RawMessages.unary(method),
        CallOptions.DEFAULT.withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS),
        request);
  }

  @Override
  public void close() {
    connection.shutdownNow();
  }
}
