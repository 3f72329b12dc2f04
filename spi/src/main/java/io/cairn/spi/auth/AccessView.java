// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.auth;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Reason;
import org.jspecify.annotations.Nullable;

/** An immutable view of the access control state (A3). */
@ThreadSafe
public interface AccessView {
  /** Whether authentication is enabled. */
  boolean enabled();

  /** The auth revision of this state; 1 for a new store. */
  long revision();

  /**
   * Decides whether {@code identity} may have {@code access}.
   *
   * @return null if the access is permitted, otherwise the reason for the refusal
   */
  @Nullable Reason check(Identity identity, Access access);
}
