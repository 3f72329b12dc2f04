// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;

/** A call that must learn of its writes that are applied after their request has failed. */
@ThreadSafe
public interface LateResultListener extends Caller.Call {
  /** Reports the result that the request would have had. This method must not block. */
  void appliedLate(Object result);
}
