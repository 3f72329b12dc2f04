// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.Segment;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.spi.consensus.DropReason;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Merging leaves every revision restorable, whatever happens concurrently. */
final class MergerTest {
  @AutoClose private final ArchivingMember member = new ArchivingMember(1);

  @BeforeEach
  void useLargerObjects() {
    member.objectBytes = 1 << 20;
  }

  private void write(int deltas) {
    for (int i = 0; i < deltas; i++) {
      member.put("key", "value " + i);
      member.settle();
    }
  }

  /** Lets the lower two levels pass. */
  private void merge() {
    member.time.passMillis(300_000);
    write(1);
    member.time.passMillis(120_000);
  }

  private void assertIntact() throws IOException {
    ArchiveReader reader = member.reader();
    assertThat(reader.checkAllObjects(reader.catalog())).isEmpty();
    assertThat(member.assertRestoresAllListed(7)).isEqualTo(member.moments.size());
  }

  @ParameterizedTest(name = "-Dcairn.seed={0}")
  @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
  void revisionsSurviveMergesThatFailAtAnyStep(long seed) throws IOException {
    Random dice = new Random(seed);
    member.mergeMillis = 1_000;
    member.start();
    for (int round = 0; round < 5; round++) {
      member.store.inject((step, _) -> {
        if (dice.nextInt(15) == 0) {
          throw new IOException("the store has failed at " + step);
        }
      });
      member.work(40);
      write(15);
      member.store.heal();
      member.replayLog();
    }

    merge();

    assertIntact();
    assertThat(member.segments()).hasSizeLessThan(8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "get", "put", "stored", "delete"})
  void deposedLeaderFinishesItsSweepWithoutHarm(String pausedAt) throws IOException {
    member.mergeMillis = 0;
    member.start();
    write(70);
    member.mergeMillis = 30_000;
    member.restart();
    // The member does not learn that it is deposed, but it cannot commit.
    member.consensus().drop(DropReason.TIMED_OUT);
    try (ArchivingMember successor = member.copy(2)) {
      successor.objectBytes = member.objectBytes;
      successor.clockErrorMillis = 600_000;
      member.beforeNext(
          pausedAt,
          () -> {
            successor.start().put("key", "later");
            successor.time.passMillis(120_000);
          });

      member.time.passMillis(120_000);

      successor.assertRestores(successor.reader(), 72);
      assertIntact();
      assertThat(member.segments()).hasSizeLessThan(10);
    }
  }

  @Test
  void restoreFollowsDeltasThatAreMergedDuringEitherPass() throws IOException {
    member.start();
    write(25);
    ArchiveReader reader = member.reader();
    member.beforeNext("get", this::merge);
    member.assertRestores(reader, 20);

    write(25);
    List<Long> revisions = new ArrayList<>();
    try (ArchivedState state = reader.open(member.reader().newest())) {
      var _ =
          state
              .withHistory()
              .history((key, _) -> {
                revisions.add(RevisionKey.parse(key).main());
                if (revisions.size() == 27) {
                  merge();
                }
              });
    }

    assertThat(revisions).isEqualTo(LongStream.rangeClosed(2, 52).boxed().toList());
    assertThat(reader.damage()).isEmpty();
    assertThat(member.segments()).hasSizeLessThan(8);
  }

  @Test
  void sourcesOfADamagedMergedDeltaAreKept() throws IOException {
    member.start();
    write(20);
    member.store.inject((step, name) -> {
      if (step.equals("stored") && name.matches(".*/deltas/\\d+-21-.*")) {
        member.store.objects().put(name, Bytes.utf8("x"));
      }
    });

    merge();

    member.assertRestores(member.reader(), 20);
    assertThat(member.logged).filteredOn(line -> line.contains("cannot merge")).hasSize(1);
  }

  @Test
  void damagedSourceBringsANewBase() throws IOException {
    member.start();
    write(5);
    member
        .store
        .objects()
        .put(member.timeline().path(member.segments().getLast().name()), Bytes.utf8("x"));

    merge();

    member.assertRestores(member.reader(), member.revision());
    assertThat(member.metric("gaps_total")).isEqualTo(1);
  }

  @Test
  void unencryptedDeltasAreNotMadeAuthentic() throws IOException {
    member.start();
    write(5);
    List<Segment> unencrypted = member.segments();
    member.keys = ArchivingMember.keys("a".repeat(64));
    member.restart();

    merge();

    assertThat(member.segments()).containsAll(unencrypted);
  }

  @Test
  void storeThatForbidsDeletionsIsReportedAndNotFilledWithCopies() throws IOException {
    member.start().fail("delete");

    write(400);

    assertThat(member.segments()).hasSizeLessThan(406);
    assertThat(member.logged).anyMatch(line -> line.contains("--archive-merge=false"));
  }
}
