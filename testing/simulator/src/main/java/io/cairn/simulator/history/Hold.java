// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.history;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;

/**
 * A lock or a leadership that was reported as held.
 *
 * @param key the holder's key
 * @param createRevision the revision at which that key was created
 * @param fromNanos when the client got the response
 * @param untilNanos when the client began to release it
 */
public record Hold(Bytes key, long createRevision, long fromNanos, long untilNanos) {
  /** The name of the lock. Only ranges without an end include its keys. */
  public static final Bytes NAME = Bytes.utf8("x-lock");

  /** The keys of all contenders. */
  public static final KeyRange KEYS = KeyRange.prefix(NAME);

  /** The keys of this lock and of all others. */
  public static final KeyRange ALL_KEYS = KeyRange.prefix(Bytes.utf8("x-"));
}
