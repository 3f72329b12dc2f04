// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.powercut;

import io.cairn.conformancetests.report.ChildJvm;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records an engine's system calls, builds disk images that a power failure could have left behind,
 * and opens each image.
 *
 * <p>This class needs {@code strace}, permission to trace processes, and a backend that {@link
 * java.util.ServiceLoader} finds.
 */
public final class PowerCuts {
  private static final long RECORDING_SECONDS_MAX = 300;
  private static final long MEMORY_BYTES_MAX = 4 << 20;
  private static final int FAILURES_KEPT = 5;
  private static final String CALLS =
      "open,openat,creat,close,dup,dup2,dup3,write,writev,pwrite64,pwritev,pwritev2,lseek,fsync,"
          + "fdatasync,sync_file_range,truncate,ftruncate,fallocate,rename,renameat,renameat2,"
          + "unlink,unlinkat,mkdir,mkdirat,link,linkat,symlink,symlinkat,mmap,sendfile,"
          + "copy_file_range";

  /**
   * The results of the power cut simulation.
   *
   * @param images the number of images opened
   * @param moments the number of distinct moments at which the power was cut
   * @param contents the number of distinct contents found
   * @param lossy the number of images that had lost commits, which is allowed
   * @param mappedFiles the files that were omitted from images or filled with garbage
   * @param recorded statistics of the recording
   * @param failures one line for each image that failed
   * @param refusedZeros the failures in which an unsynced append read back as zeros, and the
   *     engine's only error was to report those zeros as damage
   */
  public record Report(
      int images,
      int moments,
      int contents,
      int lossy,
      List<String> mappedFiles,
      Map<String, Long> recorded,
      List<String> failures,
      List<String> refusedZeros) {
    /** Creates a report whose {@code refusedZeros} list is empty. */
    public Report(
        int images,
        int moments,
        int contents,
        int lossy,
        List<String> mappedFiles,
        Map<String, Long> recorded,
        List<String> failures) {
      this(images, moments, contents, lossy, mappedFiles, recorded, failures, List.of());
    }

    /** Formats a summary, followed by the first failures, one per line. */
    @Override
    public String toString() {
      StringBuilder text =
          new StringBuilder(
              "%d of %d simulated power cuts failed; %d lost commits in flight"
                  .formatted(failures.size(), images, lossy));
      failures.stream().limit(FAILURES_KEPT).forEach(line -> text.append('\n').append(line));
      if (!failures.isEmpty() && !mappedFiles.isEmpty()) {
        text.append("\nwrites through memory maps are not recorded, so these files were lost: ")
            .append(mappedFiles);
      }
      return text.toString();
    }
  }

