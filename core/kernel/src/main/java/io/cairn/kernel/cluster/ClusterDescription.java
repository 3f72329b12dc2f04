// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.WireCursor;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * A description of the cluster, which any caller can request at a member's peer URL. Its main
 * purpose is to give a joining member the cluster and member ids.
 *
 * <p>The description is encoded as a protobuf message with these field numbers: 1 the layout's
 * version, 2 cluster id, 3 member (repeated: 1 id, 2 {@link MemberFormat}), 4 former member's id
 * (repeated), 5 the version that the cluster has agreed on, 6 the id of the responding member, 7
 * the feature level, 8 the responding member's {@link JoinMode}, 9 its {@link Standing} (1 term, 2
 * index, 3 has a leader, 4 attempt), 10 forced removal (repeated: 1 id, 2 {@link ForcedRemoval}).
 * Unknown fields are skipped.
 *
 * @param clusterId the cluster
 * @param memberId the responding member
 * @param membership the responding member's registry, as of its last applied entry
 * @param joinMode how the responding member takes part in automatic membership changes
 * @param standing empty if its release or its consensus engine does not report one
 * @param forcedRemovals the removed members that a takeover has removed, by id
 */
public record ClusterDescription(
    long clusterId,
    long memberId,
    Membership membership,
    JoinMode joinMode,
    Optional<Standing> standing,
    Map<Long, ForcedRemoval> forcedRemovals) {

  /**
   * What a {@link Takeover} needs to know of the responding member.
   *
   * @param attempt identifies the member's own takeover; 0 if it runs as usual
   */
  public record Standing(Position logEnd, boolean hasLeader, long attempt) {}

  /**
   * The description of a cluster that has not been founded yet. An initial member returns this
   * description while it has no data directory and is waiting for the other initial members.
   */
  public static final ClusterDescription UNFOUNDED = new ClusterDescription(0, 0, Membership.EMPTY);

  private static final int LAYOUT = 1;
  private static final int TAG_LAYOUT = 0x08;
  private static final int TAG_CLUSTER = 0x10;
  private static final int TAG_MEMBER = 0x1a;
  private static final int TAG_REMOVED = 0x20;
  private static final int TAG_VERSION = 0x2a;
  private static final int TAG_SENDER = 0x30;
  private static final int TAG_LEVEL = 0x38;
  private static final int TAG_JOIN_MODE = 0x40;
  private static final int TAG_STANDING = 0x4a;
  private static final int TAG_FORCED = 0x52;
  private static final int TAG_ID = 0x08;
  private static final int TAG_ATTRIBUTES = 0x12;
  private static final int TAG_TERM = 0x08;
  private static final int TAG_INDEX = 0x10;
  private static final int TAG_HAS_LEADER = 0x18;
  private static final int TAG_ATTEMPT = 0x20;

  /** Creates the description for a member that makes no automatic membership changes. */
  public ClusterDescription(long clusterId, long memberId, Membership membership) {
    this(clusterId, memberId, membership, JoinMode.MANUAL);
  }

  /** Creates a description that says nothing about takeovers. */
  public ClusterDescription(
      long clusterId, long memberId, Membership membership, JoinMode joinMode) {
    this(clusterId, memberId, membership, joinMode, Optional.empty(), new TreeMap<>());
  }

  ClusterDescription with(Standing own) {
    return new ClusterDescription(
        clusterId, memberId, membership, joinMode, Optional.of(own), forcedRemovals);
  }

  /** Encodes the description. */
  public Bytes encode() {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    MemberFormat.writeVarint(out, TAG_LAYOUT, LAYOUT);
    MemberFormat.writeVarint(out, TAG_CLUSTER, clusterId);
    for (Member member : membership.members()) {
      ByteArrayOutputStream one = new ByteArrayOutputStream();
      MemberFormat.writeVarint(one, TAG_ID, member.id());
      MemberFormat.writeBytes(one, TAG_ATTRIBUTES, MemberFormat.encode(member));
      MemberFormat.writeBytes(out, TAG_MEMBER, Bytes.of(one.toByteArray()));
    }
    membership.removed().forEach(id -> MemberFormat.writeVarint(out, TAG_REMOVED, id));
    MemberFormat.writeBytes(out, TAG_VERSION, Bytes.utf8(membership.clusterVersion()));
    MemberFormat.writeVarint(out, TAG_SENDER, memberId);
    MemberFormat.writeVarint(out, TAG_LEVEL, membership.level());
    if (joinMode != JoinMode.MANUAL) {
      MemberFormat.writeVarint(out, TAG_JOIN_MODE, joinMode.code);
    }
    standing.ifPresent(own -> {
      ByteArrayOutputStream one = new ByteArrayOutputStream();
      MemberFormat.writeVarint(one, TAG_TERM, own.logEnd().term());
      MemberFormat.writeVarint(one, TAG_INDEX, own.logEnd().index());
      MemberFormat.writeVarint(one, TAG_HAS_LEADER, own.hasLeader() ? 1 : 0);
      MemberFormat.writeVarint(one, TAG_ATTEMPT, own.attempt());
      MemberFormat.writeBytes(out, TAG_STANDING, Bytes.of(one.toByteArray()));
    });
    forcedRemovals.forEach((id, removal) -> {
      ByteArrayOutputStream one = new ByteArrayOutputStream();
      MemberFormat.writeVarint(one, TAG_ID, id);
      MemberFormat.writeBytes(one, TAG_ATTRIBUTES, removal.encode());
      MemberFormat.writeBytes(out, TAG_FORCED, Bytes.of(one.toByteArray()));
    });
    return Bytes.of(out.toByteArray());
  }

  /**
   * Decodes a description. Throws {@link IllegalArgumentException} if the message is malformed or
   * has an unsupported layout version.
   */
  public static ClusterDescription decode(Bytes message) {
    long layout = 0;
    long clusterId = 0;
    long memberId = 0;
    String version = "";
    int level = FeatureLevel.OLDEST;
    JoinMode joinMode = JoinMode.MANUAL;
    List<Member> members = new ArrayList<>();
    List<Long> removed = new ArrayList<>();
    Optional<Standing> standing = Optional.empty();
    Map<Long, ForcedRemoval> forced = new TreeMap<>();
    WireCursor in = new WireCursor(message);
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_LAYOUT -> layout = in.varint();
        case TAG_CLUSTER -> clusterId = in.varint();
        case TAG_MEMBER ->
            readRow(in.bytes(), (id, row) -> members.add(MemberFormat.decode(id, row)));
        case TAG_REMOVED -> removed.add(in.varint());
        case TAG_VERSION -> version = in.bytes().toUtf8();
        case TAG_SENDER -> memberId = in.varint();
        case TAG_LEVEL -> level = in.toInt(in.varint());
        case TAG_JOIN_MODE -> joinMode = JoinMode.of(in.varint());
        case TAG_STANDING -> standing = Optional.of(standing(new WireCursor(in.bytes())));
        case TAG_FORCED ->
            readRow(in.bytes(), (id, row) -> forced.put(id, ForcedRemoval.decode(row)));
        default -> in.skip(tag);
      }
    }
    if (layout != LAYOUT) {
      throw new IllegalArgumentException(
          "the cluster description has format " + layout + "; this version reads format " + LAYOUT);
    }
    return new ClusterDescription(
        clusterId,
        memberId,
        new Membership(members, removed, version, "", List.of(), level),
        joinMode,
        standing,
        forced);
  }

  private static Standing standing(WireCursor in) {
    long term = 0;
    long index = 0;
    boolean hasLeader = false;
    long attempt = 0;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_TERM -> term = in.varint();
        case TAG_INDEX -> index = in.varint();
        case TAG_HAS_LEADER -> hasLeader = in.bool();
        case TAG_ATTEMPT -> attempt = in.varint();
        default -> in.skip(tag);
      }
    }
    return new Standing(new Position(term, index), hasLeader, attempt);
  }

  private static void readRow(Bytes message, BiConsumer<Long, Bytes> reader) {
    WireCursor in = new WireCursor(message);
    long id = 0;
    Bytes attributes = Bytes.EMPTY;
    while (in.hasMore()) {
      int tag = in.tag();
      switch (tag) {
        case TAG_ID -> id = in.varint();
        case TAG_ATTRIBUTES -> attributes = in.bytes();
        default -> in.skip(tag);
      }
    }
    reader.accept(id, attributes);
  }
}
