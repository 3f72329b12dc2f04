// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.watch;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;

/**
 * Iterates over events in revision order, from any source. The cursor is either on an event or past
 * the last event.
 */
@OnLane("owner")
interface EventCursor extends AutoCloseable {
  /** Whether the cursor is on an event. */
  boolean isOn();

  /** Goes to the next event. */
  void advance();

  /** The event's revision. */
  long main();

  /** The event's position within its revision. */
  int sub();

  boolean isDeletion();

  /** Whether the event is a put that creates its key. */
  boolean isCreation();

  Bytes key();

  /** The key-value of the event. */
  Bytes keyValue();

  /** Returns the current event, encoded as a list with one event. */
  Bytes event();

  @Override
  void close();
}
