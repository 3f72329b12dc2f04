// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The leader reports objects that vanish, and its own deletions lose nothing that is needed. */
final class LostObjectsTest {
  private static final long MINUTE_MILLIS = 60_000;
  private static final long YEAR_MILLIS = TimeUnit.DAYS.toMillis(365);

  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  private void writeForMinutes(int minutes) {
    for (int i = 0; i < minutes; i++) {
      member.put("key", "value " + i);
      member.time.passMillis(MINUTE_MILLIS);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", Segment.BASES, Segment.PARTS})
  void uploadsThatCannotBeSeenAreReportedAndBackOff(String hidden) {
    member.store.inject(
        (_, _) -> member.store.objects().keySet().removeIf(name -> name.contains(hidden)));

    member.start();
    writeForMinutes(30);

    assertThat(member.logged)
        .filteredOn(line -> line.contains("uploading a base"))
        .hasSizeLessThan(10);
    assertThat(member.archiver().status().problems()).isNotEmpty();
    assertThat(member.metric("failures_total")).isPositive();
    assertThat(member.metric("revision")).isZero();
  }

  @Test
  void unmountedVolumeIsReportedAndCaughtUpWith() throws IOException {
    member.start();
    writeForMinutes(2);
    Map<String, Bytes> volume = new TreeMap<>(member.store.objects());
    member.store.objects().clear();
    member.restart();
    writeForMinutes(3);
    assertThat(member.metric("gaps_total")).isEqualTo(1);

    member.store.objects().clear();
    member.store.objects().putAll(volume);
    writeForMinutes(1);

    assertThat(member.assertRestoresAllListed(1)).isEqualTo(7);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clockThatIsAYearAheadExpiresNothing(boolean restarts) throws IOException {
    member.retentionMillis = TimeUnit.HOURS.toMillis(restarts ? 72 : 1);
    member.keys = ArchivingMember.keys("a".repeat(64));
    member.start();
    writeForMinutes(2);
    // A new key brings a second base.
    member.keys = ArchivingMember.keys("b".repeat(64), "a".repeat(64));
    member.restart();

    member.clockErrorMillis = YEAR_MILLIS;
    if (restarts) {
      member.restart();
    }
    writeForMinutes(20);

    member.assertRestores(member.reader(), 1);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void retentionContinuesAfterABaseWithAWrongTime(int years) throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start().clockErrorMillis = years * YEAR_MILLIS;
    writeForMinutes(6);
    member.clockErrorMillis = 0;

    writeForMinutes(40);

    assertThat(member.reader().catalog().ranges().getFirst().firstRevision())
        .isBetween(10L, member.revision() - 10);
    assertThat(member.timeline().listRewinds()).isEmpty();
  }

  @Test
  void partsWithAWrongTimeAreNotTakenForOrphans() throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start();
    writeForMinutes(7);
    member.clockErrorMillis = -YEAR_MILLIS;
    member.put("large", "x".repeat(5_000));
    member.put("large", "y".repeat(5_000));
    member.put("large", "z".repeat(5_000));
    member.settle();
    assertThat(member.segments().getLast().parts()).isPositive();
    member.clockErrorMillis = 0;

    writeForMinutes(9);

    assertThat(member.assertRestoresAllListed(1)).isEqualTo(20);
  }

  @Test
  void backlogOfSeveralBatchesExpiresInOneCheck() throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start();
    Timeline timeline = member.timeline();
    for (int millis = 1; millis <= 4_500; millis++) {
      member.store.put(timeline.path(new Segment.Id(millis, 7).partName(0)), Bytes.utf8("orphan"));
      timeline.markVerified(millis, 1);
    }

    for (int i = 0; i < 1_200 && member.store.objects().size() >= 9_000; i++) {
      member.time.passMillis(1_000);
    }
    member.time.passMillis(1_000);

    assertThat(member.store.objects()).hasSizeLessThan(20);
    assertThat(timeline.verifiedMillis()).isEqualTo(4_500);
    member.assertRestores(member.reader(), 1);
  }

  @Test
  void expiredObjectsStayWhileTheyBypassADamagedBase() throws IOException {
    member.retentionMillis = 12 * MINUTE_MILLIS;
    member.start();
    writeForMinutes(16);
    Segment second = member.timeline().listBases().get(1);
    member.store.objects().put(member.timeline().path(second.objectName(0)), Bytes.utf8("x"));

    writeForMinutes(16);

    member.assertRestores(member.reader(), member.revision() - 10);
  }

  @Test
  void objectsThatExpireDuringAVerificationAreNotDamage() throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start();
    writeForMinutes(16);
    ArchiveReader reader = member.reader();
    Segment oldest = member.segments().getFirst();
    member.beforeNext("get", () -> writeForMinutes(20));

    assertThat(reader.checkAllObjects(reader.catalog())).isEmpty();
    assertThat(member.segments()).doesNotContain(oldest);
  }
}
