// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.CompactionRequest;
import io.cairn.apiprotos.etcdserverpb.CompactionResponse;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseGrantResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseKeepAliveRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseKeepAliveResponse;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseTimeToLiveResponse;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The client for one test. The client talks to one member and has a unique key prefix. Closing the
 * client removes everything that the test created. Only the test's thread uses the client.
 */
public final class Client implements AutoCloseable {
  private static final int AHEAD_MAX = 64;

  private final List<Endpoint> endpoints;
  private final boolean authenticates;
  private final int turn;
  private final ByteString prefix;
  private final Duration timeout;
  private final Deque<Runnable> toClose;

  Client(
      List<Endpoint> endpoints,
      boolean authenticates,
      int turn,
      ByteString prefix,
      Duration timeout) {
    this(endpoints, authenticates, turn, prefix, timeout, new ArrayDeque<>());
  }

  private Client(
      List<Endpoint> endpoints,
      boolean authenticates,
      int turn,
      ByteString prefix,
      Duration timeout,
      Deque<Runnable> toClose) {
    this.endpoints = List.copyOf(endpoints);
    this.authenticates = authenticates;
    this.turn = turn;
    this.prefix = prefix;
    this.timeout = timeout;
    this.toClose = toClose;
  }

  /** Returns the connection to the member that this client uses. */
  Endpoint endpoint() {
    return endpoints.get(turn % endpoints.size());
  }

  /**
   * Returns a client with the same key prefix. If several endpoints are being tested, that client
   * talks to a different member.
   */
  public Client elsewhere() {
    return new Client(endpoints, authenticates, turn + 1, prefix, timeout, toClose);
  }

  /** Whether the server has authentication enabled. */
  boolean authenticates() {
    return authenticates;
  }

  /** The number of endpoints being tested. */
  public int members() {
    return endpoints.size();
  }

  /**
   * Returns {@code name} with this test's prefix prepended. No other test or client uses the
   * resulting key.
   */
  public ByteString key(String name) {
    return prefix.concat(Requests.bytes(name));
  }

  /** The time to wait for expected events. */
  public Duration patience() {
    return timeout;
  }

  /** The prefix that all of this test's keys share. */
  public ByteString prefix() {
    return prefix;
  }

  /** Sets a key and returns the response. */
  public PutResponse put(ByteString key, String value) {
    return put(Requests.put(key, value));
  }

  /** Sets a key. */
  public PutResponse put(PutRequest.Builder request) {
    return endpoint().kv().put(request.build());
  }

  /** Sends a range request. */
  public RangeResponse range(RangeRequest.Builder request) {
    return endpoint().kv().range(request.build());
  }

  /** Reads all keys of this test. */
  public RangeResponse all() {
    return range(Requests.rangeOf(prefix));
  }

  /** Reads one key. */
  public Optional<KeyValue> get(ByteString key) {
    return range(Requests.range(key)).getKvsList().stream().findFirst();
  }

  /** Sends a delete request. */
  public DeleteRangeResponse delete(DeleteRangeRequest.Builder request) {
    return endpoint().kv().deleteRange(request.build());
  }

  /** Executes a transaction. */
  public TxnResponse txn(TxnRequest.Builder request) {
    return endpoint().kv().txn(request.build());
  }

  /** Compacts the history of the whole store. */
  public CompactionResponse compact(long revision) {
    return endpoint()
        .kv()
        .compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /** The latest revision of the store. */
  public long revision() {
    return range(Requests.range(prefix).setCountOnly(true)).getHeader().getRevision();
  }

  /** Grants a lease that is revoked after the test, and returns its id. */
  public long lease(long ttlSeconds) {
    return grant(LeaseGrantRequest.newBuilder().setTTL(ttlSeconds)).getID();
  }

  /** Grants a lease that is revoked after the test. */
  public LeaseGrantResponse grant(LeaseGrantRequest.Builder request) {
    LeaseGrantResponse granted = endpoint().lease().leaseGrant(request.build());
    long id = granted.getID();
    toClose.push(() -> endLease(id));
    return granted;
  }

  /** Revokes a lease. */
  public void revoke(long id) {
    var _ = endpoint().lease().leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build());
  }

  /** Queries a lease's remaining time to live and the keys attached to the lease. */
  public LeaseTimeToLiveResponse timeToLive(long id) {
    return endpoint()
        .lease()
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
  }

  /** Opens a watch stream. */
  public Watchers watchers() {
    Watchers watchers = new Watchers(endpoint(), timeout);
    toClose.push(watchers::close);
    return watchers;
  }

  /**
   * Opens a watch stream that is read only when the test asks for a response. The stream has its
   * own connection, so that it does not block other streams.
   */
  Watchers pausedWatchers() {
    Endpoint unshared = endpoint().unshared();
    toClose.push(unshared::close);
    Watchers watchers = new Watchers(unshared, timeout, 1);
    toClose.push(watchers::close);
    return watchers;
  }

  /** Opens a lease keep-alive stream. */
  StreamCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals() {
    StreamCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals =
        StreamCall.open(AHEAD_MAX, timeout, endpoint().leaseStreams()::leaseKeepAlive);
    toClose.push(renewals::close);
    return renewals;
  }

  /**
   * Registers {@code cleanup} to run after the test. Cleanups run in reverse order of registration.
   */
  void afterwards(Runnable cleanup) {
    toClose.push(cleanup);
  }

  /** Discards the tokens, so that the next call to each member logs in again. */
  void forgetTokens() {
    endpoints.forEach(Endpoint::forgetToken);
  }

  /**
   * Returns a client that sends {@code token}, or no token if it is null. The keys and the member
   * stay the same.
   */
  Client withToken(@Nullable String token) {
    return new Client(
        List.of(endpoint().withToken(() -> token)), authenticates, 0, prefix, timeout, toClose);
  }

  private void endLease(long id) {
    try {
      revoke(id);
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw e;
      }
    }
  }

  /** Closes the streams, revokes the leases and deletes the keys of the test. */
  @Override
  public void close() {
    while (!toClose.isEmpty()) {
      toClose.pop().run();
    }
    var _ = delete(Requests.deleteOf(prefix));
    awaitOtherMembers();
  }

  /**
   * Waits until every member has applied the writes of this test. Otherwise the next test could
   * create a watcher on a lagging member, and receive the events of these writes.
   */
  private void awaitOtherMembers() {
    Client member = this;
    for (int i = 1; i < members(); i++) {
      member = member.elsewhere();
      var _ = member.revision(); // A linearizable read.
    }
  }
}
