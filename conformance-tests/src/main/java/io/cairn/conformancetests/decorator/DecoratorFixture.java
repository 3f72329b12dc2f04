// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.storage.StorageBackend;
import java.util.Optional;

/** Provides the decorator to test. */
@FunctionalInterface
public interface DecoratorFixture {
  /**
   * A decorator, and a backend for it to wrap.
   *
   * @param decorator a new, configured instance
   * @param backend any conformant backend; it need not be durable
   */
  record Subject(StorageDecorator decorator, StorageBackend backend) {}

  /** Creates the decorator under test, with the same options each time. */
  Subject open();

  /**
   * Creates the decorator with an option under which it cannot read its data, such as another key.
   * The result is empty if there is no such option.
   */
  default Optional<StorageDecorator> withWrongOption() {
    return Optional.empty();
  }
}
