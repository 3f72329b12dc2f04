// SPDX-License-Identifier: Apache-2.0
package com.example.deflate;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.conformancetests.StorageConformance;
import io.cairn.conformancetests.StorageFixture;
import io.cairn.conformancetests.plugin.FixedSettings;
import io.cairn.spi.decorator.StorageDecorator;
import java.util.Map;
import org.junit.jupiter.api.Tag;

@Tag("slow")
final class DeflateStorageTest extends StorageConformance {
  @Override
  protected StorageFixture fixture() {
    var plugin = new DeflateDecorator();
    return () ->
        StorageDecorator.decorate(
            new MemoryBackend(), plugin.configure(FixedSettings.context(plugin, Map.of())));
  }
}
