// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.kernel.command.FeatureLevel;
import io.cairn.kernel.command.VersionLabels;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.store.Member;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The members and versions of the cluster as of a given log entry.
 *
 * @param members all members, ascending by unsigned id
 * @param removed the ids of removed members, also ascending; ids are never reused
 * @param clusterVersion the version that the members have agreed on, empty until they have agreed
 * @param downgradeTarget the target version of a running downgrade, empty if there is none
 * @param releases the releases that the members have published, ascending by member
 * @param level the {@link FeatureLevel} of the cluster
 */
public record Membership(
    List<Member> members,
    List<Long> removed,
    String clusterVersion,
    String downgradeTarget,
    List<Release> releases,
    int level) {
  /**
   * The release that a member runs.
   *
   * @param version the version of etcd's API, with the member's {@link VersionLabels}
   * @param level the newest {@link FeatureLevel} that the member supports
   */
  public record Release(long member, String version, int level) {}

  /** The membership before the first member is added. */
  public static final Membership EMPTY = new Membership(List.of(), List.of(), "", "");

  /** Sorts the lists by unsigned member ID. */
  public Membership {
    members =
        members.stream().sorted(Comparator.comparing(Member::id, Long::compareUnsigned)).toList();
    removed = removed.stream().sorted(Long::compareUnsigned).toList();
    releases =
        releases.stream()
            .sorted(Comparator.comparing(Release::member, Long::compareUnsigned))
            .toList();
  }

  /**
   * Creates a membership at the oldest feature level. No member has announced yet which release it
   * runs.
   */
  public Membership(
      List<Member> members, List<Long> removed, String clusterVersion, String downgradeTarget) {
    this(members, removed, clusterVersion, downgradeTarget, List.of(), FeatureLevel.OLDEST);
  }

  /**
   * The highest feature level that all members support. If a member has not yet announced which
   * level it supports, the result is the cluster's current level.
   */
  public int commonLevel() {
    return releases.size() < members.size()
        ? level
        : releases.stream().mapToInt(Release::level).min().orElse(level);
  }

  /** Returns the member with the given ID, if there is one. */
  public Optional<Member> findMember(long id) {
    return members.stream().filter(member -> member.id() == id).findFirst();
  }

  /** Whether the member with the given ID has been removed. */
  public boolean isRemoved(long id) {
    return removed.contains(id);
  }

  /** Whether this history has the takeover. Its number is stored among the removed ids. */
  boolean includesTakeover(long number) {
    return isRemoved(number);
  }

  /** The members that vote. */
  public List<Member> voters() {
    return members.stream().filter(member -> !member.learner()).toList();
  }

  /** The members without a vote. */
  public List<Member> learners() {
    return members.stream().filter(Member::learner).toList();
  }

  /** Returns the voters and learners in the form that the consensus engine uses. */
  public Configuration configuration() {
    return new Configuration(
        voters().stream().map(Member::id).toList(), learners().stream().map(Member::id).toList());
  }

  /** Whether any of {@code peerUrls} belongs to a member other than {@code id}. */
  boolean isTaken(List<String> peerUrls, long id) {
    return members.stream()
        .filter(member -> member.id() != id)
        .flatMap(member -> member.peerUrls().stream())
        .anyMatch(peerUrls::contains);
  }

  Membership with(Member changed) {
    Stream<Member> others = members.stream().filter(member -> member.id() != changed.id());
    return new Membership(
        Stream.concat(others, Stream.of(changed)).toList(),
        removed,
        clusterVersion,
        downgradeTarget,
        releases,
        level);
  }

  Membership with(Release announced) {
    Stream<Release> others = releases.stream().filter(r -> r.member() != announced.member());
    return new Membership(
        members,
        removed,
        clusterVersion,
        downgradeTarget,
        Stream.concat(others, Stream.of(announced)).toList(),
        level);
  }

  Membership withRemoved(long id) {
    return new Membership(
        members.stream().filter(member -> member.id() != id).toList(),
        Stream.concat(removed.stream(), Stream.of(id)).toList(),
        clusterVersion,
        downgradeTarget,
        releases.stream().filter(release -> release.member() != id).toList(),
        level);
  }

  Membership withClusterVersion(String version) {
    return new Membership(members, removed, version, downgradeTarget, releases, level);
  }

  Membership withDowngradeTarget(String target) {
    return new Membership(members, removed, clusterVersion, target, releases, level);
  }

  Membership withLevel(int raised) {
    return new Membership(members, removed, clusterVersion, downgradeTarget, releases, raised);
  }
}
