// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import io.cairn.apiprotos.etcdserverpb.Member;
import io.cairn.apiprotos.etcdserverpb.MemberAddRequest;
import io.cairn.apiprotos.etcdserverpb.MemberAddResponse;
import io.cairn.apiprotos.etcdserverpb.MemberListRequest;
import io.cairn.apiprotos.etcdserverpb.MemberListResponse;
import io.cairn.apiprotos.etcdserverpb.MemberPromoteRequest;
import io.cairn.apiprotos.etcdserverpb.MemberRemoveRequest;
import io.cairn.apiprotos.etcdserverpb.MemberUpdateRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.ClusterService.Added;
import io.cairn.spi.store.ClusterService.Members;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;

/** Reads and writes the messages of etcd's Cluster service. */
public final class ClusterMessages {

  /**
   * The size limit for a request that contains peer URLs. The limit is low because even a short URL
   * takes at least 40 bytes of memory once decoded.
   */
  private static final int URLS_BYTES_MAX = 64 * 1024;

  private ClusterMessages() {}

  /** Reads a {@code MemberAddRequest}. */
  public static MemberAddRequest add(Bytes message) {
    return GeneratedMessages.parse(MemberAddRequest.parser(), limited(message));
  }

  /** Reads a {@code MemberRemoveRequest} and returns the member ID. */
  public static Long remove(Bytes message) {
    return GeneratedMessages.parse(MemberRemoveRequest.parser(), message).getID();
  }

  /** Reads a {@code MemberUpdateRequest}. */
  public static MemberUpdateRequest update(Bytes message) {
    return GeneratedMessages.parse(MemberUpdateRequest.parser(), limited(message));
  }

  /** Reads a {@code MemberPromoteRequest} and returns the member ID. */
  public static Long promote(Bytes message) {
    return GeneratedMessages.parse(MemberPromoteRequest.parser(), message).getID();
  }

  /** Reads a {@code MemberListRequest} and returns whether it asks for a linearizable read. */
  public static Boolean list(Bytes message) {
    return GeneratedMessages.parse(MemberListRequest.parser(), message).getLinearizable();
  }

  /** Writes a {@code MemberAddResponse}. */
  public static Reply added(Added result) {
    MemberAddResponse.Builder response =
        MemberAddResponse.newBuilder()
            .setHeader(GeneratedMessages.header(result.header()))
            .setMember(member(result.member()));
    result.members().forEach(member -> response.addMembers(member(member)));
    return GeneratedMessages.reply(response.build());
  }

  /**
   * Writes a response with all members. The responses to list, remove, update and promote have the
   * same fields.
   */
  public static Reply members(Members result) {
    MemberListResponse.Builder response =
        MemberListResponse.newBuilder().setHeader(GeneratedMessages.header(result.header()));
    result.members().forEach(member -> response.addMembers(member(member)));
    return GeneratedMessages.reply(response.build());
  }

  private static Bytes limited(Bytes message) {
    if (message.length() > URLS_BYTES_MAX) {
      throw new StoreException(new Reason.RequestTooLarge());
    }
    return message;
  }

  private static Member member(io.cairn.spi.store.Member member) {
    return Member.newBuilder()
        .setID(member.id())
        .setName(member.name())
        .addAllPeerURLs(member.peerUrls())
        .addAllClientURLs(member.clientUrls())
        .setIsLearner(member.learner())
        .build();
  }
}
