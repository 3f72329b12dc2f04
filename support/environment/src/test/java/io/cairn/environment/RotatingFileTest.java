// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.environment.RotatingFile.Policy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RotatingFileTest {
  private static final String FIRST = "cairn-2026-01-31T12-00-00.000.log";
  private static final String SECOND = "cairn-2026-01-31T13-00-00.000.log";

  @TempDir Path folder;

  private Instant now = Instant.parse("2026-01-31T12:00:00Z");

  private RotatingFile open(Policy policy) throws IOException {
    Clock clock =
        new Clock() {
          @Override
          public ZoneId getZone() {
            return ZoneOffset.UTC;
          }

          @Override
          public Clock withZone(ZoneId zone) {
            return this;
          }

          @Override
          public Instant instant() {
            return now;
          }
        };
    return new RotatingFile(folder.resolve("cairn.log"), policy, clock, Runnable::run);
  }

  private void write(RotatingFile file, String line) throws IOException {
    file.write(line.getBytes(UTF_8));
    now = now.plus(Duration.ofHours(1));
  }

  private List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @Test
  void newFileBeginsBeforeALineThatWouldBeTooMuch() throws Exception {
    now = now.minus(Duration.ofHours(1));
    try (RotatingFile file = open(new Policy(8, 0, 0, false, false))) {
      write(file, "one\n");
      write(file, "two\nthree\n"); // Longer than a file may be, and still in one piece.
      write(file, "four\n");
    }

    assertThat(files()).containsExactly(FIRST, SECOND, "cairn.log");
    assertThat(folder.resolve(FIRST)).hasContent("one\n");
    assertThat(folder.resolve(SECOND)).hasContent("two\nthree\n");
    assertThat(folder.resolve("cairn.log")).hasContent("four\n");
  }

  @Test
  void startRemovesExpiredBackups() throws Exception {
    Files.writeString(folder.resolve(FIRST), "expired");
    Files.writeString(folder.resolve(SECOND), "kept");
    now = now.plus(Duration.ofHours(25));

    open(new Policy(8, 1, 0, false, false)).close();

    assertThat(files()).containsExactly(SECOND, "cairn.log");
  }

  @Test
  void rotationKeepsOwnerAndGroup() throws Exception {
    Path log = Files.writeString(folder.resolve("cairn.log"), "one");
    if (Files.getAttribute(log, "unix:uid").equals(0)) { // Only root can give a file away.
      Files.setAttribute(log, "unix:uid", 3);
      Files.setAttribute(log, "unix:gid", 4);
    }
    Map<String, Object> owners = Files.readAttributes(log, "unix:uid,gid");

    try (RotatingFile file = open(new Policy(1, 0, 0, false, true))) {
      write(file, "two");
    }

    for (Path file : List.of(log, folder.resolve(FIRST + ".gz"))) {
      assertThat(Files.readAttributes(file, "unix:uid,gid")).isEqualTo(owners);
    }
  }

  @Test
  void presentFileIsContinued() throws Exception {
    Files.writeString(folder.resolve("cairn.log"), "before\n");

    try (RotatingFile file = open(new Policy(8, 0, 0, false, false))) {
      write(file, "after\n");
    }

    assertThat(files()).containsExactly(FIRST, "cairn.log");
  }

  @Test
  void backupsAreCompressedAndTheOldOnesRemoved() throws Exception {
    Files.writeString(folder.resolve("cairn-notes.log"), "not a backup");
    try (RotatingFile file = open(new Policy(1, 1, 2, false, true))) {
      for (int i = 0; i < 5; i++) {
        write(file, i + "\n");
      }

      assertThat(files())
          .containsExactly(
              "cairn-2026-01-31T15-00-00.000.log.gz",
              "cairn-2026-01-31T16-00-00.000.log.gz",
              "cairn-notes.log",
              "cairn.log");
      Path backup = folder.resolve("cairn-2026-01-31T16-00-00.000.log.gz");
      try (GZIPInputStream content = new GZIPInputStream(Files.newInputStream(backup))) {
        assertThat(new String(content.readAllBytes(), UTF_8)).isEqualTo("3\n");
      }

      now = now.plus(Duration.ofDays(2));
      write(file, "last\n");

      // The file that was just rotated counts as new, however old its content is.
      assertThat(files()).hasSize(3).doesNotContain("cairn-2026-01-31T16-00-00.000.log.gz");
    }
  }

  @Test
  void newFileBeginsAfterThePresentOneWasRemoved() throws Exception {
    try (RotatingFile file = open(new Policy(8, 0, 0, false, false))) {
      write(file, "one\n");
      Files.delete(folder.resolve("cairn.log"));
      write(file, "two\nthree\n");
    }

    assertThat(files()).containsExactly("cairn.log");
    assertThat(folder.resolve("cairn.log")).hasContent("two\nthree\n");
  }

  @Test
  void newFileAndBackupsHaveThePermissionsOfTheFormerFile() throws Exception {
    Set<PosixFilePermission> chosen = PosixFilePermissions.fromString("rw-r-----");
    try (RotatingFile file = open(new Policy(1, 0, 0, false, true))) {
      write(file, "one\n");
      Files.setPosixFilePermissions(folder.resolve("cairn.log"), chosen);
      write(file, "two\n");
    }

    assertThat(files()).containsExactly(SECOND + ".gz", "cairn.log");
    for (String name : files()) {
      assertThat(Files.getPosixFilePermissions(folder.resolve(name))).as(name).isEqualTo(chosen);
    }
  }

  @Test
  void newFileIsForItsOwnerOnly() throws Exception {
    try (RotatingFile file = open(new Policy(1, 0, 0, false, false))) {
      write(file, "one\n");
    }

    assertThat(Files.getPosixFilePermissions(folder.resolve("cairn.log")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  /** Otherwise a server that runs as root in a container would rename {@code /dev/stdout}. */
  @Test
  void deviceIsNeverPutAside() throws Exception {
    Files.createSymbolicLink(folder.resolve("cairn.log"), Path.of("/dev/null"));

    try (RotatingFile file = open(new Policy(1, 0, 0, false, false))) {
      write(file, "one\n");
      write(file, "two\n");
    }

    assertThat(files()).containsExactly("cairn.log");
  }

  /** The link may point to a larger disk, and the rotated files belong on that disk too. */
  @Test
  void fileBehindALinkIsPutAsideWhereItLies() throws Exception {
    Path behind = Files.createDirectory(folder.resolve("disk")).resolve("cairn.log");
    Files.createSymbolicLink(folder.resolve("cairn.log"), behind);

    try (RotatingFile file = open(new Policy(1, 0, 0, false, false))) {
      write(file, "one\n");
      write(file, "two\n");
    }

    assertThat(files()).containsExactly("cairn.log", "disk");
    assertThat(folder.resolve("cairn.log")).hasContent("two\n");
    assertThat(folder.resolve("disk/" + SECOND)).hasContent("one\n");
  }

  /** Compression fails on a full disk, where only removing old backups can free space. */
  @Test
  void oldBackupsAreRemovedThoughNewOnesCannotBeCompressed() throws Exception {
    for (int hour = 13; hour <= 15; hour++) {
      Files.createDirectories(
          folder.resolve("cairn-2026-01-31T" + hour + "-00-00.000.log.tmp/in-the-way"));
    }
    try (RotatingFile file = open(new Policy(1, 0, 1, false, true))) {
      for (int i = 0; i < 4; i++) {
        write(file, i + "\n");
      }
    }

    assertThat(files())
        .filteredOn(name -> !name.endsWith(".tmp"))
        .containsExactly("cairn-2026-01-31T15-00-00.000.log", "cairn.log");
  }
}
