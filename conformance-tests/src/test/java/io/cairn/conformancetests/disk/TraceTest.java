// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.disk;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs strace")
final class TraceTest {
  /** A multiple of the page size on every machine. */
  private static final int PAGE = 1 << 16;

  private interface MappedWork {
    void run(FileChannel file, MemorySegment map) throws IOException;
  }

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

  @Test
  void msyncStoresItsRangeAsItWasAtTheCall() throws IOException {
    Recording recording =
        recordMapped((_, map) -> {
          map.fill((byte) 'a');
          map.asSlice(PAGE, 1).force();
          map.fill((byte) 'b');
        });

    assertThat(pagesAfter(recording, recording.cuts().getLast())).isEqualTo(".a.");
  }

  @Test
  void fsyncStoresWhatWasWrittenThroughAMap() throws IOException {
    Recording recording =
        recordMapped((file, map) -> {
          map.set(JAVA_BYTE, 2L * PAGE, (byte) 'a');
          file.force(false);
          map.set(JAVA_BYTE, 0, (byte) 'b');
        });

    assertThat(pagesAfter(recording, recording.cuts().getLast())).isEqualTo("..a");
  }

  @Test
  void cutBeforeTheEndOfASyncKeepsOrLosesTheMappedWrites() throws IOException {
    Recording recording = recordMapped((_, map) -> map.fill((byte) 'a').force());
    long moment =
        recording.cuts().stream()
            .filter(cut -> !cut.call().isEmpty())
            .findFirst()
            .orElseThrow()
            .moment();

    assertThat(pagesAfter(recording, new Cut(moment, 0, "", Cut.Loss.NOTHING))).isEqualTo("aaa");
    assertThat(pagesAfter(recording, new Cut(moment, 0, "", Cut.Loss.CONTENT))).isEqualTo("...");
  }

  @Test
  void changeThatTheTraceCannotSeeIsReported() throws Exception {
    Path directory = Files.createDirectory(scratch.resolve("traced")).toRealPath();
    // strace does not follow a process that is older than the trace.
    Process writer =
        new ProcessBuilder("sh", "-c", "cat >/dev/null; echo x >a")
            .directory(directory.toFile())
            .start();

    try (Trace trace = Trace.start(directory)) {
      trace.mark();
      writer.getOutputStream().close();
      assertThat(writer.waitFor()).isZero();

      assertThatThrownBy(trace::finish)
          .isInstanceOf(UntraceableException.class)
          .hasMessageContaining("'a'");
    }
  }

  private Recording recordMapped(MappedWork work) throws IOException {
    Recording first = recordOnce(work);
    return first.cuts().isEmpty() ? recordOnce(work) : first;
  }

  private Recording recordOnce(MappedWork work) throws IOException {
    Path directory = Files.createTempDirectory(scratch, "traced").toRealPath();
    Path data = Files.writeString(directory.resolve("data"), ".".repeat(3 * PAGE));
    try (Trace trace = Trace.start(directory)) {
      trace.mark();
      try (FileChannel file = FileChannel.open(data, READ, WRITE);
          Arena arena = Arena.ofConfined()) {
        work.run(file, file.map(FileChannel.MapMode.READ_WRITE, 0, 3 * PAGE, arena));
      }
      trace.mark();
      return trace.finish();
    }
  }

  /** Returns the first character of each page. */
  private String pagesAfter(Recording recording, Cut cut) throws IOException {
    Path image = Files.createTempDirectory(scratch, "image");
    recording.writeImage(cut, 0, false, image);
    String content = Files.readString(image.resolve("data"));
    return IntStream.range(0, 3)
        .mapToObj(page -> content.substring(page * PAGE, page * PAGE + 1))
        .collect(Collectors.joining());
  }
}
