// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.report.Given;
import io.cairn.conformancetests.report.SubjectJars;
import io.cairn.spi.storage.StorageBackend;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the storage suite on a backend that is supplied at run time. */
@ExtendWith(Given.class)
final class GivenStorageConformance extends StorageConformance {
  /** What the command line has chosen. */
  record Choice(StorageFixture fixture, List<Path> jars, Optional<Integer> powerCuts) {}

  private final Choice choice;

  GivenStorageConformance(Choice choice) {
    this.choice = choice;
  }

  @Override
  protected StorageFixture fixture() {
    return () -> {
      StorageBackend backend = choice.fixture().backend();
      // Each test has a thread of its own, which passes the loader on to the threads that it
      // starts.
      SubjectJars.enter(backend.getClass().getClassLoader());
      return backend;
    };
  }

  @Override
  List<Path> jars() {
    return choice.jars();
  }

  @Override
  int powerCuts() {
    return choice.powerCuts().orElseGet(super::powerCuts);
  }
}
