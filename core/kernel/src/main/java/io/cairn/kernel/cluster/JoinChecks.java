// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the leader may admit a joining process and remove the member that the process
 * replaces.
 *
 * @param membership the member list, obtained by a linearizable read
 * @param self the leader
 * @param modes the join modes that other members have just reported
 * @param damaged the voters that have found damage in their engines; may include the leader
 * @param stableNanos how long a member must have been connected to count as healthy
 * @param learnersMax the configured limit on learners
 */
record JoinChecks(
    Membership membership,
    long self,
    PeerHealth health,
    Map<Long, JoinMode> modes,
    Set<Long> damaged,
    long stableNanos,
    int learnersMax) {
  /**
   * Returns the reason why {@code request} must be refused now, with advice for the operator.
   * Returns null if the request may be admitted.
   */
  @Nullable String refusalOf(JoinRequest request) {
    Member old = membership.findMember(request.replaces()).orElse(null);
    if (membership.isRemoved(request.id())) {
      return "the requested member ID has been removed from the cluster";
    }
    if (membership.isTaken(request.peerUrls(), request.replaces())
        || (old != null && !PeerUrls.areSame(old.peerUrls(), request.peerUrls()))) {
      return "a peer URL of the request belongs to another member; compare"
          + " --initial-advertise-peer-urls with 'etcdctl member list'";
    }
    if (old != null
        && (old.id() == self || health.connectedNanos(old.id()) != PeerHealth.DISCONNECTED)) {
      return "member %s has these peer URLs and is still connected; stop one of the two processes"
          .formatted(shown(old));
    }
    List<Member> others = othersThan(request.replaces());
    for (Member other : others) {
      if (modes.get(other.id()) == JoinMode.MANUAL) {
        return manual(shown(other));
      }
    }
    // A damaged voter counts as unhealthy only if the request removes a voter. Adding a member must
    // remain possible: the damaged voter can be rebuilt only if the cluster has a majority, which
    // may require the new member.
    String unhealthy = refusalForHealth(others, old != null && !old.learner());
    if (unhealthy != null) {
      return unhealthy;
    }
    // Members join one at a time, but a request that replaces a learner is exempt from this rule.
    // Otherwise, if two learners lost their data, each would block the other's replacement.
    if (old == null || !old.learner()) {
      for (Member other : others) {
        if (other.learner() && modes.get(other.id()) != JoinMode.LEARNER) {
          return ("members join one at a time, and learner %s is not a voter yet; if it will not"
                  + " return, run 'etcdctl member remove %s'")
              .formatted(shown(other), MemberIds.text(other.id()));
        }
      }
    }
    if (learnersAfter(request) > learnersMax) {
      return "the cluster already has the maximum number of learners; raise --max-learners";
    }
    return others.size() >= ClusterFacade.MEMBERS_MAX ? "the cluster has too many members" : null;
  }

  /** The number of learners once {@code request} is admitted. */
  int learnersAfter(JoinRequest request) {
    return (int) othersThan(request.replaces()).stream().filter(Member::learner).count() + 1;
  }

  /**
   * Returns the message for a join that is refused because {@code member} runs without {@code
   * --auto-rejoin}. The leader logs it too, so it must not speak of "this member".
   */
  static String manual(String member) {
    return ("member %s runs without --auto-rejoin; set that option on all members, or replace"
            + " the joining member with 'etcdctl member remove' and 'member add', and start it"
            + " with an empty data directory and --initial-cluster-state existing")
        .formatted(member);
  }

  /**
   * Returns null if a majority of the voters is healthy, and otherwise the reason to refuse the
   * join. A voter that is being replaced still counts as a voter, but never as healthy.
   */
  private @Nullable String refusalForHealth(List<Member> others, boolean removesVoter) {
    List<Member> voters = others.stream().filter(other -> !other.learner()).toList();
    List<String> unhealthy =
        voters.stream()
            .filter(
                voter -> !isHealthy(voter.id()) || (removesVoter && damaged.contains(voter.id())))
            .map(JoinChecks::shown)
            .toList();
    return 2 * (voters.size() - unhealthy.size()) > membership.voters().size()
        ? null
        : "the healthy voters are not a majority; check members " + unhealthy;
  }

  private boolean isHealthy(long voter) {
    return voter == self
        || (modes.containsKey(voter)
            && health.connectedNanos(voter) >= stableNanos
            && health.isInSync(voter));
  }

  private List<Member> othersThan(long id) {
    return membership.members().stream().filter(member -> member.id() != id).toList();
  }

  /** Formats a member for messages: its ID, followed by its name if it has one. */
  static String shown(Member member) {
    return MemberIds.text(member.id())
        + (member.name().isEmpty() ? "" : " (" + member.name() + ")");
  }
}
