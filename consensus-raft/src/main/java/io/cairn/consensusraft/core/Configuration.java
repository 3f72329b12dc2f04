// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.core;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The cluster's voters and learners, sorted by member ID. */
public final class Configuration {

  /** The empty configuration, which a member has until its cluster is founded. */
  public static final Configuration EMPTY = new Configuration(List.of());

  private final List<Member> members;
  private final long[] voters;

  private Configuration(List<Member> sorted) {
    this.members = sorted;
    this.voters = sorted.stream().filter(m -> !m.learner).mapToLong(Member::id).toArray();
  }

  /**
   * One member of the cluster.
   *
   * @param id its id, not 0
   * @param learner whether it replicates the log without voting
   * @param incarnation the ID of the member's data directory, or 0 until the cluster has recorded
   *     that ID. Messages with a different incarnation are ignored
   */
  public record Member(long id, boolean learner, long incarnation) {}

  /** Returns a copy with {@code member}, which replaces any member with the same id. */
  public Configuration with(Member member) {
    List<Member> result = new ArrayList<>(without(member.id).members);
    int at = 0;
    while (at < result.size() && Long.compareUnsigned(result.get(at).id, member.id) < 0) {
      at++;
    }
    result.add(at, member);
    return new Configuration(List.copyOf(result));
  }

  /** Returns a copy of this configuration that omits the member with the given ID. */
  public Configuration without(long id) {
    return new Configuration(members.stream().filter(m -> m.id != id).toList());
  }

  /** Returns all members, in ascending order of ID. */
  public List<Member> members() {
    return members;
  }

  /** Returns the member with the given ID, or null if there is none. */
  public @Nullable Member find(long id) {
    for (Member member : members) {
      if (member.id == id) {
        return member;
      }
    }
    return null;
  }

  /** Whether there are members that do not vote. */
  public boolean hasLearners() {
    return voters.length < members.size();
  }

  /** Whether the member is a voter. */
  public boolean isVoter(long id) {
    for (long voter : voters) {
      if (voter == id) {
        return true;
      }
    }
    return false;
  }

  /** Whether {@code id} is the only voter and therefore a quorum by itself. */
  public boolean isSoleVoter(long id) {
    return voters.length == 1 && voters[0] == id;
  }

  /** Whether {@code id} is the only member, so that there are no peers to send to. */
  public boolean isSoleMember(long id) {
    return members.size() == 1 && members.getFirst().id == id;
  }

  /** The number of voters. */
  public int voterCount() {
    return voters.length;
  }

  /** The number of voters that form a majority. */
  public int quorum() {
    return voters.length / 2 + 1;
  }

  /** Whether two different members together form a majority of the voters. */
  boolean isQuorum(long one, long other) {
    return (isVoter(one) ? 1 : 0) + (isVoter(other) ? 1 : 0) >= quorum();
  }

  /**
   * Returns the ID of the voter at a zero-based position, which must be less than {@link
   * #voterCount}.
   */
  public long voter(int position) {
    return voters[position];
  }

  /** Whether messages from this member and incarnation are accepted. */
  boolean admits(long id, long incarnation) {
    Member member = find(id);
    return member == null || member.incarnation == 0 || member.incarnation == incarnation;
  }

  /**
   * The number of members that are voters in either this configuration or {@code other}, but not in
   * both.
   */
  int votersChanged(Configuration other) {
    int changed = 0;
    for (long voter : voters) {
      changed += other.isVoter(voter) ? 0 : 1;
    }
    for (long voter : other.voters) {
      changed += isVoter(voter) ? 0 : 1;
    }
    return changed;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Configuration that && members.equals(that.members);
  }

  @Override
  public int hashCode() {
    return Objects.hash(members, Arrays.hashCode(voters));
  }

  @Override
  public String toString() {
    return members.toString();
  }
}
