// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.state;

import io.cairn.spi.store.AuthRequest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The command that ends a simple token. It is logged as a login without a name, which a member that
 * does not know logouts refuses without any effect.
 *
 * @param index the log entry that has issued the token
 * @param fingerprint the fingerprint in that entry; it proves that the client has the token
 */
public record Logout(long index, String fingerprint) {
  private static final Pattern FORM = Pattern.compile("logout (\\d+) (\\w+)");

  /** Returns null if {@code command} is a login. */
  public static @Nullable Logout findIn(AuthRequest.Authenticate command) {
    if (!command.name().isEmpty()) {
      return null;
    }
    Matcher parts = FORM.matcher(command.password());
    return parts.matches() ? new Logout(Long.parseLong(parts.group(1)), parts.group(2)) : null;
  }

  public AuthRequest.Authenticate command() {
    return new AuthRequest.Authenticate("", "logout " + index + " " + fingerprint);
  }
}
