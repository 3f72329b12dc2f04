// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.report.Remark;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.TestReporter;

/**
 * Damages an entry in the files of a closed engine (S6, S8). The probe finds the entry by its
 * random content, so it needs no knowledge of the format, and a flipped bit cannot hit a native
 * pointer.
 */
final class DamageProbe {
  private static final int COMMITS = 8;
  private static final int VALUE_BYTES = 20_000;
  private static final int SOUGHT_BYTES = 12;

  /** What happens to the files that hold the entry of one commit. */
  enum Harm {
    EARLY_BIT_FLIPS(0),
    KEY_BIT_FLIPS(1),
    LATE_BIT_FLIPS(COMMITS - 2),
    FILE_IS_TRUNCATED(COMMITS - 2),
    FILE_IS_EMPTIED(COMMITS - 2);

    private final int commit;

    Harm(int commit) {
      this.commit = commit;
    }
  }

  private final StorageBackend backend;
  private final Path directory;

  DamageProbe(StorageBackend backend, Path directory) {
    this.backend = backend;
    this.directory = directory;
  }

  void examine(Harm harm, TestReporter reporter) throws IOException {
    Contents written = write();
    if (!damage(harm)) {
      Remark.NOT_TRIED.publish(reporter, "damaged values (the files do not show them)");
      return;
    }
    // The first open must neither keep the lock nor remove the evidence.
    for (int attempt = 0; attempt < 2; attempt++) {
      try (StorageEngine engine = open()) {
        Contents found = Contents.of(engine, StorageSuite.TABLES);
        Optional<String> difference = found.findDifference(written);
        if (difference.isEmpty()) {
          continue;
        }
        boolean startedOver =
            harm == Harm.FILE_IS_TRUNCATED && found.findDifference(Contents.EMPTY).isEmpty();
        if (startedOver || backend.descriptor().offers(StorageBackend.CHECKSUMS)) {
          throw new AssertionError("the engine reports no damage, and " + difference.get());
        }
        Remark.CAVEAT.publish(reporter, "the engine does not detect all damage to its files");
      } catch (StorageException.Damaged e) {
        assertThat(e.getMessage())
            .containsAnyOf(directory.toString(), StorageSuite.ASCENDING.name());
      }
    }
  }

  private Contents write() {
    Contents written = Contents.EMPTY;
    try (StorageEngine engine = open()) {
      for (int i = 0; i < COMMITS; i++) {
        List<Mutation> batch =
            List.of(
                new Mutation.Put(
                    StorageSuite.ASCENDING, key(i), StorageSuite.noise(VALUE_BYTES, i)));
        engine.commit(batch);
        engine.barrier();
        written = written.after(batch);
      }
    }
    return written;
  }

  private boolean damage(Harm harm) throws IOException {
    Bytes target =
        harm == Harm.KEY_BIT_FLIPS
            ? key(harm.commit)
            : StorageSuite.noise(VALUE_BYTES, harm.commit);
    byte[] sought =
        target.slice(target.length() / 2, target.length() / 2 + SOUGHT_BYTES).toByteArray();
    boolean damaged = false;
    for (Path file : Scratch.fileSizes(directory).keySet()) {
      byte[] content = Files.readAllBytes(file);
      int at = com.google.common.primitives.Bytes.indexOf(content, sought);
      if (at >= 0) {
        content[at] ^= 1;
        int length =
            switch (harm) {
              case EARLY_BIT_FLIPS, KEY_BIT_FLIPS, LATE_BIT_FLIPS -> content.length;
              case FILE_IS_TRUNCATED -> at;
              case FILE_IS_EMPTIED -> 0;
            };
        Files.write(file, Arrays.copyOf(content, length));
        damaged = true;
      }
    }
    return damaged;
  }

  private static Bytes key(int commit) {
    byte[] key = StorageSuite.noise(2 * SOUGHT_BYTES, -1L - commit).toByteArray();
    key[0] = (byte) commit;
    return Bytes.of(key);
  }

  private StorageEngine open() {
    return backend.open(StorageSuite.options(directory, StorageSuite.TABLES));
  }
}
