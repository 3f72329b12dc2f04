// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the kit's authentication token for one member. The token is renewed before it expires. It
 * is also renewed after the kit has changed users or roles, because such a change invalidates
 * signed tokens. Any thread may use a session.
 */
final class Session implements Supplier<@Nullable String> {
  private static final Duration AGE_MAX = Duration.ofSeconds(30);

  private final Endpoint endpoint;
  private final Login login;
  private @Nullable String token;
  private long issuedNanos;

  Session(Endpoint endpoint, Login login) {
    this.endpoint = endpoint;
    this.login = login;
  }

  @Override
  public synchronized @Nullable String get() {
    if (token == null || System.nanoTime() - issuedNanos > AGE_MAX.toNanos()) {
      token = endpoint.authenticate(login);
      issuedNanos = System.nanoTime();
    }
    return token;
  }

  synchronized void forget() {
    token = null;
  }
}
