// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static io.cairn.archive.archiver.ArchivingMember.keys;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.archive.replay.Catalog;
import io.cairn.internal.Scale;
import io.cairn.spi.plugin.HealthCheck;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.virtualtime.VirtualObjectStore;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An archive restores exactly, despite any failure of the member or the object store. */
final class ArchiverTest {
  private static final long MINUTE_MILLIS = 60_000;
  private static final String KEY = "a".repeat(64);
  private static final String OTHER_KEY = "b".repeat(64);

  /** Records of this size fill the recent log quickly. */
  private static final String LARGE = "x".repeat(20_000);

  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  private List<Segment.Kind> kinds() throws IOException {
    return member.segments().stream().map(Segment::kind).toList();
  }

  private void overwrite(int times) {
    for (int i = 0; i < times; i++) {
      member.put("large", LARGE + i);
    }
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void revisionsRestoreExactlyWhileUploadsFailAndBasesOverlapCompactions(long seed) {
    int listed = new Scale(4, 1 << 11, 100).call(() -> runWithFaults(seed));

    assertThat(listed).isGreaterThan(100);
  }

  private static int runWithFaults(long seed) {
    Random dice = new Random(seed);
    try (ArchivingMember faulty =
        new ArchivingMember(seed, new VirtualObjectStore(), new VirtualTime(seed))) {
      // The short retention causes frequent bases, and the store refuses to delete older bases.
      faulty.retentionMillis = 2_000;
      faulty.start();
      int[] failuresIn = {12};
      faulty.store.inject((step, _) -> {
        if (step.equals("delete") || dice.nextInt(failuresIn[0]) == 0) {
          throw new IOException("the store has failed at " + step);
        }
      });
      faulty.work(400);
      failuresIn[0] = Integer.MAX_VALUE;
      faulty.time.passMillis(10_000);
      faulty.settle();

      assertThat(faulty.reader().catalog().ranges())
          .extracting(Catalog.Range::firstRevision, Catalog.Range::lastRevision)
          .containsExactly(tuple(1L, faulty.revision()));
      assertThat(faulty.segments())
          .filteredOn(s -> s.kind() == Segment.Kind.BASE)
          .hasSizeGreaterThan(1);
      return faulty.assertRestoresAllListed(9);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void writeIsRestorableAfterHalfASecond() throws IOException {
    member.start();

    for (int i = 0; i < 10; i++) {
      member.time.passMillis(70);
      member.put("key", "value " + i);
      member.time.passMillis(500);

      assertThat(member.reader().newest().revision()).isEqualTo(member.revision());
      assertThat(member.metric("revision")).isEqualTo((double) member.revision());
    }
  }

  @Test
  void longIntervalUploadsRarelyButAheadOfACompaction() throws IOException {
    member.intervalMillis = 2 * MINUTE_MILLIS;
    member.mergeMillis = 0;
    member.objectBytes = 1 << 20;
    member.start();
    for (int second = 0; second < 350; second++) {
      member.put("key", "value " + second);
      member.settle();
    }
    assertThat(kinds()).filteredOn(Segment.Kind.CHANGES::equals).hasSize(2);
    assertThat(member.archiver().status().problems()).isEmpty();

    member.compact(member.revision());
    member.settle();

    member.assertRestores(member.reader(), member.revision());
  }

  @Test
  void originalLeavesATimelineToWhichACopyHasWritten() throws IOException {
    member.start().put("key", "common");
    member.time.passMillis(MINUTE_MILLIS);
    try (ArchivingMember copy = member.copy(2)) {
      copy.start().put("key", "drill");
      copy.settle();
    }
    Map<String, Bytes> before = new TreeMap<>(member.store.objects());

    member.put("key", "live");
    member.settle();

    assertOnlyAnotherTimelineWasAdded(before);
  }

  @Test
  void idleMemberUploadsNothingAndHasNoLag() {
    member.start().put("key", "value");
    member.settle();
    List<String> before = List.copyOf(member.store.objects().keySet());

    member.time.passMillis(20 * MINUTE_MILLIS);

    assertThat(member.store.objects().keySet()).containsExactlyElementsOf(before);
    assertThat(member.metric("lag_seconds")).isLessThanOrEqualTo(0.5);
  }

  @ParameterizedTest
  @CsvSource({"access denied, put|get|list|delete", "the bucket is full, put"})
  void outageOfTenMinutesIsReportedAndCaughtUpWithDespiteCompactions(String error, String steps)
      throws IOException {
    member.start().work(20);
    member.settle();
    member.store.inject((step, _) -> {
      if (step.matches(steps)) {
        throw new IOException(error);
      }
    });

    workForTenMinutesWithoutTheArchive();

    assertThat(member.metric("failures_total")).isPositive();
    assertThat(member.logged)
        .filteredOn(line -> line.contains(error) && line.contains("delta"))
        .hasSizeBetween(9, 11);
    member.store.heal();
    assertCatchesUp();
  }

  @Test
  void hangingUploadDelaysNoWriteAndIsReportedAndCaughtUpWith() throws IOException {
    member.start().work(20);
    member.settle();
    List<HealthCheck.Problem> reported = new ArrayList<>();
    member.store.inject((step, _) -> {
      if (step.equals("put")) {
        // Only this upload hangs. Its lane is blocked until the hook returns.
        member.store.heal();
        workForTenMinutesWithoutTheArchive();
        reported.addAll(member.archiver().status().problems());
      }
    });

    member.put("key", "value");
    assertThat(member.time.runUntil(() -> !reported.isEmpty(), MINUTE_MILLIS)).isTrue();

    assertThat(reported.getFirst().what()).contains("seconds cannot be restored");
    assertCatchesUp();
  }

  /** {@link ArchivingMember#done} fails the test if one of the requests is delayed. */
  private void workForTenMinutesWithoutTheArchive() {
    for (int minute = 0; minute < 10; minute++) {
      member.work(10);
      overwrite(5);
      member.compact(member.revision());
      member.time.passMillis(MINUTE_MILLIS);
    }

    assertThat(member.metric("lag_seconds")).isGreaterThan(600);
    assertThat(member.archiver().status().problems()).hasSize(1);
  }

  private void assertCatchesUp() throws IOException {
    member.time.passMillis(10_000);

    assertThat(member.metric("lag_seconds")).isLessThan(1);
    assertThat(member.metric("gaps_total")).isZero();
    assertThat(member.archiver().status().problems()).isEmpty();
    assertThat(member.reader().catalog().ranges()).hasSize(1);
    assertThat(member.assertRestoresAllListed(11)).isGreaterThan(80);
  }

  @Test
  void longerOutageReleasesCompactionAndLeavesAGap() throws IOException {
    member.start().work(20);
    member.settle();
    long before = member.revision();
    member.fail(".*");
    overwrite(40);
    member.compact(member.revision());
    member.time.passMillis(16 * MINUTE_MILLIS);

    member.store.heal();
    member.time.passMillis(10_000);
    member.work(10);
    member.settle();

    assertThat(member.metric("gaps_total")).isEqualTo(1);
    assertThat(member.reader().catalog().ranges()).hasSize(2);
    member.assertRestoresAllListed(3);
    ArchiveReader reader = member.reader();
    assertThatThrownBy(() -> reader.open(reader.atRevision(before + 20)))
        .hasMessageMatching(
            "the archive has a gap after revision \\d+ and continues at revision \\d+; the last"
                + " revision that can be restored is \\d+");
  }

  @Test
  void physicalCompactionDoesNotWaitForTheArchive() {
    member.start();
    member.fail(".*");
    overwrite(5);

    var compaction =
        member.kernel().kv().compact(Caller.LOCAL, new CompactRequest(member.revision(), true));
    member.time.passMillis(5_000);

    assertThat(compaction.toCompletableFuture()).isCompleted();
  }

  @Test
  void crashLeavesAJumpAndNeedsNoBase() throws IOException {
    member.start().work(30);
    member.settle();
    member.fail(".*");
    overwrite(5);
    member.crash();
    member.store.heal();

    member.start().work(30);
    member.settle();

    assertThat(kinds()).containsOnlyOnce(Segment.Kind.JUMP, Segment.Kind.BASE, Segment.Kind.START);
    assertThat(member.reader().catalog().ranges()).hasSize(2);
    member.assertRestoresAllListed(3);
  }

  @Test
  void fullJournalLeavesAJump() throws IOException {
    member.journalBytes = 2_000;
    member.start();
    member.fail(".*");
    // A grant would change the last archived revision without reaching the archive.
    member.put("first", "value");
    member.work(200);
    member.store.heal();

    member.time.passMillis(20_000);
    member.put("last", "value");
    member.settle();

    assertThat(kinds()).contains(Segment.Kind.JUMP).containsOnlyOnce(Segment.Kind.BASE);
    member.assertRestoresAllListed(1);
  }

  @Test
  void stoppingMemberArchivesItsLastWrites() throws IOException {
    member.start().put("key", "value");

    member.done(member.archiver().stop());
    member.crash();
    member.start();

    assertThat(kinds()).doesNotContain(Segment.Kind.JUMP);
    member.assertRestores(member.reader(), 2);
  }

  @Test
  void revisionLargerThanAnObjectIsSplit() throws IOException {
    member.start();
    for (int i = 0; i < 60; i++) {
      member.put("k".repeat(200) + i, "v");
    }
    member.settle();

    member.delete(KeyRange.ALL);
    member.settle();

    assertThat(member.segments().getLast().parts()).isGreaterThan(5);
    assertThat(member.store.objects().values())
        .allMatch(object -> object.length() < ArchivingMember.OBJECT_BYTES + 300);
    member.assertRestores(member.reader(), member.revision());
  }

  @Test
  void retentionKeepsThePeriodRestorableAndDeletesTheRest() throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start();
    NavigableMap<Long, Long> revisionAt = new TreeMap<>();

    for (int minute = 0; minute < 60; minute++) {
      member.work(4);
      member.put("minute", "m" + minute);
      revisionAt.put(member.time.wallMillis(), member.revision());
      member.time.passMillis(MINUTE_MILLIS);

      Map.Entry<Long, Long> oldest =
          revisionAt.floorEntry(member.time.wallMillis() - member.retentionMillis);
      List<Catalog.Range> ranges = member.reader().catalog().ranges();
      assertThat(ranges).hasSize(1);
      assertThat(ranges.getFirst().firstMillis())
          .isGreaterThan(member.time.wallMillis() - 35 * MINUTE_MILLIS);
      if (oldest != null) {
        assertThat(ranges.getFirst().firstMillis())
            .isLessThanOrEqualTo(member.time.wallMillis() - member.retentionMillis);
      }
    }

    member.assertRestoresAllListed(7);
    assertThat(member.store.objects())
        .hasSize(member.segments().stream().mapToInt(segment -> segment.parts() + 1).sum());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void retentionFreesAFullBucket(boolean restarts) throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start().put("key", "first");
    member.time.passMillis(16 * MINUTE_MILLIS);
    member.put("key", "second");
    member.settle();
    assertThat(kinds()).filteredOn(Segment.Kind.BASE::equals).hasSize(2);
    int capacity = member.store.objects().size();
    boolean[] hasSpace = {false};
    member.store.inject((step, _) -> {
      hasSpace[0] |= member.store.objects().size() < capacity;
      if (step.equals("put") && !hasSpace[0]) {
        throw new IOException("the bucket is full");
      }
    });

    if (restarts) {
      member.crash();
      member.start();
    }
    member.put("key", "third");
    member.time.passMillis(30 * MINUTE_MILLIS);

    member.assertRestores(member.reader(), member.revision());
  }

  @Test
  void baseOfAnIdleStoreFinishesIfItsLastRevisionIsLarge() throws IOException {
    member.start();
    for (int i = 0; i < 60; i++) {
      member.put(LARGE + i, "v");
    }
    member.delete(KeyRange.ALL);
    member.settle();

    member.store.objects().clear();
    member.time.passMillis(6 * MINUTE_MILLIS);

    member.assertRestores(member.reader(), member.revision());
  }

  @Test
  void timeBetweenTheLastDeltaAndANewerBaseIsRefused() throws IOException {
    member.retentionMillis = 10 * MINUTE_MILLIS;
    member.start().put("key", "value");
    member.settle();
    member.store.inject((step, name) -> {
      if (step.equals("put") && name.contains(Segment.DELTAS)) {
        throw new IOException("the connection for deltas is broken");
      }
    });
    long beforeDeletion = member.time.wallMillis();
    member.settle();
    member.delete(KeyRange.ALL);
    member.time.passMillis(16 * MINUTE_MILLIS);

    assertThat(member.atTime(member.time.wallMillis()).revision()).isEqualTo(3);
    assertThatThrownBy(() -> member.atTime(beforeDeletion))
        .hasMessageContaining("a gap between revision 2");
  }

  @Test
  void abandonedBaseDeletesItsParts() {
    assertThat(deletedWhileBaseFails("put", ".*/parts/.*/00000001"))
        .isNotEmpty()
        .allMatch(name -> name.matches(".*/parts/.*/00000000"));
  }

  @Test
  void abandonedBaseKeepsItsPartsIfItsFinalObjectMayExist() throws IOException {
    assertThat(deletedWhileBaseFails("stored", ".*/bases/.*")).isEmpty();

    member.assertRestores(member.reader(), member.moments.lastKey());
  }

  /** Empties the archive, lets one step of the new base fail, and returns the deleted objects. */
  private List<String> deletedWhileBaseFails(String failingStep, String failingNames) {
    member.start().work(60);
    member.time.passMillis(MINUTE_MILLIS); // All leases expire.
    member.put("last", "value");
    member.settle();
    List<String> deleted = new ArrayList<>();
    member.store.objects().clear();
    member.store.inject((step, name) -> {
      if (step.equals("delete")) {
        deleted.add(name);
      } else if (step.equals(failingStep) && name.matches(failingNames)) {
        throw new IOException("the connection was reset");
      }
    });
    member.time.passMillis(10 * MINUTE_MILLIS);
    return deleted;
  }

  @Test
  void emptiedArchiveIsNoticedAndFilledAgain() throws IOException {
    member.start().work(30);
    member.settle();

    member.store.objects().clear();
    member.time.passMillis(6 * MINUTE_MILLIS);
    member.work(30);
    member.settle();

    member.assertRestores(member.reader(), member.moments.lastKey());
  }

  @Test
  void otherClusterWithTheSameIdAndUrlLeavesTheArchiveAlone() throws IOException {
    member.start().work(30);
    member.settle();
    Map<String, Bytes> before = new TreeMap<>(member.store.objects());

    try (ArchivingMember drill = new ArchivingMember(2, member.store, new VirtualTime())) {
      drill.retentionMillis = 1;
      drill.start().work(100);
      drill.time.passMillis(20 * MINUTE_MILLIS);
    }

    assertOnlyAnotherTimelineWasAdded(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void copyOfTheDataStartsAnotherTimelineIfItIsForcedOrBehind(boolean forced) throws IOException {
    member.start().work(30);
    member.settle();
    try (ArchivingMember copy = member.copy(2)) {
      member.work(forced ? 0 : 30);
      member.settle();
      Map<String, Bytes> before = new TreeMap<>(member.store.objects());

      copy.isForced = forced;
      copy.start().put("diverged", "yes");
      copy.settle();

      assertOnlyAnotherTimelineWasAdded(before);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clusterThatHasReusedArchivedRevisionsStartsAnotherTimeline(boolean deletes)
      throws IOException {
    member.start().put("key", "common");
    member.settle();

    try (ArchivingMember copy = member.copy(2)) {
      if (deletes) {
        member.delete(KeyRange.ALL);
      } else {
        member.put("key", "lost");
      }
      member.settle();
      Map<String, Bytes> before = new TreeMap<>(member.store.objects());
      member.fail(".*");
      copy.start().put("key", "diverged");
      copy.put("key", "ahead");
      member.store.heal();
      copy.time.passMillis(20_000);

      assertOnlyAnotherTimelineWasAdded(before);
    }
  }

  private void assertOnlyAnotherTimelineWasAdded(Map<String, Bytes> before) throws IOException {
    String first = before.keySet().iterator().next();
    String timeline = first.substring(0, first.indexOf('/'));
    assertThat(Timeline.listNames(member.store)).hasSize(2);
    assertThat(member.store.objects().subMap(timeline + "/", timeline + "0")).isEqualTo(before);
  }

  @Test
  void timeSelectsTheLastStateBeforeIt() throws IOException {
    member.start();
    NavigableMap<Long, Long> revisionAt = new TreeMap<>();
    for (long pause : List.of(100L, 100L, 300L, 5_000L, 100L, 3_600_000L, 200L)) {
      member.put("a", "1");
      member.time.passMillis(10);
      member.put("b", "2");
      member.time.passMillis(pause - 10);
      revisionAt.put(member.time.wallMillis() - 1, member.revision());
    }
    member.settle();

    ArchiveReader reader = member.reader();
    for (Map.Entry<Long, Long> expected : revisionAt.entrySet()) {
      try (ArchivedState state = reader.open(member.atTime(expected.getKey()))) {
        assertThat(state.revision()).isEqualTo(expected.getValue());
      }
    }
    assertThatThrownBy(() -> member.atTime(revisionAt.firstKey() - MINUTE_MILLIS))
        .hasMessageContaining("it begins with revision 1");
  }

  @Test
  void encryptedArchiveHidesKeysAndValuesAndSurvivesARotation() throws IOException {
    member.keys = keys(KEY);
    member.start().put("the-name", "the-secret");
    member.settle();
    member.crash();
    member.keys = keys(OTHER_KEY, KEY);
    member.start().put("the-name", "the-secret");
    member.settle();

    assertThat(member.store.objects().values())
        .map(object -> new String(object.toByteArray(), StandardCharsets.ISO_8859_1))
        .noneMatch(text -> text.contains("the-"));
    assertThat(member.assertRestoresAllListed(1)).isEqualTo(3);

    // The rotation has caused a base, so the old key is needed for older revisions only.
    member.keys = keys(OTHER_KEY);
    member.assertRestores(member.reader(), 3);
    assertThatThrownBy(() -> member.assertRestores(member.reader(), 1))
        .hasMessageContaining(
            "is encrypted with key " + keys(KEY) + ", which is not in the key file");
  }

  @Test
  void verificationShowsInTheMetrics() throws IOException {
    member.start();
    long now = member.time.wallMillis();

    member.timeline().markVerified(now, 1);
    member.time.passMillis(5 * MINUTE_MILLIS);

    assertThat(member.metric("verified_timestamp_seconds")).isEqualTo(now / 1e3);
  }
}
