// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The access control of this distribution; without one, every caller may do everything. */
final class ServedAccess {
  private final AccessControl control;
  private final Authenticator authenticator;

  @Inject
  ServedAccess(Optional<AccessControl> control, Optional<Authenticator> authenticator) {
    this.control = control.orElseGet(AccessControl::open);
    this.authenticator =
        authenticator.orElse(
            (caller, view) -> CompletableFuture.completedFuture(Identity.ANONYMOUS));
  }

  AccessControl control() {
    return control;
  }

  Authenticator authenticator() {
    return authenticator;
  }
}
