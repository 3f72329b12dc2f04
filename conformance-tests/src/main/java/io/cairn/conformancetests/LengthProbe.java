// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static io.cairn.conformancetests.StorageSuite.ASCENDING;
import static io.cairn.conformancetests.StorageSuite.TABLES;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Finds the length at which an engine stops keeping values whole (S6). */
final class LengthProbe {
  /** The smallest lengths that need 8, 9, 16, 17 and 21 bits. */
  private static final List<Integer> LENGTHS =
      IntStream.of(7, 8, 15, 16, 20).mapToObj(bit -> 1 << bit).toList();

  private final StorageBackend backend;
  private final Path directory;

  LengthProbe(StorageBackend backend, Path directory) {
    this.backend = backend;
    this.directory = directory;
  }

  /** Fails only if short values are kept, because other tests explain a loss of all values. */
  void examine() {
    if (findFault(1).isPresent()) {
      return;
    }
    int kept = 1;
    for (int length : LENGTHS) {
      Optional<String> fault = findFault(length);
      if (fault.isPresent()) {
        throw new BrokenRule(
            StorageRules.S6,
            ("the engine keeps a value of %d bytes, but not one of %d: %s.\n"
                    + "It may store a length in too few bits.")
                .formatted(kept, length, fault.get()));
      }
      kept = length;
    }
  }

  private Optional<String> findFault(int length) {
    List<Mutation> batch =
        List.of(
            new Mutation.Put(
                ASCENDING, StorageSuite.numbered(0), StorageSuite.noise(length, length)));
    try {
      try (StorageEngine engine = open()) {
        engine.commit(batch);
        engine.barrier();
        Optional<String> fault = findDifference(engine, batch);
        if (fault.isPresent() || !backend.descriptor().offers(StorageBackend.DURABLE)) {
          return fault;
        }
      }
      try (StorageEngine engine = open()) {
        return findDifference(engine, batch).map(fault -> "after a reopen, " + fault);
      }
    } catch (RuntimeException e) {
      return Optional.of("it throws " + e);
    }
  }

  private static Optional<String> findDifference(StorageEngine engine, List<Mutation> written) {
    return Contents.of(engine, TABLES).findDifference(Contents.EMPTY.after(written));
  }

  private StorageEngine open() {
    return backend.open(StorageSuite.options(directory, TABLES));
  }
}
