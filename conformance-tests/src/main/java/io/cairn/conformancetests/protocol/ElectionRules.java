// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Refusals.assertRefused;
import static io.cairn.conformancetests.protocol.Waiting.keyOf;
import static io.cairn.conformancetests.protocol.Waiting.responseOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.cairn.apiprotos.v3electionpb.CampaignRequest;
import io.cairn.apiprotos.v3electionpb.CampaignResponse;
import io.cairn.apiprotos.v3electionpb.LeaderKey;
import io.cairn.apiprotos.v3electionpb.LeaderRequest;
import io.cairn.apiprotos.v3electionpb.LeaderResponse;
import io.cairn.apiprotos.v3electionpb.ProclaimRequest;
import io.cairn.apiprotos.v3electionpb.ProclaimResponse;
import io.cairn.apiprotos.v3electionpb.ResignRequest;
import io.cairn.conformancetests.report.TestsRule;
import io.grpc.Status.Code;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/** The rules for the Election service. */
@ProtocolRules
final class ElectionRules {
  @Test
  @TestsRule("ELECT-1")
  @RuleText("the first candidate becomes the leader, and Leader returns its key and value")
  void theFirstCandidateLeads(Client client) throws Exception {
    LeaderKey won = lead(client, "first");

    KeyValue leader = leader(client.elsewhere());

    assertThat(won.getName()).isEqualTo(name(client));
    assertThat(leader.getKey())
        .isEqualTo(won.getKey())
        .isEqualTo(keyOf(name(client), won.getLease()));
    assertThat(leader.getCreateRevision()).isEqualTo(won.getRev());
    assertThat(leader.getValue().toStringUtf8()).isEqualTo("first");
  }

  @Test
  @TestsRule("ELECT-2")
  @RuleText("Leader is refused while there is no candidate")
  void noCandidateMeansNoLeader(Client client) throws Exception {
    assertRefused(Code.UNKNOWN, "election: no leader", () -> leader(client));
  }

  @Test
  @TestsRule("ELECT-3")
  @RuleText("the next candidate waits until the leader resigns")
  void theNextCandidateWaits(Client client) throws Exception {
    LeaderKey first = lead(client, "first");
    Future<CampaignResponse> second = enqueue(client.elsewhere(), "second");
    assertThat(leader(client).getKey()).isEqualTo(first.getKey());

    resign(client, first);

    assertThat(responseOf(client, second).getLeader().getKey()).isEqualTo(leader(client).getKey());
  }

  @Test
  @TestsRule("ELECT-4")
  @RuleText("Proclaim changes the value of the leader, and is refused for a former leader")
  void onlyTheLeaderProclaims(Client client) throws Exception {
    LeaderKey first = lead(client, "first");

    var _ = proclaim(client, first, "changed");

    assertThat(leader(client).getValue().toStringUtf8()).isEqualTo("changed");
    resign(client, first);
    assertRefused(Code.UNKNOWN, "election: not leader", () -> proclaim(client, first, "late"));
  }

  @Test
  @TestsRule("ELECT-5")
  @RuleText("Observe reports the leader, its proclamations and its successor, in order")
  void observersFollowTheLeader(Client client) throws Exception {
    LeaderKey first = lead(client, "first");
    try (StreamCall<LeaderRequest, LeaderResponse> observed =
        StreamCall.observe(
            client.patience(),
            responses ->
                client
                    .elsewhere()
                    .endpoint()
                    .electionStreams()
                    .observe(election(client), responses))) {
      assertThat(observed.next().getKv().getValue().toStringUtf8()).isEqualTo("first");
      var _ = enqueue(client, "second");

      var _ = proclaim(client, first, "changed");
      assertThat(observed.next().getKv().getValue().toStringUtf8()).isEqualTo("changed");

      resign(client, first);
      assertThat(observed.next().getKv().getValue().toStringUtf8()).isEqualTo("second");
    }
  }

  @Test
  @TestsRule("ELECT-6")
  @RuleText("when the leader's lease ends, the next candidate becomes the leader")
  void leadershipEndsWithItsLease(Client client) throws Exception {
    LeaderKey first = lead(client, "first");
    Future<CampaignResponse> second = enqueue(client.elsewhere(), "second");

    client.revoke(first.getLease());

    assertThat(responseOf(client, second).getLeader().getKey()).isEqualTo(leader(client).getKey());
  }

  private static ByteString name(Client client) {
    return client.key("election");
  }

  private static LeaderRequest election(Client client) {
    return LeaderRequest.newBuilder().setName(name(client)).build();
  }

  private static Future<CampaignResponse> campaign(Client client, long lease, String value) {
    return client
        .endpoint()
        .elections()
        .campaign(
            CampaignRequest.newBuilder()
                .setName(name(client))
                .setLease(lease)
                .setValue(Requests.bytes(value))
                .build());
  }

  private static LeaderKey lead(Client client, String value) throws Exception {
    return responseOf(client, campaign(client, client.lease(Waiting.TTL_SECONDS), value))
        .getLeader();
  }

  private static Future<CampaignResponse> enqueue(Client client, String value) {
    long lease = client.lease(Waiting.TTL_SECONDS);
    return Waiting.enqueue(
        client, keyOf(name(client), lease), () -> campaign(client, lease, value));
  }

  private static KeyValue leader(Client client) throws Exception {
    return responseOf(client, client.endpoint().elections().leader(election(client))).getKv();
  }

  private static ProclaimResponse proclaim(Client client, LeaderKey leader, String value)
      throws Exception {
    return responseOf(
        client,
        client
            .endpoint()
            .elections()
            .proclaim(
                ProclaimRequest.newBuilder()
                    .setLeader(leader)
                    .setValue(Requests.bytes(value))
                    .build()));
  }

  private static void resign(Client client, LeaderKey leader) throws Exception {
    var _ =
        responseOf(
            client,
            client
                .endpoint()
                .elections()
                .resign(ResignRequest.newBuilder().setLeader(leader).build()));
  }
}
