// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import io.cairn.virtualtime.VirtualTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RevisionClockTest {
  private final VirtualTime time = new VirtualTime();
  private final RevisionClock clock = new RevisionClock(time, 10);

  @Test
  void timeNeverSelectsALaterRevision() {
    time.passMillis(5000);
    clock.reached(11);
    time.passMillis(500);
    clock.reached(13);
    time.passMillis(4500);
    clock.reached(14);
    time.passMillis(2000);

    assertThat(LongStream.of(12_001, 12_000, 7001, 6900, 6400, 2001, 0).map(clock::revisionAt))
        .containsExactly(RevisionClock.UNKNOWN, 10L, 10L, 11L, 13L, 13L, 14L);
    assertThat(LongStream.rangeClosed(10, 15).map(clock::ageMillis))
        .containsExactly(RevisionClock.UNKNOWN, 7000L, 6500L, 6500L, 2000L, RevisionClock.UNKNOWN);
  }

  @Test
  void forgottenTimesAreUnknown() {
    for (int second = 0; second <= RevisionClock.TICKS_MAX; second++) {
      clock.reached(11 + second);
      time.passMillis(1000);
    }

    assertThat(clock.ageMillis(11)).isEqualTo(RevisionClock.UNKNOWN);
    assertThat(clock.revisionAt(1000L * (RevisionClock.TICKS_MAX + 1)))
        .isEqualTo(RevisionClock.UNKNOWN);
    assertThat(clock.revisionAt(1000L * RevisionClock.TICKS_MAX)).isEqualTo(11);
  }

  @Test
  void steadyLoadIsOneBurstAcrossBothPrecisions() {
    assertThat(clock.times().ageMillis(10)).isEqualTo(RevisionClock.UNKNOWN);
    int last = 10 + RevisionClock.TICKS_MAX + 1003;
    for (int revision = 11; revision <= last; revision++) {
      time.passMillis(100);
      clock.reached(revision);
    }
    RevisionTimes times = clock.times();
    Bursts bursts = new Bursts(times::ageMillis);

    for (int revision = 11; revision <= last; revision++) {
      assertThat(times.ageMillis(revision)).isEqualTo(100L * (last - revision));
      assertThat(clock.revisionAt(100L * (last - revision) + 50))
          .isBetween(revision - 11L, revision - 1L);
      bursts.add(revision, () -> Bytes.EMPTY);
    }

    assertThat(bursts.list(10)).hasSize(1);
    assertThat(clock.ageMillis(15)).isEqualTo(times.ageMillis(11));
  }

  @Test
  void pauseDividesTwoLoopsIntoTwoBursts() {
    for (int revision = 11; revision <= 20_000; revision++) {
      time.passMillis(revision == 5000 ? 60_000 : 1);
      clock.reached(revision);
    }
    Bursts bursts = new Bursts(clock::ageMillis);
    List<Long> revisions = new ArrayList<>(LongStream.rangeClosed(11, 20_000).boxed().toList());
    Collections.shuffle(revisions, new Random(1));

    revisions.forEach(revision -> bursts.add(revision, () -> Bytes.EMPTY));

    assertThat(bursts.list(10))
        .map(burst -> List.of(burst.firstRevision(), burst.lastRevision(), burst.changes()))
        .containsExactly(List.of(5000L, 20_000L, 15_001L), List.of(11L, 4999L, 4989L));
  }
}