  /** Thrown when the backend accesses its files in a way that cannot be recorded. */
  public static final class UnsupportedAccess extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    UnsupportedAccess(String message) {
      super(message);
    }
  }

  /**
   * The result of checking one crash image.
   *
   * @param last the last commit in the image; -1 if the image could not be opened
   * @param wrong a description of what is wrong with the image, or null
   * @param refused whether the engine reported damage when it opened the image
   */
  private record Finding(long last, @Nullable String wrong, boolean refused) {}

  private final StorageBackend backend;
  private final Path scratch;
  private final long seed;
  private final int commits;
  private final List<Path> jars;
  private final Path natives;

  /**
   * Creates a power cut simulation for {@code backend}.
   *
   * @param scratch an empty directory; the first images that fail are left there as {@code wrong-N}
   * @param seed determines the commits and the images. Recordings with the same seed still differ,
   *     because the seed does not control the engine's threads
   */
  public PowerCuts(StorageBackend backend, Path scratch, long seed, int commits) {
    this(backend, List.of(), scratch.resolve("native"), scratch, seed, commits);
  }

  /**
   * Creates a power cut simulation for a backend that is loaded from {@code jars} instead of the
   * class path. The backend unpacks its native libraries into {@code natives}.
   */
  public PowerCuts(
      StorageBackend backend, List<Path> jars, Path natives, Path scratch, long seed, int commits) {
    this.natives = natives;
    this.jars = List.copyOf(jars);
    this.backend = backend;
    this.scratch = scratch;
    this.seed = seed;
    this.commits = commits;
  }

  /** Whether {@code strace} works on this machine. */
  public static boolean areAvailable() {
    try {
      return run(List.of("strace", "-f", "-qq", "-e", "trace=close", "true"), null) == 0;
    } catch (IOException e) {
      return false; // strace is not installed.
    }
  }

  /**
   * Records the engine's system calls once, and then builds and checks the given number of crash
   * images.
   *
   * @throws UnsupportedAccess if no images can be made for this backend
   */
  public Report run(int images) throws IOException {
    Recording recording = record();
    List<Workload.Content> expected = new Workload(seed).contents(commits + 1);
    SplittableRandom random = new SplittableRandom(seed);
    Set<Long> moments = new TreeSet<>();
    Set<Long> contents = new TreeSet<>();
    List<String> failures = new ArrayList<>();
    List<String> refusedZeros = new ArrayList<>();
    int lossy = 0;
    for (int i = 0; i < images; i++) {
      long moment = random.nextLong(recording.firstMoment(), recording.lastMoment() + 1);
      moments.add(moment);
      long draw = random.nextLong();
      int covered = recording.coveredCommits(moment);
      int begun = recording.begunCommits(moment);
      Path image = write(recording, moment, draw, false, "image-" + i);
      String files = describe(image);
      Finding found = examine(image, expected, covered, begun);
      if (found.last() >= 0) {
        contents.add(found.last());
        lossy += found.last() < begun ? 1 : 0;
      }
      if (found.wrong() == null) {
        continue;
      }
      String failure =
          "image %d, with %d commits begun and %d covered by a barrier: %s; files: %s"
              .formatted(i, begun, covered, found.wrong(), files);
      if (failures.size() < FAILURES_KEPT) {
        var _ = write(recording, moment, draw, false, "wrong-" + i);
      }
      failures.add(failure);
      if (found.refused()) {
        Path withoutZeros = write(recording, moment, draw, true, "image-" + i);
        if (examine(withoutZeros, expected, covered, begun).wrong() == null) {
          refusedZeros.add(failure);
        }
      }
    }
    return new Report(
        images,
        moments.size(),
        contents.size(),
        lossy,
        recording.mappedFiles(),
        recording.figures(),
        List.copyOf(failures),
        List.copyOf(refusedZeros));
  }

  /**
   * Opens a crash image, checks its content, and checks that the engine can still write to it. The
   * image is then deleted.
   */
  private Finding examine(Path image, List<Workload.Content> expected, int covered, int begun)
      throws IOException {
    long last = -1;
    try {
      Workload.Content found = open(image);
      last = found.last();
      String wrong = judge(found, expected, covered, begun);
      return new Finding(last, wrong == null ? goOn(image, found, expected) : wrong, false);
    } catch (RuntimeException e) {
      return new Finding(last, e.toString(), last < 0 && e instanceof StorageException.Damaged);
    } finally {
      delete(image);
    }
  }

  private Path write(Recording recording, long moment, long draw, boolean endsAtGap, String name)
      throws IOException {
    Path directory = Files.createDirectory(scratch.resolve(name));
    new CrashImage(new SplittableRandom(draw), moment, endsAtGap).write(recording, directory);
    return directory;
  }

  private static String describe(Path image) throws IOException {
    try (Stream<Path> files = Files.list(image)) {
      return files
          .sorted()
          .map(file -> file.getFileName() + " (" + file.toFile().length() + " bytes)")
          .toList()
          .toString();
    }
  }

  private static @Nullable String judge(
      Workload.Content found, List<Workload.Content> expected, int covered, int begun) {
    if (found.last() < covered || found.last() > begun) {
      return "it holds the commits up to " + found.last();
    }
    return found.equals(expected.get((int) found.last()))
        ? null
        : "the content differs from the state after commit " + found.last();
  }

  private Workload.Content open(Path directory) throws IOException {
    try (StorageEngine engine = engine(directory)) {
      return Workload.content(engine);
    }
  }

  /**
   * Commits the next batch after recovery, as log replay would, and checks that the batch survives
   * a reopen.
   */
  private @Nullable String goOn(
      Path directory, Workload.Content found, List<Workload.Content> expected) throws IOException {
    long next = found.last() + 1;
    try (StorageEngine engine = engine(directory)) {
      engine.commit(new Workload(seed).batch(next));
      engine.barrier();
    }
    return open(directory).equals(expected.get((int) next))
        ? null
        : "the engine loses commits that follow the recovery";
  }

  private StorageEngine engine(Path directory) throws IOException {
    return backend.open(new StorageOptions(directory, Workload.TABLES, MEMORY_BYTES_MAX, natives));
  }

  private Recording record() throws IOException {
    Path directory = Files.createDirectory(scratch.resolve("recorded")).toRealPath();
    Files.createDirectories(natives);
    Path marks = scratch.toRealPath().resolve("marks");
    Path record = scratch.resolve("record");
    Path output = scratch.resolve("output");
    List<String> command = new ArrayList<>();
    command.addAll(List.of("strace", "-f", "--seccomp-bpf", "-qq", "-xx", "-s", "33554432"));
    command.addAll(List.of("-e", "signal=none", "-e", "trace=" + CALLS));
    command.addAll(List.of("-o", record.toString()));
    command.addAll(ChildJvm.command(RecordedProcess.class));
    command.addAll(
        List.of(
            backend.descriptor().name(),
            directory.toString(),
            natives.toString(),
            marks.toString(),
            Long.toString(seed),
            Integer.toString(commits)));
    jars.forEach(jar -> command.add(jar.toString()));
    if (run(command, output) != 0) {
      throw new IOException("the recorded process failed: " + Files.readString(output));
    }
    Recording recording = Recording.read(record, directory, marks);
    if (recording.begunCommits(recording.lastMoment()) != commits) {
      throw new IOException("the recording does not show " + commits + " commits");
    }
    Files.delete(record);
    delete(directory);
    return recording;
  }

  private static int run(List<String> command, @Nullable Path output) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    Process process =
        (output == null
                ? builder.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                : builder.redirectOutput(output.toFile()))
            .start();
    try {
      if (!process.waitFor(RECORDING_SECONDS_MAX, TimeUnit.SECONDS)) {
        throw new IOException("'" + command.getFirst() + "' did not exit");
      }
      return process.exitValue();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while a process was recorded", e);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      var _ = process.destroyForcibly();
    }
  }

  private static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
