// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static io.cairn.conformancetests.protocol.Refusals.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberAddRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListResponse;
import io.cairn.apiprotos.etcdserverpb.MemberPromoteRequest;
import io.cairn.apiprotos.etcdserverpb.MemberRemoveRequest;
import io.cairn.apiprotos.etcdserverpb.MemberUpdateRequest;
import io.cairn.conformancetests.report.TestsRule;
import io.grpc.Status.Code;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The rules of the Cluster service. The tests attempt only those membership changes that the server
 * must refuse.
 */
@ProtocolRules
final class ClusterRules {
  private static final long UNKNOWN_MEMBER = 0x5712_a46e_12L;

  private static MemberListResponse members(Client client) {
    return client
        .endpoint()
        .cluster()
        .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
  }

  @Test
  @TestsRule("CLUSTER-1")
  @RuleText(
      "the member list has every member once, including the responding one, ordered by ID, with"
          + " names and URLs")
  void listHasEveryMember(Client client) {
    MemberListResponse response = members(client);

    List<Member> members = response.getMembersList();
    assertThat(members).hasSizeGreaterThanOrEqualTo(client.members());
    assertThat(members).extracting(Member::getID).doesNotHaveDuplicates();
    assertThat(members)
        .extracting(Member::getID)
        .isSortedAccordingTo(Long::compareUnsigned)
        .contains(response.getHeader().getMemberId());
    assertThat(members)
        .allSatisfy(member -> {
          assertThat(member.getName()).isNotEmpty();
          assertThat(member.getPeerURLsList()).isNotEmpty();
          assertThat(member.getClientURLsList()).isNotEmpty();
        });
  }

  @Test
  @TestsRule("CLUSTER-2")
  @RuleText("all members return the same member list")
  void everyMemberKnowsTheSame(Client client) {
    assertThat(members(client.elsewhere()).getMembersList())
        .isNotEmpty()
        .isEqualTo(members(client).getMembersList());
  }

  @Test
  @TestsRule("CLUSTER-3")
  @RuleText("response headers of the cluster service have no revision")
  void headersTellNoRevision(Client client) {
    var header = members(client).getHeader();

    assertThat(header.getRevision()).isZero();
    assertThat(header.getRaftTerm()).isPositive();
    assertThat(header.getClusterId()).isNotZero();
  }

  @Test
  @TestsRule("CLUSTER-4")
  @RuleText("adding a member with invalid URLs is refused")
  void badUrlsAreRefused(Client client) throws Exception {
    for (List<String> urls :
        List.of(
            List.<String>of(),
            List.of("not a url"),
            List.of("http://127.0.0.1"),
            List.of("ftp://127.0.0.1:2380"),
            List.of("http://127.0.0.1:2380/path"))) {
      assertRefused(
          Code.INVALID_ARGUMENT,
          "etcdserver: given member URLs are invalid",
          () ->
              client
                  .endpoint()
                  .cluster()
                  .memberAdd(MemberAddRequest.newBuilder().addAllPeerURLs(urls).build()));
    }
  }

  @Test
  @TestsRule("CLUSTER-5")
  @RuleText("removing, updating or promoting an unknown member is refused")
  void unknownMembersAreNotFound(Client client) throws Exception {
    String text = "etcdserver: member not found";
    var cluster = client.endpoint().cluster();

    assertRefused(
        Code.NOT_FOUND,
        text,
        () ->
            cluster.memberUpdate(
                MemberUpdateRequest.newBuilder()
                    .setID(UNKNOWN_MEMBER)
                    .addPeerURLs("http://127.0.0.1:1")
                    .build()));
    assertRefused(
        Code.NOT_FOUND,
        text,
        () ->
            cluster.memberPromote(MemberPromoteRequest.newBuilder().setID(UNKNOWN_MEMBER).build()));
    assertRefused(
        Code.NOT_FOUND,
        text,
        () -> cluster.memberRemove(MemberRemoveRequest.newBuilder().setID(UNKNOWN_MEMBER).build()));
  }

  @Test
  @TestsRule("CLUSTER-6")
  @RuleText("promoting a voter is refused")
  void voterCannotBePromoted(Client client) throws Exception {
    long self = members(client).getHeader().getMemberId();

    assertRefused(
        Code.FAILED_PRECONDITION,
        "etcdserver: can only promote a learner member",
        () ->
            client
                .endpoint()
                .cluster()
                .memberPromote(MemberPromoteRequest.newBuilder().setID(self).build()));
  }
}
