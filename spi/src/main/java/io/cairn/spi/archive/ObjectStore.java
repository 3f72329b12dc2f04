// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.archive;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A set of named, immutable objects (B1-B7).
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Every method may block on the network or a disk. A
 * member calls the store from background threads, so no request waits for the store. The member
 * abandons a call that takes too long, and interrupts its thread.
 *
 * <p><b>Ownership.</b> The store may use the caller's content only until the call returns. Returned
 * content belongs to the caller.
 *
 * <p><b>Failure.</b> Methods throw {@link IOException}. Operators see the message, so the message
 * must name the cause and must not contain credentials. The store remains usable after a failure.
 */
@ThreadSafe
public interface ObjectStore extends AutoCloseable {
  /** The maximum size of an object. Most objects are smaller than 16 MiB. */
  int OBJECT_BYTES_MAX = 1 << 30;

  /** Stores an object durably (B1, B2). */
  void put(String name, Bytes content) throws IOException;

  /** Returns the content of an object, or nothing if it does not exist (B3). */
  Optional<Bytes> get(String name) throws IOException;

  /**
   * Passes names to {@code visitor} in ascending order, until the visitor returns false (B4). The
   * store may call the visitor on another thread, but not after this method has returned.
   *
   * @param prefix the prefix of the names to list: either empty, or a directory with a trailing
   *     {@code /}
   * @param after the exclusive lower bound of the names; it may be empty, and need not be a valid
   *     name
   */
  void list(String prefix, String after, Predicate<String> visitor) throws IOException;

  /** Removes an object if it exists (B5). */
  void delete(String name) throws IOException;

  /** Releases connections and threads, without waiting for calls in flight. */
  @Override
  void close();
}
