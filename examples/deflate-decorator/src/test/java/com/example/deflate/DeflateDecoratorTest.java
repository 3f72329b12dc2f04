// SPDX-License-Identifier: Apache-2.0
package com.example.deflate;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.conformancetests.decorator.DecoratorConformance;
import io.cairn.conformancetests.decorator.DecoratorFixture;

final class DeflateDecoratorTest extends DecoratorConformance {
  @Override
  protected DecoratorFixture fixture() {
    return () -> new DecoratorFixture.Subject(new DeflateDecorator(), new MemoryBackend());
  }
}
