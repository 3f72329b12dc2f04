// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.wrong;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeRequest;
import io.cairn.apiprotos.etcdserverpb.LeaseRevokeResponse;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.v3electionpb.CampaignRequest;
import io.cairn.apiprotos.v3electionpb.CampaignResponse;
import io.cairn.apiprotos.v3electionpb.LeaderResponse;
import io.cairn.apiprotos.v3lockpb.LockRequest;
import io.cairn.apiprotos.v3lockpb.LockResponse;
import java.util.List;
import java.util.function.BiFunction;

/** Faults of locks and elections. */
final class QueueFaults {
  private QueueFaults() {}

  /** Requests of this type are acknowledged and not executed. */
  static Fault ignored(Class<? extends Message> type, Message response) {
    return replacing(type, (_, _) -> response);
  }

  static Fault revocationIgnored() {
    return ignored(LeaseRevokeRequest.class, LeaseRevokeResponse.getDefaultInstance());
  }

  static Fault lockWithAnotherLease() {
    return replacing(
        LockRequest.class, (lock, right) -> right.ask(lock.toBuilder().setLease(0).build()));
  }

  static Fault lockDoesNotWait() {
    return replacing(
        LockRequest.class,
        (lock, right) ->
            LockResponse.newBuilder()
                .setKey(enqueue(right, lock.getName(), lock.getLease()))
                .build());
  }

  static Fault campaignDoesNotWait() {
    return replacing(
        CampaignRequest.class,
        (campaign, right) -> {
          CampaignResponse.Builder won = CampaignResponse.newBuilder();
          won.getLeaderBuilder().setKey(enqueue(right, campaign.getName(), campaign.getLease()));
          return won.build();
        });
  }

  static Fault valueOfCandidateLost() {
    return replacing(
        CampaignRequest.class,
        (campaign, right) -> right.ask(campaign.toBuilder().clearValue().build()));
  }

  static Fault observersSeeEverythingTwice() {
    return new Fault() {
      @Override
      public List<Message> responses(Message response) {
        return response instanceof LeaderResponse ? List.of(response, response) : List.of(response);
      }
    };
  }

  private static ByteString enqueue(Fault.Right right, ByteString name, long lease) {
    ByteString key = name.concat(ByteString.copyFromUtf8("/" + Long.toHexString(lease)));
    var _ = right.others().kv().put(PutRequest.newBuilder().setKey(key).setLease(lease).build());
    return key;
  }

  private static <Q extends Message> Fault replacing(
      Class<Q> type, BiFunction<Q, Fault.Right, Message> wrong) {
    return new Fault() {
      @Override
      public Message answer(Message request, Right right) {
        return type.isInstance(request)
            ? wrong.apply(type.cast(request), right)
            : right.ask(request);
      }
    };
  }
}
