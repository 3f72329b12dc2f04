// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;

/**
 * How the console begins and ends a session (decision 090). Both steps are login requests, so that
 * they pass through every transport, and through every plugin that wraps an authenticator. The
 * console's {@code api.js} has the same strings.
 */
public final class ConsoleSessions {
  /** A login with this token asks for a token that a logout can end. */
  public static final String WANTED = "new-session";

  /** Ends the caller's token. No user has an empty name. */
  public static final AuthRequest.Authenticate LOGOUT =
      new AuthRequest.Authenticate("", "end-session");

  private ConsoleSessions() {}

  /** Whether {@code caller} asks for a session instead of presenting a token. */
  public static boolean isWantedBy(Caller caller) {
    return WANTED.equals(caller.token());
  }
}
