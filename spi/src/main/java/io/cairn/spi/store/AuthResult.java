// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.store;

import java.util.List;

/** The outcome of an {@link AuthRequest}. */
public sealed interface AuthResult {
  /** The response header. */
  ResponseHeader header();

  /** Returns a copy of this result with the given header. */
  default AuthResult withHeader(ResponseHeader other) {
    return switch (this) {
      case Done ignored -> new Done(other);
      case Status status -> new Status(other, status.enabled(), status.authRevision());
      case Token token -> new Token(other, token.token());
      case Names names -> new Names(other, names.names());
      case Permissions granted -> new Permissions(other, granted.permissions());
    };
  }

  /** The request succeeded and returns nothing else. */
  record Done(ResponseHeader header) implements AuthResult {}

  /** Whether authentication is enabled, and the auth revision. */
  record Status(ResponseHeader header, boolean enabled, long authRevision) implements AuthResult {}

  /** The token that a successful login returns. */
  record Token(ResponseHeader header, String token) implements AuthResult {
    /** Returns a description that omits the token. */
    @Override
    public String toString() {
      return "Token[header=" + header + "]";
    }
  }

  /** Names of users or roles, or the roles of one user. */
  record Names(ResponseHeader header, List<String> names) implements AuthResult {}

  /** The permissions of a role. */
  record Permissions(ResponseHeader header, List<AuthRequest.Permission> permissions)
      implements AuthResult {}
}
