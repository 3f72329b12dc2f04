// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import static io.cairn.apigrpc.wire.GeneratedMessages.bytes;
import static io.cairn.apigrpc.wire.GeneratedMessages.parse;
import static io.cairn.apigrpc.wire.GeneratedMessages.reply;
import static io.cairn.apigrpc.wire.GeneratedMessages.slice;

import io.cairn.apiprotos.v3electionpb.CampaignRequest;
import io.cairn.apiprotos.v3electionpb.CampaignResponse;
import io.cairn.apiprotos.v3electionpb.LeaderKey;
import io.cairn.apiprotos.v3electionpb.LeaderRequest;
import io.cairn.apiprotos.v3electionpb.ProclaimRequest;
import io.cairn.apiprotos.v3electionpb.ResignRequest;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.apiprotos.v3lockpb.LockResponse;
import io.cairn.apiprotos.v3lockpb.UnlockRequest;
import io.cairn.internal.coordination.Elections.Leader;
import io.cairn.internal.coordination.Elections.Term;
import io.cairn.internal.coordination.Elections.Won;
import io.cairn.internal.coordination.Locks.Held;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.OperationResult;
import org.jspecify.annotations.Nullable;

/** Reads and writes the messages of etcd's Lock and Election services. */
public final class CoordinationMessages {
  private CoordinationMessages() {}

  /**
   * A request to acquire a lock or to campaign in an election. For an election, {@code value} is
   * the leader's initial value.
   */
  public record Contention(Bytes name, long lease, Bytes value) {}

  /** A proclaim or resign request from the leader of an election. */
  public record LeaderAction(@Nullable Term term, Bytes value) {}

  /** Reads a {@code LockRequest}. */
  public static Contention lock(Bytes message) {
    LockRequest request = parse(LockRequest.parser(), message);
    return new Contention(slice(request.getName()), request.getLease(), Bytes.EMPTY);
  }

  /** Writes a {@code LockResponse}. */
  public static Reply locked(Held lock) {
    return reply(
        LockResponse.newBuilder()
            .setHeader(GeneratedMessages.header(lock.header()))
            .setKey(bytes(lock.key()))
            .build());
  }

  /** Reads an {@code UnlockRequest} and returns the lock's key. */
  public static Bytes unlock(Bytes message) {
    return slice(parse(UnlockRequest.parser(), message).getKey());
  }

  /** Writes a response with only a header. */
  public static Reply header(OperationResult result) {
    Reply out = new Reply(64);
    Replies.header(out, result.header());
    return out;
  }

  /** Reads a {@code CampaignRequest}. */
  public static Contention campaign(Bytes message) {
    CampaignRequest request = parse(CampaignRequest.parser(), message);
    return new Contention(slice(request.getName()), request.getLease(), slice(request.getValue()));
  }

  /** Writes a {@code CampaignResponse}. */
  public static Reply won(Won won) {
    Term term = won.term();
    return reply(
        CampaignResponse.newBuilder()
            .setHeader(GeneratedMessages.header(won.header()))
            .setLeader(
                LeaderKey.newBuilder()
                    .setName(bytes(term.name()))
                    .setKey(bytes(term.key()))
                    .setRev(term.revision())
                    .setLease(term.lease()))
            .build());
  }

  /** Reads a {@code ProclaimRequest}. */
  public static LeaderAction proclaim(Bytes message) {
    ProclaimRequest request = parse(ProclaimRequest.parser(), message);
    return new LeaderAction(
        request.hasLeader() ? term(request.getLeader()) : null, slice(request.getValue()));
  }

  /** Reads a {@code ResignRequest}. */
  public static LeaderAction resign(Bytes message) {
    ResignRequest request = parse(ResignRequest.parser(), message);
    return new LeaderAction(request.hasLeader() ? term(request.getLeader()) : null, Bytes.EMPTY);
  }

  private static Term term(LeaderKey key) {
    return new Term(slice(key.getName()), slice(key.getKey()), key.getRev(), key.getLease());
  }

  /** Reads a {@code LeaderRequest} and returns the election's name. */
  public static Bytes leader(Bytes message) {
    return slice(parse(LeaderRequest.parser(), message).getName());
  }

  /** Writes a {@code LeaderResponse}. */
  public static Reply leader(Leader leader) {
    Reply out = new Reply(64);
    out.presentBytes(2, KeyValueFormat.encode(leader.kv()));
    Replies.header(out, leader.header());
    return out;
  }
}
