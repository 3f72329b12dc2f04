// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs strace")
final class TraceTest {
  @TempDir Path scratch;

  @Test
  void copyIntoASubdirectoryIsRecorded() throws IOException {
    Path directory = Files.createDirectory(scratch.resolve("traced")).toRealPath();
    Files.writeString(directory.resolve("a"), "content");
    Trace.letChildrenTrace(); // Otherwise only machines with Yama would run this method.

    Recording recording;
    try (Trace trace = Trace.start(directory)) {
      trace.mark();
      Files.copy(
          directory.resolve("a"), Files.createDirectory(directory.resolve("b")).resolve("c"));
      recording = trace.finish();
    }

    long end = recording.cuts().getLast().moment();
    recording.writeImage(new Cut(end, 0, "", Cut.Loss.NOTHING), 0, false, scratch.resolve("kept"));
    recording.writeImage(
        new Cut(end, 0, "", Cut.Loss.EVERYTHING), 0, false, scratch.resolve("lost"));
    assertThat(scratch.resolve("kept/b/c")).hasContent("content");
    assertThat(scratch.resolve("lost").toFile().list()).containsExactly("a");
  }
}
