// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

/**
 * Sets the value of a key.
 *
 * @param key the key
 * @param value the value
 * @param lease the lease to attach the key to, 0 for none
 * @param prevKv whether to return the previous key-value
 * @param ignoreValue whether to keep the current value
 * @param ignoreLease whether to keep the current lease
 */
public record PutRequest(
    Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
    implements Operation {
  /** Creates a put request without a lease or other options. */
  public static PutRequest of(Bytes key, Bytes value) {
    return new PutRequest(key, value, 0, false, false, false);
  }
}
