// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.FileDisk;
import io.cairn.member.StartRefusal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileVolumeTest {
  @TempDir Path scratch;

  private Path link;
  private Path target;

  @BeforeEach
  void createMember() throws Exception {
    link = Files.createDirectories(scratch.resolve("data/member")).resolve("wal");
    target = scratch.resolve("log/of/m1");
  }

  @Test
  void chosenDirectoryIsMadeAndFoundAgainWithAndWithoutTheOption() throws Exception {
    prepare(Optional.of(target));
    var _ = Files.createFile(target.resolve("1.wal"));
    prepare(Optional.of(target));
    prepare(Optional.empty());

    assertThat(link.resolve("1.wal")).exists();
    assertThat(Files.isSymbolicLink(link)).isTrue();
  }

  @Test
  void directoryOfTheDataDirectoryIsUsedWithoutTheOption() throws Exception {
    prepare(Optional.empty());

    assertThat(link).doesNotExist();
  }

  /** Scripts for etcd often set the option to the log's default location. */
  @Test
  void directoryOfTheDataDirectoryMayBeNamed() throws Exception {
    prepare(Optional.of(link));
    assertThat(link).doesNotExist();

    Files.createDirectory(link);
    prepare(Optional.of(scratch.resolve("data/../data/member/wal")));

    assertThat(Files.isSymbolicLink(link)).isFalse();
  }

  @Test
  void missingDirectoryIsRefused() throws Exception {
    prepare(Optional.of(target));
    Files.delete(target);

    assertThatThrownBy(() -> prepare(Optional.empty()))
        .isInstanceOf(StartRefusal.class)
        .hasMessageContaining("'" + target + "' is missing; is its disk mounted?");
  }

  @Test
  void logThatWasMovedWithoutItsLinkIsNotTakenForLost() throws Exception {
    prepare(Optional.of(target));
    Path moved = Files.createDirectory(scratch.resolve("moved"));
    var _ = Files.createFile(moved.resolve("1.wal"));

    StartRefusal refusal = volume(Optional.of(moved)).missingLog();

    assertThat(refusal).hasMessageContaining("make '" + link + "' a symbolic link");
    assertThat(StartRefusal.isLogLost(refusal)).isFalse();
  }

  @Test
  void logThatLiesElsewhereIsNotLeftBehind() throws Exception {
    Files.createDirectory(link);

    assertThatThrownBy(() -> prepare(Optional.of(target)))
        .isInstanceOf(StartRefusal.class)
        .hasMessageContaining("the member's log is in '" + link + "'");
    assertThat(target).doesNotExist();
  }

  @Test
  void logOfAnotherMemberIsRefused() throws Exception {
    Files.createDirectories(target);
    var _ = Files.createFile(target.resolve("1.wal"));

    assertThatThrownBy(() -> prepare(Optional.of(target)))
        .isInstanceOf(StartRefusal.class)
        .hasMessageContaining("holds the log of another member");
  }

  @Test
  void logOfEtcdIsNamedInsteadOfAnyOtherAdvice() throws Exception {
    String segment = "0000000000000000-0000000000000000.wal";
    Files.createFile(Files.createDirectories(target).resolve(segment));

    assertThatThrownBy(() -> prepare(Optional.of(target)))
        .hasMessageContainingAll("log of etcd", segment);
    assertThatThrownBy(
            () -> {
              throw volume(Optional.of(target)).missingLog();
            })
        .hasMessageContaining(segment);
    Files.createDirectory(link);
    assertThatThrownBy(() -> prepare(Optional.of(target)))
        .hasMessageContaining(segment)
        .hasMessageNotContaining("move");
    Files.delete(link);
    Files.createSymbolicLink(link, target);
    assertThatThrownBy(() -> prepare(Optional.empty())).hasMessageContaining(segment);
  }

  @Test
  void logIsNotSentIntoThatOfAnotherMember() throws Exception {
    Files.createDirectory(link);
    Files.createFile(Files.createDirectories(target).resolve("1.wal"));

    assertThatThrownBy(() -> prepare(Optional.of(target)))
        .isInstanceOf(StartRefusal.class)
        .hasMessageNotContaining("move");
  }

  /** The operator may have named the root of a disk that also holds other data. */
  @Test
  void removalLeavesWhatIsNotOfTheLog() throws Exception {
    prepare(Optional.of(target));
    var _ = Files.createFile(target.resolve("1.wal"));
    var _ = Files.createFile(Files.createDirectory(target.resolve("other")).resolve("2.wal"));
    var _ = Files.createFile(target.resolve("notes"));

    volume(Optional.empty()).removeLog(name -> name.endsWith(".wal"));

    assertThat(link).doesNotExist();
    assertThat(target.resolve("1.wal")).doesNotExist();
    assertThat(target.resolve("other/2.wal")).exists();
    assertThat(target.resolve("notes")).exists();
  }

  private void prepare(Optional<Path> wanted) throws Exception {
    volume(wanted).prepareLog();
  }

  private FileVolume volume(Optional<Path> wanted) {
    Path dataDir = scratch.resolve("data");
    return new FileVolume(dataDir, new FileDisk(dataDir), wanted);
  }
}
