// SPDX-License-Identifier: Apache-2.0
package com.example.deflate;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.conformancetests.decorator.DecoratorConformance;
import io.cairn.conformancetests.decorator.DecoratorFixture;
import io.cairn.conformancetests.plugin.FixedSettings;
import java.util.Map;

final class DeflateDecoratorTest extends DecoratorConformance {
  @Override
  protected DecoratorFixture fixture() {
    var plugin = new DeflateDecorator();
    return () ->
        new DecoratorFixture.Subject(
            plugin.configure(FixedSettings.context(plugin, Map.of())), new MemoryBackend());
  }
}
