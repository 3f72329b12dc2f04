// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.Logout;
import io.cairn.internal.ConsoleSessions;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.tls.TlsProvider;
import jakarta.inject.Singleton;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Identifies callers by their token or, if they have no token, by their certificate. This class
 * also checks passwords.
 */
@Singleton
@ThreadSafe
public final class RbacAuthenticator implements LoginAuthenticator, IssuedTokens {
  private final Tokens tokens;
  private final SimpleTokens simple;

  /** Issues the console's tokens. A signed token could not be ended by a logout. */
  private final Tokens sessions;

  private final Passwords passwords;
  private final @Nullable IssuerTokens issued;
  private final @Nullable PluginLogins plugins;
  private final RefusalLog refusals;

  /**
   * Creates an authenticator.
   *
   * @param tls verifies the certificate of a token issuer
   */
  public RbacAuthenticator(
      LoginOptions options,
      RandomGenerator secrets,
      PluginLogins plugins,
      TlsProvider tls,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    this.simple = new SimpleTokens(options, time, secrets);
    this.tokens =
        switch (options.tokens()) {
          case LoginOptions.TokenKind.None _ -> new NoTokens();
          case LoginOptions.TokenKind.Simple _ -> simple;
          case LoginOptions.TokenKind.Jwt jwt ->
              new JwtTokens(jwt, LoginMemory.of(options).signedTokens(), scheduler, time);
        };
    this.sessions =
        options.tokens() instanceof LoginOptions.TokenKind.Jwt jwt
                && jwt.key().signing().isPresent()
            ? simple
            : tokens;
    this.plugins = plugins.isEmpty() ? null : plugins;
    this.passwords = new Passwords(options, scheduler, time, secrets);
    this.issued =
        options
            .issuer()
            .map(issuer -> new IssuerTokens(issuer, options, tls, scheduler, time, log))
            .orElse(null);
    this.refusals = new RefusalLog(log, time);
  }

  /** Returns the platform's secure generator. */
  public static RandomGenerator secureSecrets() {
    return new SecureRandom();
  }

  @Override
  public CompletionStage<Identity> identify(Caller caller, AccessView view) {
    String token = caller.token();
    if (token != null) {
      AccessDirectory users = (AccessDirectory) view;
      CompletableFuture<Identity> foreign =
          issued == null ? null : issued.identify(caller, token, users);
      CompletableFuture<Identity> identity =
          foreign != null ? foreign : kindOf(token).identify(caller, token, users);
      return identity.state() == Future.State.SUCCESS
          ? identity
          : identity.exceptionallyCompose(failure -> explained(caller, failure));
    }
    String name = caller.certificateName();
    // Ignore the certificate on calls from the gateway, because it identifies the gateway and not
    // the gateway's client.
    return CompletableFuture.completedFuture(
        name == null || caller.viaGateway()
            ? Identity.ANONYMOUS
            : new Identity(name, view.revision()));
  }

  @Override
  public long issuedAt(Caller caller) {
    String token = caller.token();
    return token == null ? 0 : kindOf(token).issuedAt(token);
  }

  private Tokens kindOf(String token) {
    return tokens instanceof JwtTokens && simple.issuedAt(token) != 0 ? simple : tokens;
  }

  @Override
  public CompletionStage<Login> login(
      Caller caller, AuthRequest.Authenticate request, AccessDirectory users) {
    if (request.equals(ConsoleSessions.LOGOUT)) {
      return simple.logOut(caller.token());
    }
    Tokens kind = ConsoleSessions.isWantedBy(caller) ? sessions : tokens;
    String name = request.name();
    UserRecord user = users.findUser(name);
    if (user != null || plugins == null) {
      return passwords
          .check(caller, name, user, request.password())
          .thenApply(_ -> kind.issue(name, users));
    }
    return plugins
        .check(caller, name, request.password(), passwords.fingerprint(name, request.password()))
        .thenApply(account -> {
          // Reject a plugin account that has the name of a stored user, because the account would
          // otherwise get that user's roles.
          if (users.findUser(account.user()) != null) {
            throw new StoreException(new Reason.AuthenticationFailed());
          }
          return kind.issue(account, users);
        });
  }

  @Override
  public CompletionStage<String> hash(Caller caller, String password) {
    return passwords.hash(caller, password);
  }

  @Override
  public void issued(String fingerprint, long index, UserRecord user) {
    simple.issued(fingerprint, index, user);
  }

  @Override
  public void ended(Logout logout) {
    simple.ended(logout);
  }

  @Override
  public void clear() {
    simple.clear();
  }

  @Override
  public void expectLogins() {
    passwords.prepare();
  }

  /** Logs why a token was refused, and converts the refusal to one of etcd's errors. */
  private CompletableFuture<Identity> explained(Caller caller, Throwable failure) {
    TokenRefusal refusal = TokenRefusal.of(failure);
    if (refusal == null) {
      return CompletableFuture.failedFuture(failure);
    }
    if (!ConsoleSessions.isWantedBy(caller)) {
      refusals.refused(caller, refusal);
    }
    // If a signed token is outdated, return AuthRevisionOld. etcd returns the same error when such
    // a token is used to access a key.
    return CompletableFuture.failedFuture(
        new StoreException(
            refusal.why() == TokenRefusal.Why.OUTDATED
                ? new Reason.AuthRevisionOld()
                : new Reason.InvalidAuthToken()));
  }
}
