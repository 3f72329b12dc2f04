// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.cluster.ClusterDescription.Standing;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.consensus.ForcibleConsensus.StoredLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rules by which one member continues without a majority (decision 075). They are functions of
 * its log, and of what its {@linkplain TakeoverInquiry peers say}.
 */
@OnLane("caller")
public final class Takeover {
  /** What a member without a leader tells its operator. */
  public static final String ADVICE =
      "If too many members are lost for good, or all have new addresses, start a remaining one with"
          + " --force-new-cluster; if it has that option already, first start it without. See 'The"
          + " majority is lost' in the manual";

  private final long clusterId;
  private final long self;
  private final long attempt;
  private final long number;
  private final StoredLog log;
  private final MemberRegistry registry = new MemberRegistry();

  /** The last committed membership, and those that the later entries produce. */
  private final List<Membership> memberships = new ArrayList<>();

  /** Whether a voter has responded at its registered URL. Otherwise no voters find each other. */
  private boolean canConnect;

  /**
   * Prepares the takeover of a member that has not started.
   *
   * @param attempt a random, nonzero number
   */
  public Takeover(
      long clusterId,
      long self,
      long attempt,
      long wallMillis,
      MemberRegistry applied,
      StoredLog log) {
    this.clusterId = clusterId;
    this.self = self;
    this.attempt = attempt;
    this.log = log;
    registry.replaceWith(applied);
    log.committed().forEach(this::replay);
    memberships.add(registry.membership());
    log.uncommitted().forEach(change -> memberships.add(replay(change)));
    // The random part tells apart two takeovers of the same millisecond.
    this.number =
        Math.max(ForcedRemoval.findLatest(registry.forcedRemovals()) + 1, wallMillis * 1000)
            + Math.floorMod(attempt, 1000);
  }

  private Membership replay(ConfigurationChange change) {
    var _ = registry.apply(change, new ArrayList<>());
    return registry.membership();
  }

  /** Whether this member is still one at the end of its log. */
  public boolean isMember() {
    return memberships.getLast().findMember(self).isPresent();
  }

  /** The members that the takeover removes. */
  public List<Member> others() {
    return memberships.getLast().members().stream().filter(each -> each.id() != self).toList();
  }

  /** The entries that leave this member alone, and demand a raise of the revision. */
  public List<ConfigurationChange> changes() {
    Member own = memberships.getLast().findMember(self).orElseThrow();
    return Stream.of(
            Stream.of(MemberChange.takeOver(own, removalOf(own))),
            Stream.of(MemberChange.promote(self)).filter(_ -> own.learner()),
            others().stream().map(other -> MemberChange.force(other.id(), removalOf(other))))
        .flatMap(changes -> changes)
        .map(MemberChange::encode)
        .toList();
  }

  private ForcedRemoval removalOf(Member member) {
    return new ForcedRemoval(
        log.incarnations().getOrDefault(member.id(), 0L),
        log.end(),
        number,
        member.peerUrls().getFirst());
  }

  /** This member's own URLs are included, because its directory may be a copy. */
  Stream<String> knownUrls() {
    return memberships.stream()
        .flatMap(each -> each.members().stream())
        .flatMap(member -> member.peerUrls().stream());
  }

  ClusterDescription describe(boolean isDecided) {
    var standing = new Standing(log.end(), isDecided, attempt, true, false);
    return new ClusterDescription(
        clusterId,
        self,
        memberships.getLast(),
        JoinMode.MANUAL,
        Optional.of(standing),
        registry.forcedRemovals());
  }

  /** Notes where a process has responded, which may be this one. */
  void heard(String url, ClusterDescription peer) {
    canConnect |=
        peer.clusterId() == clusterId
            && memberships.getLast().voters().stream()
                .anyMatch(voter -> voter.id() == peer.memberId() && voter.peerUrls().contains(url));
  }

  /** Whether a response comes from another process with data of this cluster. */
  boolean counts(ClusterDescription peer) {
    return peer.clusterId() == clusterId
        && peer.attempt() != attempt
        && peer.membership()
            .findMember(peer.memberId())
            // A peer that is being forced has not applied its log, so it may not show its URLs.
            .filter(member -> peer.attempt() != 0 || !member.clientUrls().isEmpty())
            .isPresent();
  }

  /** Whether a peer is being forced too, and has to give way. It may not know that yet. */
  boolean outranks(ClusterDescription peer) {
    return peer.standing()
        .filter(other -> other.attempt() != 0 && !other.hasLeader())
        .filter(other -> {
          int order = log.end().compareTo(other.logEnd());
          return order > 0 || (order == 0 && attempt < other.attempt());
        })
        .isPresent();
  }

  /** Returns why this member must not take over, given the last response of each peer. */
  public Optional<String> findObjection(Collection<ClusterDescription> peers) {
    return peers.stream()
        .filter(peer -> peer.standing().map(Standing::hasLeader).orElse(true))
        .map(peer ->
            "member %s has a leader, so the cluster needs no takeover".formatted(shown(peer)))
        .findFirst()
        .or(() -> findMajority(peers))
        .or(() -> findBetter(peers));
  }

  /** Only members that can take part in an election count. */
  private Optional<String> findMajority(Collection<ClusterDescription> peers) {
    List<ClusterDescription> able =
        peers.stream().filter(peer -> peer.attempt() == 0 && !peer.abstains()).toList();
    Membership last = memberships.getLast();
    int own = countVoters(last, List.of());
    int others = countVoters(last, able) - own;
    int votes = log.isRejected() ? others : others + own;
    return canConnect && others > 0 && 2 * votes > last.voters().size()
        ? Optional.of(
            "a majority of the voters is available with %s, so the cluster needs no takeover"
                .formatted(able.stream().map(Takeover::shown).collect(Collectors.joining(", "))))
        : Optional.empty();
  }

  private Optional<String> findBetter(Collection<ClusterDescription> peers) {
    for (ClusterDescription peer : peers) {
      Position end = peer.standing().orElseThrow().logEnd();
      if (end.compareTo(log.end()) > 0) {
        return Optional.of(
            "member %s has a newer log (index %d against %d); force that member instead"
                .formatted(shown(peer), end.index(), log.end().index()));
      }
      if (peer.attempt() != 0 && !outranks(peer)) {
        return Optional.of("member %s is taking over".formatted(shown(peer)));
      }
    }
    return Optional.empty();
  }

  /** Whether every majority has included this member or one of {@code peers}. */
  public boolean losesNothing(Collection<ClusterDescription> peers) {
    return memberships.stream()
        .allMatch(each -> 2 * countVoters(each, peers) >= each.voters().size());
  }

  private int countVoters(Membership membership, Collection<ClusterDescription> peers) {
    return (int)
        membership.voters().stream()
            .map(Member::id)
            .filter(id -> id == self || peers.stream().anyMatch(peer -> peer.memberId() == id))
            .count();
  }

  private static String shown(ClusterDescription peer) {
    return JoinChecks.shown(peer.membership().findMember(peer.memberId()).orElseThrow());
  }
}
