// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class PasswordsTest {
  private static final LoginOptions OPTIONS =
      new LoginOptions(new TokenKind.Simple(), 0, LoginOptions.COST_MIN);

  private final Surroundings surroundings = new Surroundings();
  private final Passwords passwords =
      new Passwords(OPTIONS, surroundings, surroundings, new SecureRandom());

  private UserRecord user(String password) {
    String hash = passwords.hash(Caller.LOCAL, password).join();
    return new UserRecord("ann", Bytes.utf8(hash), List.of(), false);
  }

  private CompletableFuture<Boolean> matches(@Nullable UserRecord user, String password) {
    return passwords
        .check(Caller.LOCAL, "ann", user, password)
        .handle((_, failure) -> {
          assertThat(failure == null || failure.toString().contains("AuthenticationFailed"))
              .isTrue();
          return failure == null;
        });
  }

  /** Hashes of Go's bcrypt, as etcd stores them. */
  @Test
  void hashesOfEtcdAreUnderstood() {
    UserRecord root =
        new UserRecord(
            "root",
            Bytes.utf8("$2a$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy"),
            List.of(),
            false);

    assertThat(matches(root, "wrong")).isCompletedWithValue(false);
  }

  @Test
  void malformedHashMatchesNoPassword() {
    for (String stored : List.of("", "x", "plain text", "$2a$10$cut", "$2a$99$" + "x".repeat(53))) {
      UserRecord user = new UserRecord("ann", Bytes.utf8(stored), List.of(), false);

      assertThat(matches(user, stored)).isCompletedWithValue(false);
    }
  }

  /**
   * The time of the refusal must not reveal which users exist: all three attempts wait for the
   * lane.
   */
  @Test
  void unknownUserAndUserWithoutPasswordFailLikeAWrongPassword() {
    AccessFixture.Pair pair = surroundings.open(new TokenKind.Simple());
    for (AuthRequest request :
        List.of(
            new AuthRequest.UserAdd("ann", user("pw").password().toUtf8(), false),
            new AuthRequest.UserAdd("certified", "", true))) {
      var _ = pair.access().apply(1, request, new ArrayList<>());
    }
    surroundings.holds = true;

    for (String name : List.of("ann", "certified", "unknown")) {
      CompletableFuture<?> login =
          pair.authenticator()
              .login(
                  Caller.LOCAL,
                  new AuthRequest.Authenticate(name, ""),
                  (AccessDirectory) pair.access().view())
              .toCompletableFuture();
      assertThat(login).isNotDone();
      surroundings.runHeld();
      assertThat(((StoreException) login.exceptionNow()).reason())
          .isEqualTo(new Reason.AuthenticationFailed());
    }
  }

  @Test
  void equalLoginsShareOneCheck() {
    UserRecord ann = user("pw");
    surroundings.holds = true;
    List<CompletableFuture<Boolean>> logins = new ArrayList<>();
    for (int i = 0; i < 1000; i++) {
      logins.add(matches(ann, "pw"));
    }

    surroundings.held.remove().run();

    assertThat(logins).allMatch(login -> login.getNow(false));
  }

  @Test
  void successIsRememberedForAMinuteAndFailureIsNot() {
    UserRecord ann = user("pw");
    assertThat(matches(ann, "pw")).isCompletedWithValue(true);
    assertThat(matches(ann, "no")).isCompletedWithValue(false);
    surroundings.holds = true;

    assertThat(matches(ann, "pw")).isCompletedWithValue(true);
    assertThat(matches(ann, "no")).isNotDone();
    surroundings.nanos += 61_000_000_000L;
    assertThat(matches(ann, "pw")).isNotDone();
  }

  @Test
  void laneIsPreparedWhenAccessControlIsTurnedOn() {
    AccessControl access = surroundings.open(new TokenKind.Simple()).access();
    surroundings.holds = true;
    for (AuthRequest request :
        List.of(
            new AuthRequest.UserAdd("root", "hash", false),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.Enable())) {
      assertThat(surroundings.held).isEmpty();
      var _ = access.apply(1, request, new ArrayList<>());
    }

    assertThat(surroundings.held).hasSize(1);
  }

  @Test
  void changedPasswordIsCheckedAgain() {
    assertThat(matches(user("pw"), "pw")).isCompletedWithValue(true);

    assertThat(matches(user("other"), "pw")).isCompletedWithValue(false);
  }

  @Test
  void longNamesAndPasswordsAreBoundedAndLeaveSpaceForOthers() {
    UserRecord ann = user("pw");
    surroundings.holds = true;
    String padding = "x".repeat(20_000);
    for (int i = 0; i < 100; i++) {
      var _ = passwords.check(Caller.LOCAL, padding + i, null, "pw");
      var _ = passwords.check(Caller.LOCAL, "ann", ann, padding + i);
    }

    CompletableFuture<Boolean> login = matches(ann, "pw");

    assertThat(passwords.bytes()).isBetween(100_000L, LoginMemory.of(OPTIONS).passwordQueue());
    surroundings.runHeld();
    assertThat(login).isCompletedWithValue(true);
  }
}
