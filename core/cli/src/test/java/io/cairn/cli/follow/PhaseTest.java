// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Member;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Each sentence of success needs evidence from every member. */
final class PhaseTest {
  private static final long LAST = 7;
  private static final Set<Long> ALL = Set.of(1L, 2L);
  private static final Census.Sighting OPEN = new Census.Serving("b", 2, LAST, false);
  private static final Census.Sighting BLOCKED = new Census.Serving("b", 2, LAST, true);
  private static final Census.Sighting SILENT = new Census.Unknown("b", "timeout");

  /** The first member of each cluster is in order, and the row has the second. */
  record Row(Phase phase, Census.Sighting source, Census.Sighting target, Class<?> decision) {}

  static final List<Row> ROWS =
      List.of(
          new Row(Phase.FOLLOWING, SILENT, SILENT, Phase.Stay.class),
          new Row(Phase.CHECKING, OPEN, OPEN, Phase.Enter.class),
          new Row(Phase.CHECKING, OPEN, SILENT, Phase.Fail.class),
          new Row(Phase.CHECKING, OPEN, new Census.Serving("b", 1, LAST, false), Phase.Fail.class),
          new Row(Phase.PREPARING, new Census.Closed("b"), OPEN, Phase.Fail.class),
          new Row(Phase.FENCED, BLOCKED, OPEN, Phase.Enter.class),
          new Row(Phase.FENCED, OPEN, OPEN, Phase.Fail.class),
          new Row(Phase.FENCED, SILENT, OPEN, Phase.Fail.class),
          new Row(Phase.FENCED, BLOCKED, BLOCKED, Phase.Fail.class),
          new Row(
              Phase.FENCED,
              BLOCKED,
              new Census.Serving("b", 2, LAST + 1, false),
              Phase.Diverge.class),
          new Row(Phase.SWITCHED, BLOCKED, OPEN, Phase.Stay.class),
          new Row(Phase.SWITCHED, SILENT, OPEN, Phase.Stay.class),
          new Row(Phase.SWITCHED, OPEN, OPEN, Phase.Fail.class),
          new Row(
              Phase.SWITCHED, new Census.Serving("b", 2, LAST + 1, true), OPEN, Phase.Fail.class),
          new Row(Phase.SWITCHED, new Census.Closed("b"), OPEN, Phase.Enter.class),
          new Row(Phase.SWITCHED, new Census.Foreign("b"), OPEN, Phase.Enter.class));

  @ParameterizedTest
  @FieldSource("ROWS")
  void oneMemberDecides(Row row) {
    var seen = evidence(row.phase(), row.source(), row.target(), ALL);

    assertThat(row.phase().decide(seen, Set.of(), Phase.ABSENCE_MAX)).isInstanceOf(row.decision());
  }

  @Test
  void absentMemberIsAwaitedOrAcceptedWithACaveat() {
    var seen = evidence(Phase.CHECKING, OPEN, SILENT, ALL);

    assertThat(Phase.CHECKING.decide(seen, Set.of(), Duration.ZERO)).isInstanceOf(Phase.Stay.class);
    assertThat(Phase.CHECKING.decide(seen, Set.of(Finding.ABSENT_MEMBERS), Duration.ZERO))
        .isInstanceOfSatisfying(
            Phase.Enter.class,
            enter ->
                assertThat(enter.caveats()).singleElement().asString().contains("m2", "unknown"));
  }

  @Test
  void memberThatWasNotComparedHoldsUpTheSwitch() {
    var seen = evidence(Phase.FENCED, BLOCKED, OPEN, Set.of(1L));

    assertThat(Phase.FENCED.decide(seen, Set.of(), Phase.ABSENCE_MAX))
        .isInstanceOf(Phase.Stay.class);
  }

  private static Phase.Evidence evidence(
      Phase phase, Census.Sighting source, Census.Sighting target, Set<Long> compared) {
    List<Member> members =
        List.of(
            new Member(1, "m1", List.of(), List.of("a"), false),
            new Member(2, "m2", List.of(), List.of("b"), false));
    Census.Sighting first =
        phase == Phase.SWITCHED ? new Census.Closed("a") : new Census.Serving("a", 1, LAST, true);
    return new Phase.Evidence(
        new Census("source", members, List.of(first, source)),
        new Census("target", members, List.of(new Census.Serving("a", 1, LAST, false), target)),
        List.of(),
        new Phase.Proven(LAST, ALL, compared));
  }
}
