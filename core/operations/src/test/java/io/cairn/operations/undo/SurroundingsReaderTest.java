// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.kernel.inspection.Changes.Burst;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.kernel.inspection.RevisionTimes;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

final class SurroundingsReaderTest {
  private static final Selection KEYS = new Selection(Bytes.EMPTY, Pattern.compile(""), "");

  @Test
  void onlyRowsWithinAMinuteAreNearAndTheFartherOfThemAreJoined() throws Exception {
    Surroundings around = read(new SteadyDeletions(1, 40, 10_000), 20);

    assertThat(around.before())
        .map(row -> Span.of(row).toString())
        .containsExactly("14-16", "17", "18", "19");
    assertThat(around.after())
        .map(row -> Span.of(row).toString())
        .containsExactly("21", "22", "23", "24-26");
    assertThat(around).returns(12L, Surroundings::farBefore).returns(14L, Surroundings::farAfter);
    assertThat(around.cutAt()).isZero();
  }

  @Test
  void busyHistoryIsReadOnlyNearTheSelection() throws Exception {
    Surroundings around = read(new SteadyDeletions(5, 21_000, 1), 10_500);

    assertThat(around.earlier()).contains(new Span(500, 10_500));
    assertThat(around.later()).contains(new Span(10_500, 20_500));
    assertThat(around.cutAt()).isZero();
    assertThat(read(new SteadyDeletions(5, 20, 1), 10).cutAt()).isEqualTo(5);
  }

  @Test
  void routineThatGoesOnDuringTheSelectionIsEstimated() {
    List<Burst> before = List.of(new Burst(1, 20, 23_000, 13_500, 20, Bytes.EMPTY));
    List<Burst> selected = List.of(new Burst(21, 126, 13_000, 10_000, 106, Bytes.EMPTY));
    List<Burst> after = List.of(new Burst(127, 146, 9_500, 0, 20, Bytes.EMPTY));
    List<Burst> undated =
        List.of(new Burst(21, 126, RevisionClock.UNKNOWN, RevisionClock.UNKNOWN, 106, Bytes.EMPTY));
    Span span = new Span(21, 126);

    assertThat(new Surroundings(span, before, selected, after, 0, 0, 0))
        .returns(6L, Surroundings::routineInside)
        .returns(false, Surroundings::lacksTimes);
    assertThat(new Surroundings(span, List.of(), undated, List.of(), 0, 0, 0))
        .returns(0L, Surroundings::routineInside)
        .returns(true, Surroundings::lacksTimes);
  }

  @Test
  void oldTimesOfAnArchiveLoseTheirPrecisionAndAreThenForgotten() {
    var times = new HistoryTimes(RevisionTimes.NONE);
    for (long revision = 2; revision < 600_000; revision++) {
      times.changed(revision);
      times.reached(500 * revision);
    }

    assertThat(times.ageMillis(599_998) - times.ageMillis(599_999)).isEqualTo(500);
    assertThat(times.ageMillis(300_001) - times.ageMillis(300_002)).isEqualTo(1000);
    assertThat(times.ageMillis(2)).isEqualTo(RevisionClock.UNKNOWN);
  }

  private static Surroundings read(History history, long selected) throws ToolException {
    try (Scratch scratch = new Scratch(Scratch.temporary())) {
      return new SurroundingsReader(
              KEYS, new Span(selected, selected), false, history.times(), scratch)
          .read(history, new Tallies(KEYS, 10));
    }
  }

  private record SteadyDeletions(long oldest, long newest, long pauseMillis) implements History {
    @Override
    public long copyState(long revision, SavedKeys target) {
      throw new AssertionError("a drawing needs no state");
    }

    @Override
    public long replay(long from, long through, HistoryVisitor visitor) {
      visitor.begin(oldest);
      for (long revision = oldest + 1; revision <= newest; revision++) {
        visitor.visit(new KeyValue(Bytes.utf8("k" + revision), 0, revision, 0, Bytes.EMPTY, 0));
        visitor.reached(revision, revision * pauseMillis);
      }
      return newest;
    }
  }
}
