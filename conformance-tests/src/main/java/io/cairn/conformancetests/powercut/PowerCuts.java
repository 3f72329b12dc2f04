// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.powercut;

import io.cairn.conformancetests.disk.Trace;
import io.cairn.conformancetests.disk.UntraceableException;
import io.cairn.conformancetests.explore.Explorer;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.StorageBackend;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Records an engine's system calls, builds disk images that a power failure could have left behind,
 * and opens each image.
 *
 * <p>This class needs {@code strace} and permission to trace this process.
 */
public final class PowerCuts {

  /**
   * The results of the power cut simulation.
   *
   * @param images the number of images opened
   * @param moments the number of distinct moments at which the power was cut
   * @param contents the number of distinct contents found
   * @param lossy the number of images that had lost commits, which is allowed
   * @param mappedFiles the files that were mapped for writing
   * @param recorded statistics of the recording
   * @param failures the images that failed. A run ends at the first failure that is not in {@code
   *     refusedZeros}, and then reports only that image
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

    /** Formats a summary, followed by the failures. */
    @Override
    public String toString() {
      StringBuilder text =
          new StringBuilder(
              "%d of %d simulated power cuts failed; %d lost commits in flight"
                  .formatted(failures.size(), images, lossy));
      failures.forEach(line -> text.append('\n').append(line));
      return text.toString();
    }
  }

  /** Thrown when the backend accesses its files in a way that cannot be recorded. */
  public static final class UnsupportedAccess extends IllegalStateException {
    private static final long serialVersionUID = 1L;

    UnsupportedAccess(UntraceableException cause) {
      super(cause.getMessage(), cause);
    }
  }

  private final Explorer explorer;
  private final Path natives;
  private final long seed;

  /**
   * Creates a power cut simulation for {@code backend}.
   *
   * @param scratch an empty directory
   * @param seed determines the histories and the images, but not what the engine's threads do
   * @param commits has no effect, because the number of images determines the work
   */
  public PowerCuts(StorageBackend backend, Path scratch, long seed, int commits) {
    this(backend, List.of(), scratch.resolve("native"), scratch, seed, commits);
  }

  /**
   * Creates a simulation whose backend unpacks its native libraries into {@code natives}. The
   * engines run in this process, so {@code jars} has no effect.
   */
  public PowerCuts(
      StorageBackend backend, List<Path> jars, Path natives, Path scratch, long seed, int commits) {
    this.explorer = new Explorer(backend, scratch, natives);
    this.natives = natives;
    this.seed = seed;
  }

  /** Whether {@code strace} works on this machine. */
  public static boolean areAvailable() {
    return Trace.findObstacle().isEmpty();
  }

  /**
   * Builds and checks this number of crash images.
   *
   * @throws UnsupportedAccess if no images can be made for this backend
   */
  public Report run(int images) throws IOException {
    Files.createDirectories(natives);
    try {
      Explorer.Summary tried = explorer.explorePowerCuts(seed, images);
      return new Report(
          tried.images(),
          tried.moments(),
          tried.contents(),
          tried.lossy(),
          tried.mappedFiles(),
          Map.of("histories", (long) tried.histories()),
          tried.refusedZeros(),
          tried.refusedZeros());
    } catch (BrokenRule e) {
      return new Report(1, 1, 0, 0, List.of(), Map.of(), List.of(String.valueOf(e.getMessage())));
    } catch (UntraceableException e) {
      throw new UnsupportedAccess(e);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }
}
