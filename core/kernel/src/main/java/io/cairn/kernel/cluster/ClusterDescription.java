// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A description of the cluster, which any caller can request at a member's peer URL. Its main
 * purpose is to give a joining member the cluster and member ids.
 *
 * <p>The description is encoded as a protobuf message with these field numbers: 1 the layout's
 * version, 2 cluster id, 3 member (repeated: 1 id, 2 {@link MemberFormat}), 4 former member's id
 * (repeated), 5 the version that the cluster has agreed on, 6 the id of the responding member, 7
 * the feature level, 8 the responding member's {@link JoinMode}, 9 its {@link Standing} (1 term, 2
 * index, 3 has a leader, 4 attempt, 5 replays, 6 abstains), 10 forced removal (repeated: 1 id, 2
 * {@link ForcedRemoval}). Unknown fields are skipped.
 *
 * @param clusterId the cluster
 * @param memberId the responding member
 * @param membership the responding member's registry, as of its last applied entry
 * @param joinMode how the responding member takes part in automatic membership changes
 * @param standing empty if its consensus engine does not report one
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
   * @param replays whether it has yet to apply entries that were committed before its start
   * @param abstains whether it does not vote, because a peer has removed it
   */
  public record Standing(
      Position logEnd, boolean hasLeader, long attempt, boolean replays, boolean abstains) {}

  /**
   * The description of a cluster that has not been founded yet. An initial member returns this
   * description while it has no data directory and is waiting for the other initial members.
   */
  public static final ClusterDescription UNFOUNDED = new ClusterDescription(0, 0, Membership.EMPTY);

  private static final int CURRENT_LAYOUT = 1;
  private static final int LAYOUT = 1;
  private static final int CLUSTER = 2;
  private static final int MEMBER = 3;
  private static final int REMOVED = 4;
  private static final int VERSION = 5;
  private static final int SENDER = 6;
  private static final int LEVEL = 7;
  private static final int JOIN_MODE = 8;
  private static final int STANDING = 9;
  private static final int FORCED = 10;
  private static final int ID = 1;
  private static final int ATTRIBUTES = 2;
  private static final int TERM = 1;
  private static final int INDEX = 2;
  private static final int HAS_LEADER = 3;
  private static final int ATTEMPT = 4;
  private static final int REPLAYS = 5;
  private static final int ABSTAINS = 6;

  /** Creates the description for a member that makes no automatic membership changes. */
  public ClusterDescription(long clusterId, long memberId, Membership membership) {
    this(clusterId, memberId, membership, JoinMode.MANUAL);
  }

  /** Creates a description that says nothing about takeovers. */
  public ClusterDescription(
      long clusterId, long memberId, Membership membership, JoinMode joinMode) {
    this(clusterId, memberId, membership, joinMode, Optional.empty(), new TreeMap<>());
  }

  /** Identifies the responding member's own takeover; 0 if it runs as usual. */
  long attempt() {
    return standing.map(Standing::attempt).orElse(0L);
  }

  boolean abstains() {
    return standing.filter(Standing::abstains).isPresent();
  }

  /** Whether this history has all takeovers of the other. */
  boolean includesTakeoversOf(ClusterDescription other) {
    return other.forcedRemovals.isEmpty() || membership.includesTakeover(other.latestTakeover());
  }

  /** Whether each of two histories of one cluster has a takeover that the other lacks. */
  boolean isRivalOf(ClusterDescription other) {
    return clusterId == other.clusterId
        && !includesTakeoversOf(other)
        && !other.includesTakeoversOf(this);
  }

  /** Whether this member has to stop for a rival (decision 075). */
  boolean yieldsTo(ClusterDescription other) {
    return isRivalOf(other)
        && other.listIds().containsAll(listIds())
        && (!listIds().containsAll(other.listIds()) || other.latestTakeover() > latestTakeover());
  }

  private long latestTakeover() {
    return ForcedRemoval.findLatest(forcedRemovals);
  }

  /** All members that this history has ever had. A new member may not be in its own list yet. */
  private Set<Long> listIds() {
    Set<Long> ids = new TreeSet<>(membership.removed());
    forcedRemovals.values().forEach(removal -> ids.remove(removal.takeover()));
    membership.members().forEach(member -> ids.add(member.id()));
    ids.add(memberId);
    return ids;
  }

  /** Encodes the description. */
  public Bytes encode() {
    FieldWriter out =
        new FieldWriter().number(LAYOUT, CURRENT_LAYOUT).explicitNumber(CLUSTER, clusterId);
    membership
        .members()
        .forEach(member -> out.message(MEMBER, row(member.id(), MemberFormat.encode(member))));
    membership.removed().forEach(id -> out.explicitNumber(REMOVED, id));
    out.string(VERSION, membership.clusterVersion())
        .explicitNumber(SENDER, memberId)
        .explicitNumber(LEVEL, membership.level());
    if (joinMode != JoinMode.MANUAL) {
      out.explicitNumber(JOIN_MODE, joinMode.code);
    }
    standing.ifPresent(own -> out.message(STANDING, write(own)));
    forcedRemovals.forEach((id, removal) -> out.message(FORCED, row(id, removal.encode())));
    return out.encoded();
  }

  private static FieldWriter row(long id, Bytes attributes) {
    return new FieldWriter().explicitNumber(ID, id).explicitBytes(ATTRIBUTES, attributes);
  }

  private static FieldWriter write(Standing own) {
    return new FieldWriter()
        .explicitNumber(TERM, own.logEnd().term())
        .explicitNumber(INDEX, own.logEnd().index())
        .explicitNumber(HAS_LEADER, own.hasLeader() ? 1 : 0)
        .explicitNumber(ATTEMPT, own.attempt())
        .number(REPLAYS, own.replays() ? 1 : 0)
        .number(ABSTAINS, own.abstains() ? 1 : 0);
  }

  private static Standing read(FieldReader in) {
    return new Standing(
        new Position(in.number(TERM), in.number(INDEX)),
        in.flag(HAS_LEADER),
        in.number(ATTEMPT),
        in.flag(REPLAYS),
        in.flag(ABSTAINS));
  }

  /**
   * Decodes a description. Throws {@link IllegalArgumentException} if the message is malformed or
   * has an unsupported layout version.
   */
  public static ClusterDescription decode(Bytes message) {
    FieldReader in = new FieldReader(message);
    long layout = in.number(LAYOUT);
    if (layout != CURRENT_LAYOUT) {
      throw new IllegalArgumentException(
          "the cluster description has format "
              + layout
              + "; this version reads format "
              + CURRENT_LAYOUT);
    }
    List<Member> members =
        in.messages(MEMBER, row -> MemberFormat.decode(row.number(ID), row.bytes(ATTRIBUTES)));
    int level = Math.max(FeatureLevel.OLDEST, in.integer(LEVEL));
    Map<Long, ForcedRemoval> forced = new TreeMap<>();
    for (FieldReader row : in.messages(FORCED, each -> each)) {
      forced.put(row.number(ID), ForcedRemoval.decode(row.bytes(ATTRIBUTES)));
    }
    return new ClusterDescription(
        in.number(CLUSTER),
        in.number(SENDER),
        new Membership(members, in.numbers(REMOVED), in.string(VERSION), "", List.of(), level),
        JoinMode.of(in.number(JOIN_MODE)),
        in.messages(STANDING, ClusterDescription::read).stream().findFirst(),
        forced);
  }
}
