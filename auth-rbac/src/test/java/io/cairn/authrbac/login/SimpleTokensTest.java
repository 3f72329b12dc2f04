// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.state.Logout;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class SimpleTokensTest {
  private static final long SECOND = 1_000_000_000L;

  private final Surroundings surroundings = new Surroundings();
  private final SimpleTokens tokens =
      new SimpleTokens(
          new LoginOptions(new TokenKind.Simple(), 300 * SECOND, LoginOptions.COST_MIN),
          surroundings,
          new SecureRandom());
  private final RbacAccess access = new RbacAccess(tokens, Long.MAX_VALUE);
  private long index = 7;

  @BeforeEach
  void annExists() {
    var _ = access.apply(1, new AuthRequest.UserAdd("ann", "hash", false), new ArrayList<>());
  }

  private AccessDirectory users() {
    return access.view();
  }

  private String token() {
    return token("ann");
  }

  private String token(String user) {
    Login.Command login = (Login.Command) tokens.issue(user, users());
    tokens.issued(
        login.command().password(), ++index, Objects.requireNonNull(users().findUser(user)));
    return login.secret() + index;
  }

  private boolean isValid(String token) {
    return tokens.identify(Caller.LOCAL, token, users()).state() == Future.State.SUCCESS;
  }

  @Test
  void tokensHaveTheFormOfEtcd() {
    assertThat(token()).matches("[a-zA-Z]{16}\\.8");
    assertThat(tokens.issuedAt("abcdefghijklmnop.8")).isEqualTo(8);
    assertThat(tokens.issuedAt("abc.8")).isZero();
    assertThat(tokens.issuedAt("abcdefghijklmnop.x")).isZero();
  }

  @Test
  void eachUseProlongsTheLifeOfAToken() {
    String used = token();
    String idle = token();
    for (int i = 0; i < 3; i++) {
      surroundings.nanos += 200 * SECOND;
      assertThat(isValid(used)).isTrue();
    }

    assertThat(isValid(idle)).isFalse();
    surroundings.nanos += 301 * SECOND;
    assertThat(isValid(used)).isFalse();
  }

  @Test
  void floodOfLoginsIsBoundedAndLogsNoOtherUserOut() {
    var _ = access.apply(2, new AuthRequest.UserAdd("bob", "hash", false), new ArrayList<>());
    String idle = token("bob");
    String busy = token();

    List<String> flood = new ArrayList<>();
    for (int i = 0; i < 40_000; i++) {
      surroundings.nanos += 1000;
      flood.add(token());
      assertThat(i % 1000 != 0 || isValid(busy)).isTrue();
    }

    assertThat(tokens.bytes()).isLessThan(LoginOptions.DEFAULT.heapBytes() / 64);
    assertThat(flood.stream().filter(this::isValid)).hasSizeBetween(10_000, 15_000);
    assertThat(isValid(flood.getLast())).isTrue();
    assertThat(isValid(idle)).isTrue();
  }

  @Test
  void expiredTokensReleaseTheirMemory() {
    var _ = token();
    long one = tokens.bytes();
    Stream.generate(this::token).limit(100).forEach(this::isValid);

    surroundings.nanos += 301 * SECOND;
    var _ = token();

    assertThat(tokens.bytes()).isEqualTo(one);
  }

  @Test
  void otherLettersAreRefusedBeforeAndAfterTheFirstUse() {
    String token = token();
    String forged = (token.startsWith("a") ? "b" : "a") + token.substring(1);

    assertThat(Stream.of(forged, token, forged, token.replace(".", ".0"), token.replace(".", ".+")))
        .map(this::isValid)
        .containsExactly(false, true, false, false, false);
  }

  @Test
  void passwordIsNoTokenOfItsUser() {
    assertThat(isValid("ann")).isFalse();
    assertThat(isValid("." + Bytes.EMPTY)).isFalse();
  }

  @Test
  void logoutOnAMemberThatHasForgottenTheTokenEndsItOnTheOthers() {
    String token = token();
    var restarted = new SimpleTokens(LoginOptions.DEFAULT, surroundings, new SecureRandom());
    Login.Command logout = (Login.Command) restarted.logOut(token).join();
    assertThat(isValid(token)).isTrue();

    tokens.ended(Objects.requireNonNull(Logout.findIn(logout.command())));

    assertThat(isValid(token)).isFalse();
    assertThat(tokens.bytes()).isZero();
    assertThat(logout.command().password()).doesNotContain(token.substring(0, 16));
  }
}
