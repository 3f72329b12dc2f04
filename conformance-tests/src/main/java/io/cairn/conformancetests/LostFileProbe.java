// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static io.cairn.conformancetests.StorageSuite.TABLES;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.report.Remark;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.TestReporter;

/**
 * Takes one file at a time from a closed engine (S8). Operators remove lock files that look stale,
 * and a copy of a directory may lack any file.
 */
final class LostFileProbe {
  /** What happens to the file. */
  enum Loss {
    REMOVED,
    EMPTIED
  }

  private final StorageBackend backend;
  private final Path whole;
  private final TestReporter reporter;

  LostFileProbe(StorageBackend backend, Path directory, TestReporter reporter) {
    this.backend = backend;
    this.whole = directory;
    this.reporter = reporter;
  }

  void examine(Loss loss) throws IOException {
    Contents written = write();
    // Files whose names differ only in a counter have the same job.
    Set<String> kinds = new HashSet<>();
    for (Path file : Scratch.fileSizes(whole).keySet()) {
      Path name = whole.relativize(file);
      if (kinds.add(name.toString().replaceAll("[0-9]+", "0"))) {
        examine(loss, name, written, whole.resolveSibling("lost" + kinds.size()));
      }
    }
  }

  private void examine(Loss loss, Path name, Contents written, Path copy) throws IOException {
    Path file = Scratch.copy(whole, copy).resolve(name);
    switch (loss) {
      case REMOVED -> Files.delete(file);
      case EMPTIED -> Files.write(file, new byte[0]);
    }
    String event = "the file '%s' was %s".formatted(name, loss.name().toLowerCase(Locale.ROOT));
    boolean isMarked = isMarked(copy);

    Optional<Contents> found = read(copy);
    if (found.filter(all -> all.findDifference(written).isEmpty()).isPresent()) {
      return;
    }
    if (isMarked && found.filter(all -> all.findDifference(Contents.EMPTY).isEmpty()).isPresent()) {
      throw new AssertionError(
          event + ", and the engine opens empty although its DirectoryLock says isCreated");
    }

    Files.createDirectories(file.getParent());
    Files.copy(whole.resolve(name), file, StandardCopyOption.REPLACE_EXISTING);
    read(copy)
        .map(all -> all.findDifference(written))
        .orElse(Optional.of("the engine reports damage"))
        .ifPresent(difference -> {
          throw new AssertionError(
              "%s, and the next open has destroyed data in other files; with the file put back, %s"
                  .formatted(event, difference));
        });
    if (found.isPresent()) {
      Remark.CAVEAT.publish(reporter, "the engine opens without its data if it has lost a file");
    }
  }

  private static boolean isMarked(Path directory) {
    return directory.resolve("LOCK").toFile().length() > 0;
  }

  /** Returns the contents, unless the engine reports damage. */
  private Optional<Contents> read(Path directory) {
    try (StorageEngine engine = backend.open(StorageSuite.options(directory, TABLES))) {
      return Optional.of(Contents.of(engine, TABLES));
    } catch (StorageException.Damaged _) {
      return Optional.empty();
    }
  }

  /** Leaves data from before and after a reclaim, which an engine may keep in different files. */
  private Contents write() {
    Contents written = Contents.EMPTY;
    try (StorageEngine engine = backend.open(StorageSuite.options(whole, TABLES))) {
      for (String key : List.of("early", "late")) {
        engine.reclaim();
        List<Mutation> batch =
            TABLES.stream().map(table -> StorageSuite.put(table, key, "v")).toList();
        engine.commit(batch);
        engine.barrier();
        written = written.after(batch);
      }
    }
    return written;
  }
}
