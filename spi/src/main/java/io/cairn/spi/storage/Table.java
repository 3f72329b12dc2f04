// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage;

/**
 * A table in a storage engine.
 *
 * @param name lower-case letters; part of the stored format
 * @param keys the order in which keys are written, so that an engine can choose its data structures
 */
public record Table(String name, KeyOrder keys) {

  /** The order in which keys are written to a table. */
  public enum KeyOrder {
    /** Each new key is greater than every key that was ever in the table; values never change. */
    ASCENDING,
    /** Keys are written and changed in any order. */
    ANY
  }
}
