// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.powercut;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.ChildJvm;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The child process whose system calls are recorded. It writes the number of each commit and
 * barrier to a file, so that commits and barriers appear in the recording.
 */
final class RecordedProcess {
  /**
   * The engine's memory budget. It is small so that the engine's buffers fill up, which forces
   * additional flushes between barriers.
   */
  private static final long MEMORY_BYTES_MAX = 1 << 20;

  private static final int COMMITS_PER_BARRIER = 15;
  private static final int COMMITS_PER_LIFE = 130;

  private RecordedProcess() {}

  /**
   * Runs the workload. The arguments are the backend name, the data directory, the native library
   * directory, the file for commit and barrier markers, the seed, the number of commits, and the
   * backend's jars. The jars are omitted if the backend is on the class path.
   */
  public static void main(String[] arguments) throws IOException, CannotRunException {
    StorageOptions options =
        new StorageOptions(
            Path.of(arguments[1]), Workload.TABLES, MEMORY_BYTES_MAX, Path.of(arguments[2]));
    long seed = Long.parseLong(arguments[4]);
    int commits = Integer.parseInt(arguments[5]);
    Workload workload = new Workload(seed);
    SplittableRandom random = new SplittableRandom(seed);
    StorageBackend backend =
        ChildJvm.backend(arguments[0], List.of(arguments).subList(6, arguments.length));
    try (FileChannel marks =
        FileChannel.open(
            Path.of(arguments[3]), StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      for (int done = 0; done < commits; ) {
        // Reopen the engine several times, so that the recording includes the disk writes of
        // closing and opening. Closing may lose the batches since the last barrier, so continue
        // from the last batch that the engine still has.
        try (StorageEngine engine = backend.open(options)) {
          done = (int) Workload.content(engine).last();
          int end = Math.min(commits, done + COMMITS_PER_LIFE);
          while (done < end) {
            done++;
            mark(marks, Recording.COMMIT, done);
            engine.commit(workload.batch(done));
            if (random.nextInt(COMMITS_PER_BARRIER) == 0) {
              engine.barrier();
              mark(marks, Recording.BARRIER, done);
            }
          }
        }
      }
    }
  }

  private static void mark(FileChannel marks, String what, int number) throws IOException {
    ByteBuffer line = ByteBuffer.wrap("%s %d\n".formatted(what, number).getBytes(US_ASCII));
    while (line.hasRemaining()) {
      marks.write(line);
    }
  }
}
