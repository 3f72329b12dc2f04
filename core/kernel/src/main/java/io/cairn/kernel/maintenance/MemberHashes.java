// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.maintenance;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * The members' hashes of the same data.
 *
 * @param members the members that were asked, including this one
 * @param voters the ids of the voters among those members
 * @param known the hashes that members reported, by member id
 */
record MemberHashes(List<Long> members, List<Long> voters, Map<Long, Integer> known) {
  /**
   * A placeholder for the faulty member's ID. It is reported when no majority agrees on a hash, so
   * the faulty member cannot be identified.
   */
  static final long UNKNOWN_MEMBER = 0;

  List<Long> missing() {
    return members.stream().filter(member -> !known.containsKey(member)).toList();
  }

  boolean differ() {
    return known.values().stream().distinct().count() > 1;
  }

  /**
   * Returns the members that disagree with the majority hash, which is the hash reported by more
   * than half of the voters. If there is no majority yet but the missing responses could still form
   * one, the list is empty. If no majority is possible, the list holds only {@code UNKNOWN_MEMBER}.
   */
  List<Long> atFault() {
    List<Integer> votes = voters.stream().filter(known::containsKey).map(known::get).toList();
    int most = 0;
    for (int hash : votes) {
      most = Math.max(most, Collections.frequency(votes, hash));
      if (most > voters.size() / 2) {
        return differingFrom(hash);
      }
    }
    int missing = voters.size() - votes.size();
    return most + missing > voters.size() / 2 ? List.of() : List.of(UNKNOWN_MEMBER);
  }

  List<Long> differingFrom(int hash) {
    return known.entrySet().stream()
        .filter(member -> member.getValue() != hash)
        .map(Map.Entry::getKey)
        .toList();
  }
}
