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
 * The client of one test. It uses one member and its own part of the key space, and removes
 * everything that the test created. Only the test's thread uses the client.
 */
public final class Client implements AutoCloseable {
  private static final int AHEAD_MAX = 64;

  private final List<Endpoint> endpoints;
  private final boolean authenticates;
  private final int turn;
  private final ByteString prefix;
  private final Duration patience;
  private final Deque<Runnable> toClose;

  Client(
      List<Endpoint> endpoints,
      boolean authenticates,
      int turn,
      ByteString prefix,
      Duration patience) {
    this(endpoints, authenticates, turn, prefix, patience, new ArrayDeque<>());
  }

  private Client(
      List<Endpoint> endpoints,
      boolean authenticates,
      int turn,
      ByteString prefix,
      Duration patience,
      Deque<Runnable> toClose) {
    this.endpoints = List.copyOf(endpoints);
    this.authenticates = authenticates;
    this.turn = turn;
    this.prefix = prefix;
    this.patience = patience;
    this.toClose = toClose;
  }

  /** The member. */
  Endpoint endpoint() {
    return endpoints.get(turn % endpoints.size());
  }

  /** A client for the same keys through another member, if the run has several endpoints. */
  public Client elsewhere() {
    return new Client(endpoints, authenticates, turn + 1, prefix, patience, toClose);
  }

  /** Whether the server has authentication enabled. */
  boolean authenticates() {
    return authenticates;
  }

  /** The number of endpoints of the run. */
  public int members() {
    return endpoints.size();
  }

  /** A key that no other test or client uses. */
  public ByteString key(String name) {
    return prefix.concat(Requests.bytes(name));
  }

  /** The time to wait for expected events. */
  public Duration patience() {
    return patience;
  }

  /** The prefix of all keys of this test. */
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

  /** The time to live of a lease, and its keys. */
  public LeaseTimeToLiveResponse timeToLive(long id) {
    return endpoint()
        .lease()
        .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build());
  }

  /** Opens a stream of watchers. */
  public Watchers watchers() {
    Watchers watchers = new Watchers(endpoint(), patience);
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
    Watchers watchers = new Watchers(unshared, patience, 1);
    toClose.push(watchers::close);
    return watchers;
  }

  /** Opens a stream of renewals. */
  StreamCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals() {
    StreamCall<LeaseKeepAliveRequest, LeaseKeepAliveResponse> renewals =
        StreamCall.open(AHEAD_MAX, patience, endpoint().leaseStreams()::leaseKeepAlive);
    toClose.push(renewals::close);
    return renewals;
  }

  /** Runs {@code cleanup} after the test, before the cleanups that were added earlier. */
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
        List.of(endpoint().withToken(() -> token)), authenticates, 0, prefix, patience, toClose);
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
   * Waits until every member has applied the writes of this test. A watcher of the next test starts
   * at its member's current revision, and could otherwise receive the events of these writes.
   */
  private void awaitOtherMembers() {
    Client member = this;
    for (int i = 1; i < members(); i++) {
      member = member.elsewhere();
      var _ = member.revision(); // A linearizable read.
    }
  }
}
