// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.inspection;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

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

  private static List<String> rows(Bursts bursts, List<Long> revisions) {
    revisions.forEach(revision -> bursts.add(revision, () -> Bytes.utf8("key")));
    return bursts.list(10).stream()
        .map(row -> row.firstRevision() + "-" + row.lastRevision() + ": " + row.changes())
        .toList();
  }
}
