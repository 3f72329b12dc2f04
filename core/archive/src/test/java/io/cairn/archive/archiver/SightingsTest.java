// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.archiver;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.format.Timeline;
import io.cairn.archive.format.Timeline.Sighting;
import io.cairn.archive.replay.Lifetime;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.CommandCodec;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.PutRequest;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What members record in the archive, so that a tool takes no outdated state for the newest. */
final class SightingsTest {
  private static final long OTHER_MEMBER = 9;
  private static final long CHECK_MILLIS = 130_000;

  @AutoClose private final ArchivingMember member = new ArchivingMember(1).start();

  @Test
  void formerLeaderMarksItsArchiveUntilTheNextWriteIsInIt() throws IOException {
    member.consensus().follow(OTHER_MEMBER);
    member.settle();
    assertThat(member.reader().findUnarchived()).isEmpty();

    writeThroughLeader();
    assertThat(member.reader().findUnarchived()).map(Sighting::revision).hasValue(2L);
    assertThat(member.archiver().status().problems()).isEmpty();

    member.restart();
    assertThat(member.reader().findUnarchived()).isEmpty();
  }

  @Test
  void followerReportsAndMarksAnArchiveThatFallsBehind() throws IOException {
    member.consensus().follow(OTHER_MEMBER);
    member.settle();
    writeThroughLeader();
    // As after a restart, nothing shows that this member has led.
    member.store.objects().keySet().removeIf(name -> name.contains(Timeline.SIGHTINGS));

    member.time.passMillis(CHECK_MILLIS);

    assertThat(member.reader().findUnarchived()).isPresent();
    assertThat(member.archiver().status().problems()).hasSize(1);
    assertThat(member.logged).anyMatch(line -> line.contains("--archive-url"));
  }

  @Test
  void followerThatLacksTheTimelineWritesNothingAndReportsThatUntilItIsBack() {
    member.consensus().follow(OTHER_MEMBER);
    member.time.passMillis(CHECK_MILLIS);
    assertThat(member.metric("failures_total")).isZero();
    var unmounted = new TreeMap<>(member.store.objects());
    member.store.objects().clear();

    member.time.passMillis(CHECK_MILLIS);
    assertThat(member.store.objects()).isEmpty();
    assertThat(member.archiver().status().problems()).hasSize(1);

    member.store.objects().putAll(unmounted);
    member.time.passMillis(CHECK_MILLIS);
    assertThat(member.archiver().status().problems()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void laterClusterIsTheNewestOnlyIfTheIdleOriginalHasEnded(boolean hasEnded) throws IOException {
    if (hasEnded) {
      member.close();
    }
    member.time.passMillis(10_000);
    try (var later = new ArchivingMember(2, member.store, member.time).start()) {
      member.time.passMillis(400_000);
      later.put("key", "value");
      later.settle();
    }

    List<Timeline> all =
        Timeline.listNames(member.store).stream()
            .map(name -> new Timeline(member.store, name, member.keys))
            .toList();
    assertThat(all).hasSize(2);
    assertThat(Lifetime.listNewest(all)).hasSize(hasEnded ? 1 : 2);
  }

  private void writeThroughLeader() {
    var put = new Command.Put(PutRequest.of(Bytes.utf8("key"), Bytes.utf8("late")));
    member.consensus().commit(CommandCodec.encode(1, Identity.ANONYMOUS, put));
    member.settle();
  }
}
