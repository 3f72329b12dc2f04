// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The phases of a run, and the evidence that each needs. The decisions are a pure function; {@link
 * Follower} gathers the evidence and acts.
 *
 * <pre>
 * from       to         because
 * FOLLOWING  -          a run without --switch stays, and reports what would refuse a switch
 * CHECKING   PREPARING  every member serves, and nothing is left behind
 * PREPARING  FENCED     that still holds, and every member has the same history
 * FENCED     SWITCHED   that holds up to the last revision, and only the source refuses writes
 * SWITCHED   FINISHED   no URL leads to the source, which was unchanged whenever it was seen
 * </pre>
 */
enum Phase {
  FOLLOWING,
  /** The switch has not yet displaced a running follower. */
  CHECKING,
  PREPARING,
  FENCED,
  SWITCHED,
  FINISHED;

  /** How long an absent member is awaited. It may be starting, or electing a leader. */
  static final Duration ABSENCE_MAX = Duration.ofSeconds(10);

  /** These members have the same history up to {@code revision}. */
  record Proven(long revision, Set<Long> sourceMembers, Set<Long> targetMembers) {
    static final Proven NOTHING = new Proven(0, Set.of(), Set.of());
  }

  record Evidence(Census source, Census target, List<Finding> findings, Proven proven) {}

  sealed interface Decision {}

  /** The {@code caveats} limit what may be said of the next phase. */
  record Enter(Phase next, List<String> caveats) implements Decision {}

  record Stay(List<String> reasons) implements Decision {}

  record Fail(String message) implements Decision {}

  /** The target has a revision that the source lacks. */
  record Diverge(long revision) implements Decision {}

  /**
   * Decides what follows from one round of evidence.
   *
   * @param accepted the words of {@code --accept}
   * @param waited the time since the first decision to stay in this phase
   */
  Decision decide(Evidence seen, Set<String> accepted, Duration waited) {
    return switch (this) {
      case FOLLOWING ->
          new Stay(
              findings(seen)
                  .map(finding ->
                      refusal(finding, accepted)
                          .map(cause -> "--switch will be refused: " + cause)
                          .orElse(finding.text()))
                  .toList());
      case CHECKING -> unfit(seen, accepted, waited).orElseGet(() -> enter(PREPARING, seen));
      case PREPARING ->
          unfit(seen, accepted, waited)
              .or(() -> unproven(seen))
              .orElseGet(() -> enter(FENCED, seen));
      case FENCED ->
          unfit(seen, accepted, waited)
              .or(() -> unproven(seen))
              .or(() -> breach(seen).map(cause -> new Fail(cause + "; repeat the switch")))
              .or(() -> unequal(seen))
              .orElseGet(() -> enter(SWITCHED, seen));
      case SWITCHED -> afterSwitch(seen);
      case FINISHED -> throw new IllegalStateException("a finished run decides nothing");
    };
  }

  private static Decision enter(Phase next, Evidence seen) {
    return new Enter(next, findings(seen).map(Finding::text).toList());
  }

  private static Optional<Decision> unfit(Evidence seen, Set<String> accepted, Duration waited) {
    List<String> refusals =
        findings(seen).flatMap(finding -> refusal(finding, accepted).stream()).toList();
    if (refusals.isEmpty()) {
      return Optional.empty();
    }
    boolean mayPass =
        seen.findings().stream().allMatch(finding -> refusal(finding, accepted).isEmpty());
    return Optional.of(
        mayPass && waited.compareTo(ABSENCE_MAX) < 0
            ? new Stay(absences(seen))
            : new Fail("the switch is refused:\n  " + String.join("\n  ", refusals)));
  }

  private static Optional<Decision> unproven(Evidence seen) {
    return covers(seen.proven().sourceMembers(), seen.source())
            && covers(seen.proven().targetMembers(), seen.target())
        ? Optional.empty()
        : Optional.of(new Stay(List.of("not all members have been compared")));
  }

  private static boolean covers(Set<Long> compared, Census census) {
    return !census.serving().isEmpty() && compared.containsAll(census.servingIds());
  }

  /** Finds a sign that the fence has not held. */
  private static Optional<String> breach(Evidence seen) {
    long last = seen.proven().revision();
    return seen.source().serving().stream()
        .filter(member -> member.revision() != last || !member.refusesWrites())
        .max(Comparator.comparingLong(Census.Serving::revision))
        .map(member ->
            "the source has not stayed blocked: it was at revision %d, and %s is at %d. Its alarm was disarmed, or a NOSPACE alarm has cancelled its effect, as in etcd 3.4"
                .formatted(last, member.url(), member.revision()));
  }

  private static Optional<Decision> unequal(Evidence seen) {
    for (Census.Serving member : seen.target().serving()) {
      if (member.revision() != seen.proven().revision()) {
        return Optional.of(new Diverge(member.revision()));
      }
      if (member.refusesWrites()) {
        return Optional.of(
            new Fail("the target has a CORRUPT alarm; resolve it, and repeat the switch"));
      }
    }
    return Optional.empty();
  }

  private static Decision afterSwitch(Evidence seen) {
    Optional<String> change =
        breach(seen).or(() -> seen.findings().stream().map(Finding::text).findFirst());
    if (change.isPresent()) {
      return new Fail(
          change.get()
              + ". The switch is void, so do not move clients to the target. Disarm the source's"
              + " alarms, and switch again with "
              + FollowCommand.TO_IS_COPY
              + ". If clients already use the target, stop the source, and copy its later changes"
              + " by hand");
    }
    List<String> remains = seen.source().remains();
    return remains.isEmpty() ? new Enter(FINISHED, List.of()) : new Stay(remains);
  }

  private static Stream<Finding> findings(Evidence seen) {
    List<Finding> all = new ArrayList<>(seen.findings());
    int before = seen.source().voters().size();
    int after = seen.target().voters().size();
    if (after < before) {
      all.add(
          new Finding.Note(
              "the source has %d voting members, but the target has only %d"
                  .formatted(before, after)));
    }
    if (!absences(seen).isEmpty()) {
      all.add(
          new Finding.Risk(
              String.join("; ", absences(seen)),
              "Start each member, give its URL, and check that the target's member list, which has %d, is complete"
                  .formatted(after),
              Finding.ABSENT_MEMBERS));
    }
    return all.stream();
  }

  private static List<String> absences(Evidence seen) {
    return Stream.concat(seen.source().absences().stream(), seen.target().absences().stream())
        .toList();
  }

  private static Optional<String> refusal(Finding finding, Set<String> accepted) {
    return switch (finding) {
      case Finding.Note _ -> Optional.empty();
      case Finding.Obstacle(var text) -> Optional.of(text);
      case Finding.Risk(var text, var remedy, var word) ->
          accepted.contains(word)
              ? Optional.empty()
              : Optional.of(
                  "%s. %s. To switch all the same, add %s=%s"
                      .formatted(text, remedy, FollowCommand.ACCEPT, word));
    };
  }
}
