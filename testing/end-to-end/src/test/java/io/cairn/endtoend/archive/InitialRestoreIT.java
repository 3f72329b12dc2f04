// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.archive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.distribution.StartException;
import io.cairn.endtoend.Cairnutl;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.monitoring.MetricsPage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --initial-restore} on a sole member. {@code HelmChartIT} has the case of a cluster. */
@Concurrent
final class InitialRestoreIT {
  private static final String FROM_ARCHIVE = "--initial-restore=archive";

  @TempDir Path directory;

  @Test
  @Tag("soak")
  void fileIsRestoredOnceForEachId() throws Exception {
    Path file = Files.writeString(directory.resolve("backup.db"), "not a backup");
    String restore = "--initial-restore=" + file;
    assertThatThrownBy(() -> start("a", restore)).hasMessageContaining("--initial-restore");
    try (EmbeddedServer original = start("original")) {
      original.client().put("key", "saved");
      Cairnutl.ok("snapshot", "save", file.toString(), "--endpoints=" + original.clientUrl());
    }
    // An interrupted attempt has left this behind.
    Files.createDirectories(directory.resolve("a/restoring/member/engine-1"));

    assertThat(replaceValue("later", "a", restore)).isEqualTo("saved");
    assertThat(replaceValue("last", "a", restore)).isEqualTo("later");
    assertThatThrownBy(() -> start("b", restore)).hasMessageContaining("--initial-restore-id");
    assertThat(replaceValue("other", "b", restore, "--initial-restore-id=2")).isEqualTo("saved");

    String bump = "--initial-restore-options=bump-revision=100,mark-compacted";
    assertThatThrownBy(() -> start("c", restore, bump + "=maybe"))
        .hasMessageContaining("--mark-compacted");
    try (EmbeddedServer bumped = start("c", restore, bump)) {
      assertThat(bumped.client().put("key", "next")).isGreaterThan(103);
    }
    try (EmbeddedServer exact =
        start("d", restore, "--initial-restore-options=raise-revision-by=100")) {
      assertThat(exact.client().put("key", "next")).isEqualTo(103);
    }
    assertThat(directory).isDirectoryNotContaining("glob:**-probe");
  }

  @Test
  void archiveIsRestoredAtARevisionAndThenFromItsNewestTimeline() throws Exception {
    String archive = "--archive-url=" + Files.createDirectory(directory.resolve("archive"));
    String second = "--initial-restore-options=to-revision=3";
    for (String value : List.of("first", "second", "third")) {
      var _ = replaceValue(value, "original", archive);
    }

    assertThatThrownBy(() -> start("a", archive)).hasMessageContaining("restore the archive");
    assertThat(replaceValue("later", "a", archive, FROM_ARCHIVE, second)).isEqualTo("second");
    assertThatThrownBy(() -> start("b", archive, FROM_ARCHIVE, second))
        .hasMessageContaining("--initial-restore-id");
    assertThatThrownBy(() -> start("c", archive, FROM_ARCHIVE))
        .hasMessageContaining("--initial-restore-options timeline=NAME");
    assertThat(
            replaceValue(
                "last", "b", archive, FROM_ARCHIVE, "--initial-restore-options=timeline=newest"))
        .isEqualTo("later");
  }

  @Test
  void restoreThatMetDataNeverRunsLater() throws Exception {
    Path backups = Files.createDirectory(directory.resolve("backups"));
    String restore = "--initial-restore=" + backups.resolve("backup.db");
    start("a").close();

    try (EmbeddedServer _ = start("a", restore)) {
      Eventually.holds(
          "the receipt",
          Duration.ofMinutes(1),
          () -> {
            try (var receipts = Files.newDirectoryStream(backups, "restored-*")) {
              return receipts.iterator().hasNext();
            }
          });
    }

    assertThatThrownBy(() -> start("b", restore)).hasMessageContaining("--initial-restore-id");
  }

  @Test
  void archiveThatCannotBeReadDoesNotCountAsEmpty() {
    assertThatThrownBy(() -> start("a", "--archive-url=" + directory.resolve("unmounted")))
        .hasMessageContaining("unmounted");
  }

  /** Runs a member for one write, and returns the former value. */
  private String replaceValue(String value, String volume, String... options) throws Exception {
    try (EmbeddedServer server = start(volume, options)) {
      String former = server.client().get("key").map(entry -> entry.value()).orElse("");
      long revision = server.client().put("key", value);
      if (options[0].startsWith("--archive-url")) {
        Eventually.holds(
            "the upload",
            Duration.ofMinutes(1),
            () -> MetricsPage.at(server.clientUrl()).sum("cairn_archive_revision") >= revision);
      }
      return former;
    }
  }

  private EmbeddedServer start(String volume, String... options) throws StartException {
    return EmbeddedServer.start(
        Stream.concat(
                Stream.of(
                    "--data-dir=" + directory.resolve(volume),
                    "--backend=lmdb",
                    "--log-level=warn"),
                Stream.of(options))
            .toArray(String[]::new));
  }
}
