// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.store.KeyRange;

/** The access that a request needs. */
public sealed interface Access {
  /** Read access to the keys in a range. */
  record Read(KeyRange range) implements Access {}

  /** Write access to the keys in a range. */
  record Write(KeyRange range) implements Access {}

  /** Access that requires only an authenticated caller. */
  record Known() implements Access {}

  /** Administrative access to the cluster. */
  record Administer() implements Access {}
}
