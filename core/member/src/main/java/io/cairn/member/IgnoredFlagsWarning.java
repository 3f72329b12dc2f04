// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.cluster.MemberIds;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Warns about address changes that have no effect. The options {@code --initial-cluster} and {@code
 * --initial-advertise-peer-urls} apply only to the first start of a member.
 */
final class IgnoredFlagsWarning {
  private IgnoredFlagsWarning() {}

  /**
   * Warns if a configured peer URL does not belong to any member.
   *
   * @param self this member's id
   * @param members the members of its cluster; none at the first start
   * @param match compares URLs by address, because two host names may refer to the same address
   */
  static void warn(
      InitialCluster origin, long self, List<Member> members, PeerUrlMatch match, EventLog log) {
    if (members.isEmpty()) {
      return;
    }
    Set<String> known = new HashSet<>(Set.of(InitialCluster.DEFAULT_URL));
    members.forEach(member -> known.addAll(member.peerUrls()));
    List<String> own = origin.advertisedPeerUrls();
    if (members.stream().anyMatch(member -> member.id() == self && match.belongTo(own, member))) {
      known.addAll(own);
    }
    Set<String> ignored = new TreeSet<>();
    origin.initial().forEach((member, urls) -> ignored.addAll(unknown(member, urls, known)));
    ignored.addAll(unknown(origin.self(), own, known));
    if (ignored.isEmpty()) {
      return;
    }
    log.warn(
        "--initial-cluster and --initial-advertise-peer-urls have no effect on a member that has a"
            + " data directory",
        field("ignored", List.copyOf(ignored)),
        field("members", members.stream().map(IgnoredFlagsWarning::shown).toList()),
        field(
            "remedy",
            known.containsAll(own)
                ? "change members with 'etcdctl member add', 'update' or 'remove'"
                : "correct the options if they are outdated; if '%s' has moved, run 'etcdctl member update %s --peer-urls=%s'. That needs a leader: if all members have moved, first take over with --force-new-cluster; see 'All addresses have changed' in the manual"
                    .formatted(origin.self(), MemberIds.text(self), String.join(",", own))));
  }

  private static List<String> unknown(String member, List<String> urls, Set<String> known) {
    return urls.stream()
        .filter(url -> !known.contains(url))
        .map(url -> member + "=" + url)
        .toList();
  }

  private static String shown(Member member) {
    return member.name() + "=" + String.join(",", member.peerUrls());
  }
}
