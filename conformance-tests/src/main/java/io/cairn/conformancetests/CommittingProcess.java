// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.report.CannotRunException;
import io.cairn.conformancetests.report.ChildJvm;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * A process that commits batches until it is killed. It can also be told to exit after a given
 * number of durability barriers, without waiting for the engine's pending work. After each barrier,
 * the process appends the number of the last durable batch to a report file.
 */
final class CommittingProcess {
  /**
   * The memory budget. Some engines flush when their memory is full. The budget is small so that
   * these engines also flush between barriers.
   */
  private static final long MEMORY_BYTES_MAX = 1 << 20;

  /** The code with which the process exits after the requested number of durability barriers. */
  static final int HALTED = 42;

  /** The code with which the process exits if another engine is using the directory. */
  static final int IN_USE = 43;

  private CommittingProcess() {}

  /**
   * Runs the process. The arguments are the backend name, the data directory, the native library
   * directory, the report file, the seed, the number of barriers before the process exits (or 0),
   * and the backend's jars. The jars are omitted if the backend is on the class path. Standard
   * input has the system properties that set the backend's options.
   */
  public static void main(String[] arguments) throws IOException, CannotRunException {
    endWithParentProcess();
    System.getProperties().load(System.in);
    Path directory = Path.of(arguments[1]);
    long seed = Long.parseLong(arguments[4]);
    int barriersLeft = Integer.parseInt(arguments[5]);
    SplittableRandom random = new SplittableRandom();
    try (StorageEngine engine =
            ChildJvm.backend(arguments[0], List.of(arguments).subList(6, arguments.length))
                .open(
                    new StorageOptions(
                        directory, CrashBatches.TABLES, MEMORY_BYTES_MAX, Path.of(arguments[2])));
        FileChannel report =
            FileChannel.open(
                Path.of(arguments[3]), StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      CrashBatches batches = new CrashBatches(seed);
      for (long number = CrashBatches.last(engine) + 1; ; number++) {
        engine.commit(batches.batch(number));
        boolean writesByItself = CrashBatches.isLarge(number - 1) && random.nextBoolean();
        if (writesByItself || random.nextInt(40) == 0) {
          engine.barrier();
          report.write(ByteBuffer.allocate(Long.BYTES).putLong(0, number));
          if (--barriersLeft == 0) {
            Runtime.getRuntime().halt(HALTED);
          }
        }
      }
    } catch (StorageException.InUse e) {
      Runtime.getRuntime().halt(IN_USE);
    }
  }

  /** Exits if the parent process dies. Otherwise this process would commit forever. */
  private static void endWithParentProcess() {
    Optional<ProcessHandle> parent = ProcessHandle.current().parent();
    if (parent.isPresent()) {
      var _ = parent.get().onExit().thenRun(() -> Runtime.getRuntime().halt(1));
    }
  }
}
