// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.store.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the log, without its index and term.
 *
 * @param payload the command, or the context of the membership change
 */
record Entry(Bytes payload, @Nullable ConfigurationChange change) {
  /** The entry that begins a term. */
  static final Entry EMPTY = new Entry(Bytes.EMPTY, null);

  static Entry of(ConfigurationChange change) {
    return new Entry(change.context(), change);
  }
}
