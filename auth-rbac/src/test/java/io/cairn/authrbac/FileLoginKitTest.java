// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.login.Surroundings;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.conformancetests.auth.AccessKit;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;

/**
 * Runs the kit on a login plugin that has its own users and tokens. The plugin delegates all other
 * users to RBAC.
 */
final class FileLoginKitTest {
  private static final AccessFixture.Credentials IN_FILE =
      new AccessFixture.Credentials("bob", "from the file");

  @Test
  void tokensThatOutliveAuthDisableBreakA9() {
    Report report = new AccessKit().examine("file", new Fixture(true));

    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .singleElement()
        .satisfies(result -> {
          assertThat(result.rule().id()).isEqualTo("A9");
          assertThat(result.failures())
              .anyMatch(failure -> failure.message().contains("auth disable"));
        });
  }

  @Test
  void tokensThatEndWithEveryChangeConform() {
    Report report = new AccessKit().examine("file", new Fixture(false));

    assertThat(report.verdict())
        .as(report::toText)
        .startsWith("CONFORMANT")
        .contains("a change of the fixture's password");
  }

  private record Fixture(boolean keepsTokens) implements AccessFixture {
    @Override
    public Pair open() {
      Pair rbac = Surroundings.pair(new TokenKind.Simple());
      return new Pair(
          rbac.access(),
          new FileLogin(rbac.authenticator(), keepsTokens, new ConcurrentHashMap<>()));
    }

    @Override
    public Optional<Credentials> credentials() {
      return Optional.of(IN_FILE);
    }
  }

  private record FileLogin(
      LoginAuthenticator rbac, boolean keepsTokens, Map<String, Identity> tokens)
      implements LoginAuthenticator {
    @Override
    public CompletionStage<Login> login(
        Caller caller, AuthRequest.Authenticate request, AccessDirectory users) {
      if (!request.equals(new AuthRequest.Authenticate(IN_FILE.user(), IN_FILE.password()))) {
        return rbac.login(caller, request, users);
      }
      String token = UUID.randomUUID().toString();
      tokens.put(token, new Identity(IN_FILE.user(), users.revision()));
      return CompletableFuture.completedFuture(new Login.Token(token));
    }

    @Override
    public CompletionStage<Identity> identify(Caller caller, AccessView view) {
      Identity known = tokens.get(Objects.requireNonNullElse(caller.token(), ""));
      if (known == null) {
        return rbac.identify(caller, view);
      }
      return keepsTokens || known.equals(new Identity(known.user(), view.revision()))
          ? CompletableFuture.completedFuture(known)
          : CompletableFuture.failedFuture(new StoreException(new Reason.InvalidAuthToken()));
    }

    @Override
    public CompletionStage<String> hash(Caller caller, String password) {
      return rbac.hash(caller, password);
    }

    @Override
    public long issuedAt(Caller caller) {
      return rbac.issuedAt(caller);
    }
  }
}
