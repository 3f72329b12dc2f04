// SPDX-License-Identifier: Apache-2.0
package io.cairn.plugintests;

import com.example.deflate.DeflateDecorator;
import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.conformancetests.StorageConformance;
import io.cairn.conformancetests.StorageFixture;
import io.cairn.spi.decorator.StorageDecorator;
import org.junit.jupiter.api.Tag;

@Tag("soak")
final class DeflateOverLmdbTest extends StorageConformance {
  @Override
  protected StorageFixture fixture() {
    return () -> StorageDecorator.decorate(new LmdbBackend(), new DeflateDecorator());
  }
}
