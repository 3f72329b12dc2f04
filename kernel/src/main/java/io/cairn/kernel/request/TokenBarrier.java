// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.request;

import io.cairn.kernel.state.StatePublisher;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import java.util.concurrent.CompletionStage;

/**
 * Makes a newly issued token immediately usable on every member. Authentication waits until this
 * member has applied the entry that issued the token.
 */
@ThreadSafe
public final class TokenBarrier implements Authenticator {
  private final LoginAuthenticator authenticator;
  private final AccessControl access;
  private final StatePublisher statePublisher;
  private final ReadBarrier barrier;

  /**
   * Creates a wrapper around {@code authenticator}. If a log entry issued the caller's token, the
   * wrapper first waits until that entry has been applied.
   */
  public TokenBarrier(
      LoginAuthenticator authenticator,
      AccessControl access,
      StatePublisher statePublisher,
      ReadBarrier barrier) {
    this.authenticator = authenticator;
    this.access = access;
    this.statePublisher = statePublisher;
    this.barrier = barrier;
  }

  @Override
  public CompletionStage<Identity> identify(Caller caller, AccessView view) {
    // A forged token may name an index beyond the commit index, so wait for a read barrier instead
    // of waiting for that index. Use a fresh view, because the given view may predate the entry
    // that issued the token.
    return authenticator.issuedAt(caller) <= statePublisher.state().appliedIndex()
        ? authenticator.identify(caller, access.view())
        : StoreFutures.then(
            barrier.pass(caller.call()),
            state -> authenticator.identify(caller, access.view()).toCompletableFuture());
  }
}
