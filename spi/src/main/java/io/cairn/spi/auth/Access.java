// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.KeyRange;

/** The access that a request needs. */
public sealed interface Access {
  /** Read the keys of a range. */
  record Read(KeyRange range) implements Access {}

  /** Write the keys of a range. */
  record Write(KeyRange range) implements Access {}

  /** Any operation that every authenticated caller may perform. */
  record Known() implements Access {}

  /** Administer the cluster. */
  record Administer() implements Access {}
}
