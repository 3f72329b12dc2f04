// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Says why a token is not accepted. The explanation is for the log; the client does not get it. */
final class TokenRefusal extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int DETAIL_MAX = 200;

  /** The reasons for refusing a token. Log messages are rate-limited separately for each reason. */
  enum Why {
    MALFORMED("the token is not a well-formed JSON Web Token with an accepted algorithm"),
    NO_TOKENS("this member neither issues nor accepts tokens, because --auth-token is empty"),
    UNKNOWN(
        "this member does not know the token; it may have expired, or the member has restarted"),
    REVOKED("the token's user has been deleted or has changed the password"),
    OUTDATED(
        "the token is outdated, and the client must log in again; since the token was issued, its"
            + " user was deleted, the password changed, authentication was disabled, or this"
            + " member loaded newer users and roles at startup"),
    EXPIRED("the token has expired"),
    NOT_YET_VALID("the token is not valid yet; compare the clocks of the member and the issuer"),
    NO_EXPIRY("the token has no claim 'exp'"),
    SIGNATURE("the signature does not match the key of --auth-token"),
    ISSUER("the claim 'iss' differs from --oidc-issuer-url"),
    ISSUER_KEY("none of the issuer's current keys has signed the token"),
    ISSUER_UNREACHABLE("the issuer's keys could not be read within the last hour"),
    AUDIENCE("the claim 'aud' does not contain --oidc-client-id"),
    AUTHORIZED_PARTY_ONLY(
        "the claim 'azp' is --oidc-client-id, but 'aud' does not contain it; send the ID token, "
            + "or have the issuer add the audience (in Keycloak, with an audience mapper)"),
    USER("the claim that names the user is missing, empty, or not a valid string"),
    EMAIL("the claim 'email_verified' is not true");

    private final String text;

    Why(String text) {
      this.text = text;
    }

    String text() {
      return text;
    }
  }

  private final Why why;
  private final String detail;

  TokenRefusal(Why why) {
    this(why, "");
  }

  /**
   * Creates a refusal. {@code detail} is the value of one claim or header, and must never be the
   * token or its signature.
   */
  TokenRefusal(Why why, String detail) {
    super(why.text, null, false, false);
    this.why = why;
    this.detail = detail.substring(0, Math.min(DETAIL_MAX, detail.length()));
  }

  /** Returns the refusal that caused {@code failure}, or null if the failure has another cause. */
  static @Nullable TokenRefusal of(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof TokenRefusal refusal ? refusal : null;
  }

  <V> CompletableFuture<V> asFuture() {
    return CompletableFuture.failedFuture(this);
  }

  Why why() {
    return why;
  }

  String detail() {
    return detail;
  }
}
