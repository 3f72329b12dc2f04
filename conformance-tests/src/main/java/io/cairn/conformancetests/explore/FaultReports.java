// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.StorageException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;

/** Decides whether an exception is a correct report of a disk fault (S8). */
final class FaultReports {
  private FaultReports() {}

  static void require(Fault fault, RuntimeException thrown, boolean isFirst, Path directory) {
    Class<? extends RuntimeException> expected =
        switch (fault) {
          // The JDK's streams throw a plain RuntimeException if a channel writes nothing.
          case SHORT_WRITE -> RuntimeException.class;
          case FULL_DISK -> isFirst ? StorageException.Full.class : StorageException.class;
          case FAILED_SYNC, FAILED_RENAME ->
              isFirst ? StorageException.Failed.class : StorageException.class;
          // Libraries take some of these errors for a full disk or for damage.
          case FAILED_WRITE, FAILED_READ -> StorageException.class;
        };
    if (!expected.isInstance(thrown)) {
      throw new BrokenRule(
          "S8",
          "instead of %s, the engine throws %s".formatted(expected.getSimpleName(), thrown),
          thrown);
    }
    if (thrown instanceof StorageException.Full
        && !namesAPlace(String.valueOf(thrown.getMessage()), directory)) {
      throw new BrokenRule(
          "S8", "the message names no directory, file or table: " + thrown, thrown);
    }
  }

  private static boolean namesAPlace(String message, Path directory) {
    String[] files = Objects.requireNonNullElse(directory.toFile().list(), new String[0]);
    return Stream.concat(Stream.of(directory.toString(), "table"), Stream.of(files))
        .anyMatch(message::contains);
  }
}
