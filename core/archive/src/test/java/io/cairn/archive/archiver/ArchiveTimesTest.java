// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.archive.replay.ArchiveException;
import java.io.IOException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A time selects the state of that time, or is refused. */
final class ArchiveTimesTest {
  private static final long DAY_MILLIS = 86_400_000;

  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  /** Writes, and returns a true time at which that write was the newest. */
  private long write() {
    member.put("key", "value");
    member.time.passMillis(10_000);
    return member.time.wallMillis() - 5_000;
  }

  private void assertSelects(long millis, long revision) throws IOException {
    assertThat(member.atTime(millis).revision()).isEqualTo(revision);
  }

  private void assertRefused(long millis, String... reasons) {
    assertThatThrownBy(() -> member.atTime(millis))
        .isInstanceOf(ArchiveException.class)
        .hasMessageContainingAll(reasons);
  }

  @Test
  void timesOfAReplayedLogAreUnknown() throws IOException {
    member.start();
    long archived = write();
    write();
    member.fail(".*");
    long replayed = write();
    write();

    member.replayLog();
    member.store.heal();
    long later = write();
    write();

    assertRefused(replayed, "unknown", "revision 3");
    assertSelects(archived, 2);
    assertSelects(later, 6);
    member.assertRestores(member.reader(), 4);
  }

  @Test
  void followerKnowsTheTimesExceptThoseOfACatchUp() throws IOException {
    member.start().consensus().follow(9);
    long followed = write();
    member.consensus().hold(true);
    member.consensus().commit(member.consensus().log().getLast().payload());
    member.time.passMillis(4_000);
    long missed = member.time.wallMillis() - 1_000;

    member.consensus().hold(false);
    member.consensus().leads(true);
    member.settle();

    assertSelects(followed, 2);
    assertRefused(missed, "unknown", "revision 2", "revision 3");
  }

  @Test
  void restartOfAnIdleMemberHidesNoTime() throws IOException {
    member.start();
    long idle = write();

    member.restart();
    write();

    assertSelects(idle, 2);
  }

  @ParameterizedTest
  @ValueSource(longs = {DAY_MILLIS, -DAY_MILLIS, 400 * DAY_MILLIS})
  void briefErrorOfTheClockSpoilsOnlyItsOwnTimesAlsoAfterMerges(long error) throws IOException {
    member.start();
    long before = write();
    member.clockErrorMillis = error;
    long during = write();
    member.clockErrorMillis = 0;
    long after = write();
    member.restart();

    for (int i = 0; i < 40; i++) {
      write();
      assertSelects(before, 2);
      assertRefused(during, "unknown");
      assertSelects(after, 4);
    }
  }

  @Test
  void timeThatOccursTwiceIsRefused() throws IOException {
    member.start();
    long once = write();
    member.time.passMillis(60_000);

    member.clockErrorMillis = -30_000;
    long twice = write() - 30_000;

    assertSelects(once, 2);
    assertRefused(twice, "ambiguous", "revision 2", "revision 3");
  }

  @Test
  void timeFromAClockThatIsAheadSinceTheStartIsNotTrusted() {
    member.start();
    write();

    member.clockErrorMillis = DAY_MILLIS;
    member.restart();

    assertRefused(write(), "unknown");
  }
}
