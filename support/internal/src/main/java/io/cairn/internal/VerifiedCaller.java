// SPDX-License-Identifier: Apache-2.0
package io.cairn.internal;

import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.store.Caller;
import org.jspecify.annotations.Nullable;

/**
 * A caller whose credentials were verified at the start of a long call. The login stays valid if
 * the token expires or roles change. It lapses when the user is deleted or gets another password.
 *
 * @param identity never becomes outdated
 * @param user the user's record at that time; null if the caller had no token or has no record
 */
public record VerifiedCaller(Identity identity, @Nullable UserRecord user) {
  /** Returns the login of a caller that has been identified in {@code view}. */
  public static VerifiedCaller of(Caller caller, Identity known, AccessView view) {
    return new VerifiedCaller(
        new Identity(known.user(), Long.MAX_VALUE, known.roles()),
        caller.token() == null ? null : find(view, known.user()));
  }

  /** Whether the login still holds in {@code view}. */
  public boolean isValidIn(AccessView view) {
    if (user == null) {
      return true;
    }
    UserRecord now = find(view, user.name());
    return now != null && now.password().equals(user.password());
  }

  private static @Nullable UserRecord find(AccessView view, String name) {
    return view instanceof AccessDirectory users ? users.findUser(name) : null;
  }
}
