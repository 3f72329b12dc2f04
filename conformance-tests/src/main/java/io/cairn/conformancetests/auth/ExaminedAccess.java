// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Caller.Call;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Drives an access control implementation as a member does: applies commands in order, and stores
 * the resulting rows.
 */
final class ExaminedAccess {
  private static final long SECONDS_MAX = 60;
  private static final String STORED_PASSWORD = "the stored password";

  final AccessFixture.Pair pair;
  final StoredRows rows;
  final AccessFixture.Credentials credentials;
  private long index;

  ExaminedAccess(AccessFixture fixture) {
    this(fixture, new StoredRows(), 0);
  }

  private ExaminedAccess(AccessFixture fixture, StoredRows rows, long index) {
    this.rows = rows;
    this.index = index;
    this.pair = fixture.open();
    this.credentials =
        fixture.credentials().orElse(new AccessFixture.Credentials("ann", STORED_PASSWORD));
    pair.access().load(rows);
  }

  /** Returns a new instance that takes over this one's rows. */
  ExaminedAccess restart(AccessFixture fixture) {
    return new ExaminedAccess(fixture, rows, index);
  }

  /** Applies a command, and throws if the command is refused. */
  AuthResult apply(AuthRequest command) {
    List<Mutation> batch = new ArrayList<>();
    try {
      return pair.access().apply(++index, command, batch);
    } finally {
      rows.commit(batch);
    }
  }

  /** Applies a command. Returns the reason if the command is refused, and otherwise null. */
  @Nullable Reason refusal(AuthRequest command) {
    try {
      var _ = apply(command);
      return null;
    } catch (StoreException refused) {
      return refused.reason();
    }
  }

  AccessDirectory view() {
    return (AccessDirectory) pair.access().view();
  }

  /**
   * Creates the administrator {@code root} and the user {@code ann} with role {@code r}, and
   * enables authentication.
   */
  ExaminedAccess begin() {
    String hash = done(pair.authenticator().hash(Caller.LOCAL, STORED_PASSWORD));
    apply(new AuthRequest.UserAdd("root", hash, false));
    apply(new AuthRequest.UserGrantRole("root", "root"));
    apply(new AuthRequest.UserAdd("ann", hash, false));
    apply(new AuthRequest.RoleAdd("r"));
    apply(new AuthRequest.UserGrantRole("ann", "r"));
    if (!credentials.user().equals("ann")) {
      apply(new AuthRequest.UserAdd(credentials.user(), hash, false));
    }
    apply(new AuthRequest.Enable());
    return this;
  }

  void grant(Permission.Kind kind, KeyRange range) {
    apply(new AuthRequest.RoleGrantPermission("r", new Permission(kind, range)));
  }

  /** Whether the test user {@code ann} may currently read the range. */
  boolean mayRead(KeyRange range) {
    return may("ann", new Access.Read(range));
  }

  /** Whether the test user {@code ann} may currently write to the range. */
  boolean mayWrite(KeyRange range) {
    return may("ann", new Access.Write(range));
  }

  /** Whether {@code user} would be granted the access {@code wanted} with a fresh login. */
  boolean may(String user, Access wanted) {
    AccessDirectory view = view();
    return view.check(new Identity(user, view.revision()), wanted) == null;
  }

  /** Logs in with the credentials of the fixture and returns the token. */
  String login() {
    return login(credentials.user(), credentials.password());
  }

  /** Logs in and returns the token. */
  String login(String user, String password) {
    return login(Caller.LOCAL, user, password);
  }

  String login(Caller caller, String user, String password) {
    Login login =
        done(
            pair.authenticator()
                .login(caller, new AuthRequest.Authenticate(user, password), view()));
    return switch (login) {
      case Login.Token(String token) -> token;
      case Login.Command(String secret, AuthRequest.Authenticate command) ->
          apply(command) instanceof AuthResult.Token issued ? secret + issued.token() : "";
    };
  }

  /** Returns the identity that a token represents, or throws if the token is refused. */
  Identity identify(String token) {
    return identify(new Caller(token, null, false, false, Call.ENDLESS));
  }

  private Identity identify(Caller caller) {
    return done(pair.authenticator().identify(caller, view()));
  }

  /** Whether a token is refused as invalid, whatever valid credential accompanies it. */
  boolean isInvalid(String token) {
    return callersWith(token).stream().allMatch(this::isInvalid);
  }

  private boolean isInvalid(Caller caller) {
    try {
      var _ = identify(caller);
      return false;
    } catch (StoreException refused) {
      return refused.reason() instanceof Reason.InvalidAuthToken;
    }
  }

  /** The ways in which a token, or none, can arrive: alone, with a certificate, and over HTTP. */
  List<Caller> callersWith(@Nullable String token) {
    return List.of(
        new Caller(token, null, false, false, Call.ENDLESS),
        new Caller(token, credentials.user(), false, false, Call.ENDLESS),
        new Caller(token, "root", false, false, Call.ENDLESS),
        new Caller(token, "root", false, true, Call.ENDLESS));
  }

  /** Whether the key or value of any stored row contains {@code text}. */
  boolean stores(String text) {
    return rows.all().values().stream().anyMatch(row -> row.toUtf8().contains(text))
        || rows.all().keySet().stream().map(Bytes::toUtf8).anyMatch(key -> key.contains(text));
  }

  static <R> R done(CompletionStage<R> stage) {
    CompletableFuture<R> future = stage.toCompletableFuture();
    try {
      return future.get(SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      Throwable cause =
          e.getCause() instanceof CompletionException wrapper ? wrapper.getCause() : e.getCause();
      if (cause instanceof StoreException refused) {
        throw refused;
      }
      throw new AssertionError("the stage failed with an exception other than a refusal", e);
    } catch (InterruptedException | TimeoutException e) {
      throw new AssertionError("the authenticator did not respond", e);
    }
  }
}
