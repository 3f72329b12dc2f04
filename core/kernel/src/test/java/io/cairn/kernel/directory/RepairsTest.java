// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.virtual.FullDisk;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.TimeSource;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RepairsTest {
  @TempDir Path data;
  private long nowMillis = 1_800_000_000_000L;

  private Repairs start(int limit) throws IOException {
    return start(FileDisk.withoutSync(data), limit);
  }

  private Repairs start(Disk disk, int limit) throws IOException {
    TimeSource time =
        new TimeSource() {
          @Override
          public long nanos() {
            return 0;
          }

          @Override
          public long wallMillis() {
            return nowMillis;
          }
        };
    Repairs repairs = new Repairs(disk, time, VirtualLog.SILENT, limit);
    repairs.load();
    return repairs;
  }

  private void repair(Repairs repairs, String content) throws IOException {
    Files.writeString(
        Files.createDirectories(data.resolve("member/engine-1")).resolve("a"), content);
    repairs.begin(Finding.damage(content));
    repairs.keepAside("member/engine-1");
    repairs.finish();
  }

  @Test
  void limitCountsTheRepairsOfAnHourAcrossRestarts() throws IOException {
    repair(start(2), "first");
    repair(start(2), "second");

    assertThatThrownBy(() -> start(2).begin(Finding.lostLog(2, "third")))
        .isInstanceOf(Repairs.TooMany.class)
        .hasMessageContaining("third) but has already had 2 within an hour");
    nowMillis += 3_600_000;
    repair(start(2), "third");
    assertThat(start(2).history())
        .extracting(Repair::cause)
        .containsExactly("first", "second", "third");
  }

  @Test
  void restartContinuesThePendingRepair() throws IOException {
    start(1).begin(Finding.lostLog(2, "the log\nis lost"));
    Repairs repairs = start(1);
    List<Repair> told = new ArrayList<>();

    repairs.begin(Finding.lostLog(2, "again"));
    repairs.finish();
    repairs.listen(told::add);

    assertThat(told)
        .containsExactly(
            new Repair(1, nowMillis, Repair.State.FINISHED, Finding.lostLog(2, "the log?is lost")));
    assertThat(start(1).findPending()).isEmpty();
  }

  @Test
  void historyAndFilesAreBounded() throws IOException {
    for (int i = 1; i <= 30; i++) {
      repair(start(0), i + "x".repeat(500));
    }

    assertThat(start(0).history()).hasSize(Repairs.LIMIT_MAX);
    assertThat(FileDisk.withoutSync(data).list("repairs")).containsExactly("29", "30", "HISTORY");
    assertThat(data.resolve("repairs/30/member/engine-1/a")).content().startsWith("30x");
    assertThat(data.resolve("member/engine-1")).doesNotExist();
  }

  @Test
  void filesAreNotKeptOnAFullDisk() throws IOException {
    repair(start(new FullDisk(FileDisk.withoutSync(data)), 0), "content");

    assertThat(FileDisk.withoutSync(data).list("repairs")).containsExactly("HISTORY");
  }

  @Test
  void damagedLineOfTheHistoryIsSkipped() throws IOException {
    repair(start(0), "first");
    Path history = data.resolve("repairs/HISTORY");
    Files.writeString(history, "1 2 3 4 5\n" + Files.readString(history));

    assertThat(start(0).history()).extracting(Repair::cause).containsExactly("first");
  }

  @Test
  void findingSurvivesARestartWhateverItsText() throws IOException {
    for (Finding.Kind kind : Finding.Kind.values()) {
      Finding finding = new Finding(kind, -2, "" + Finding.divergence(5).getMessage());
      start(0).begin(finding);

      assertThat(start(0).findPending()).map(Repair::finding).contains(finding);
      start(0).finish();
    }
  }

  @Test
  void findingsOfOlderReleasesAreRecognized() {
    assertThat(Repair.parse("1 2026-01-01T00:00:00Z rejoin begun member ff: empty"))
        .map(Repair::finding)
        .contains(Finding.lostLog(255, "empty"));
    assertThat(
            Finding.parse(
                "this member's data differs from the majority's at revision 5",
                Repair.Kind.REBUILD))
        .isEqualTo(Finding.of(Finding.divergence(5)));
  }
}
