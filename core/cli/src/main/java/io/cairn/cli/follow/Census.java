// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What each URL of one cluster has shown in one round.
 *
 * @param side "source" or "target"
 * @param members the cluster's own list
 * @param sightings one for each URL that the operator has given, and one for each other member
 */
record Census(String side, List<Member> members, List<Sighting> sightings) {
  sealed interface Sighting {
    String url();
  }

  /**
   * A member has served a linearizable read.
   *
   * @param refusesWrites whether a write was tried, and refused because of a CORRUPT alarm
   */
  record Serving(String url, long memberId, long revision, boolean refusesWrites)
      implements Sighting {}

  /** No process listens at the URL. */
  record Closed(String url) implements Sighting {}

  /** The URL leads to another cluster. */
  record Foreign(String url) implements Sighting {}

  /** Nothing is known. The member may be serving other clients. */
  record Unknown(String url, String cause) implements Sighting {}

  List<Member> voters() {
    return members.stream().filter(member -> !member.learner()).toList();
  }

  List<Serving> serving() {
    return sightings.stream().filter(Serving.class::isInstance).map(Serving.class::cast).toList();
  }

  Set<Long> servingIds() {
    return serving().stream().map(Serving::memberId).collect(Collectors.toCollection(TreeSet::new));
  }

  /** Describes the voters and the URLs that do not serve. A learner need not serve. */
  List<String> absences() {
    return Stream.concat(
            voters().stream()
                .filter(voter -> !servingIds().contains(voter.id()))
                .map(voter ->
                    "member %x (%s) of the %s has not responded"
                        .formatted(
                            voter.id(),
                            voter.name().isEmpty() ? "never started" : voter.name(),
                            side)),
            sightings.stream()
                .filter(seen -> !(seen instanceof Serving) && !isOfLearner(seen.url()))
                .map(this::describe))
        .toList();
  }

  /** Describes the URLs at which the cluster is not known to have stopped. */
  List<String> remains() {
    return sightings.stream()
        .filter(seen -> seen instanceof Serving || seen instanceof Unknown)
        .map(this::describe)
        .toList();
  }

  /** Such as "2 of 3". */
  String share() {
    return voters().stream().filter(voter -> servingIds().contains(voter.id())).count()
        + " of "
        + voters().size();
  }

  /** Whether {@code member} advertises {@code url}, which may lack its scheme. */
  static boolean advertises(Member member, String url) {
    return member.clientUrls().stream()
        .anyMatch(own -> own.equals(url) || own.endsWith("//" + url));
  }

  private boolean isOfLearner(String url) {
    return members.stream().anyMatch(member -> member.learner() && advertises(member, url));
  }

  private String describe(Sighting seen) {
    return switch (seen) {
      case Serving _ -> "the %s still serves at %s".formatted(side, seen.url());
      case Closed _ -> "%s of the %s refuses connections".formatted(seen.url(), side);
      case Foreign _ -> "%s leads to another cluster than the %s".formatted(seen.url(), side);
      case Unknown(var url, var cause) -> "the state of %s is unknown (%s)".formatted(url, cause);
    };
  }
}
