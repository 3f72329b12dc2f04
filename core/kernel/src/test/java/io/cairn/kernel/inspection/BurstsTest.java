// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BurstsTest {
  /** The index yields the lock's 50,000 deletions before any key of the accident. */
  @Test
  void largeDeletionKeepsItsRowAmidMoreRoutineThanFitsInMemory() {
    List<Long> revisions = new ArrayList<>();
    LongStream.rangeClosed(1, 50_000).forEach(i -> revisions.add(2 * i));
    revisions.addAll(Collections.nCopies(40, 1001L));
    LargeRevisions large = new LargeRevisions();
    Bursts bursts = new Bursts(_ -> RevisionClock.UNKNOWN);

    revisions.forEach(large::add);
    large.announceTo(bursts);

    assertThat(rows(bursts, revisions))
        .containsExactly("1002-100000: 49500", "1001-1001: 40", "2-1000: 500");
  }

  @Test
  void unevenLoopIsOneRowAmidOccasionalDeletions() {
    List<Long> revisions = new ArrayList<>();
    LongStream.rangeClosed(1, 200).forEach(i -> revisions.add(10_000 * i));
    LongStream.range(0, 300).forEach(i -> revisions.add(503_000 + 10 * i + i % 7));

    assertThat(rows(new Bursts(revision -> 3_000_000 - revision), revisions))
        .hasSize(10)
        .contains("503000-505995: 300");
  }

  /** The longest routine does not fit in memory. */
  @ParameterizedTest
  @CsvSource({"50, 500, 200, 5", "600, 500, 8, 15", "30000, 200, 200, 2", "50, 1000, 9000, 50"})
  void loopAmidSteadyRoutineIsTheMostSuddenRow(
      int routine, int routineMillis, int loop, int loopMillis) {
    Bursts bursts = paced(routine, routineMillis, loop - 1, loopMillis, routine, routineMillis);

    assertThat(
            Collections.max(bursts.list(10), Comparator.comparingDouble(Changes.Burst::suddenness)))
        .extracting(Changes.Burst::firstRevision, Changes.Burst::changes)
        .containsExactly((long) routine, (long) loop);
  }

  @Test
  void exampleIsFromTheDirectoryOfMostChanges() {
    Bursts bursts = new Bursts(revision -> 1000 - revision);
    for (int i = 0; i < 100; i++) {
      Bytes key = Bytes.utf8((i % 3 == 0 ? "/jobs/" : "/users/") + i);
      bursts.add(i + 2, () -> key);
    }

    assertThat(bursts.list(10))
        .singleElement()
        .matches(row -> row.key().toUtf8().startsWith("/users/"));
  }

  @Test
  void neitherAStallNorASmallChangeOfRateDividesALoop() {
    assertThat(paced(100, 2, 2, 1400).list(10)).hasSize(1);
    assertThat(paced(100, 2, 3, 1400).list(10)).hasSize(2);
    assertThat(paced(100, 2, 30, 150, 100, 2).list(10)).hasSize(1);
    assertThat(paced(100, 2, 40, 150, 100, 2).list(10)).hasSize(3);
    assertThat(paced(50, 1000, 30, 120, 100, 2).list(10))
        .map(Changes.Burst::changes)
        .containsExactly(131L, 49L);
    assertThat(paced(100, 100, 100, 250).list(10)).hasSize(1);
    assertThat(paced(5, 10).list(10)).hasSize(1);
  }

  @Test
  void fewQuickRequestsDoNotJoinRoutineToTheLoopAfterIt() {
    assertThat(paced(3, 2, 9, 500, 41, 15).list(10).getFirst().changes()).isEqualTo(42);
  }

  @Test
  void singleBurstIsDividedAroundItsUnusualGaps() {
    assertThat(paced(10, 2, 1, 250, 20, 2).listParts(6))
        .map(Changes.Burst::changes)
        .containsExactly(21L, 10L);
    assertThat(paced(30, 2, 9, 500, 41, 2).listParts(6))
        .map(Changes.Burst::changes)
        .containsExactly(42L, 8L, 30L);
    assertThat(paced(10, 100, 1, 800, 20, 100).listParts(6)).hasSize(2);
  }

  @Test
  void evenBurstHasOnePart() {
    Bursts undated = new Bursts(_ -> RevisionClock.UNKNOWN);
    LongStream.range(1, 49).forEach(revision -> undated.add(revision, () -> Bytes.EMPTY));

    assertThat(undated.listParts(6)).hasSize(1);
    assertThat(paced(10, 2, 1, 249, 20, 2).listParts(6)).hasSize(1);
    assertThat(paced(10, 100, 1, 799, 20, 100).listParts(6)).hasSize(1);
  }

  /** Takes pairs of a number of revisions and the milliseconds before each. */
  private static Bursts paced(int... pairs) {
    List<Long> ages = new ArrayList<>(List.of(1L << 40));
    for (int i = 0; i < pairs.length; i += 2) {
      for (int left = pairs[i]; left > 0; left--) {
        ages.add(ages.getLast() - pairs[i + 1]);
      }
    }
    Bursts bursts = new Bursts(revision -> ages.get((int) revision));
    List<Long> revisions = new ArrayList<>(LongStream.range(1, ages.size()).boxed().toList());
    revisions.forEach(revision -> bursts.expect(revision, 1));
    Collections.shuffle(revisions, new Random(1));
    revisions.forEach(revision -> bursts.add(revision, () -> Bytes.EMPTY));
    return bursts;
  }

  private static List<String> rows(Bursts bursts, List<Long> revisions) {
    revisions.forEach(revision -> bursts.add(revision, () -> Bytes.utf8("key")));
    return bursts.list(10).stream()
        .map(row -> row.firstRevision() + "-" + row.lastRevision() + ": " + row.changes())
        .toList();
  }
}
