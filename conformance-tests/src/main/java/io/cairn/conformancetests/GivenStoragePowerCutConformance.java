// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.report.Given;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;

/** Runs the power cut suite on a backend whose jars are supplied at run time. */
@ExtendWith(Given.class)
final class GivenStoragePowerCutConformance extends StoragePowerCutConformance {
  private final StorageFixture fixture;
  private final StorageJars jars;
  private final int images;

  GivenStoragePowerCutConformance(StorageFixture fixture, StorageJars jars, Integer images) {
    this.images = images;
    this.fixture = fixture;
    this.jars = jars;
  }

  @Override
  protected StorageFixture fixture() {
    return fixture;
  }

  @Override
  List<Path> jars() {
    return jars.jars();
  }

  @Override
  int images() {
    return images;
  }
}
