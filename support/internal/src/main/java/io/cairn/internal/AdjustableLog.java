// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;

/** A log whose level an operator can change while the member runs. */
@ThreadSafe
public interface AdjustableLog extends EventLog {
  /** Sets the minimum level of the events that are logged. */
  void setLevel(Level least);
}
