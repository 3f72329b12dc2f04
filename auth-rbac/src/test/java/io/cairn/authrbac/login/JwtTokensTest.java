// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.conformancetests.auth.StoredRows;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.LoginAuthenticator.Login;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Caller;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

final class JwtTokensTest {
  static final List<String> METHODS = SigningKey.METHODS;

  private static final long MINUTES_5 = 300_000_000_000L;

  private static final String NESTED = "[".repeat(20_000) + "]".repeat(20_000);

  // RSA keys take seconds to generate.
  private static KeyPair sharedRsa;
  private static KeyPair otherRsa;

  @TempDir Path folder;

  private final Surroundings surroundings = new Surroundings();

  @BeforeAll
  static void generateRsaKeys() throws GeneralSecurityException {
    sharedRsa = newPair("RS256");
    otherRsa = newPair("RS256");
  }

  private static KeyPair pairFor(String method) throws GeneralSecurityException {
    return method.matches("[RP]S.*") ? sharedRsa : newPair(method);
  }

  private static KeyPair newPair(String method) throws GeneralSecurityException {
    KeyPairGenerator generator =
        KeyPairGenerator.getInstance(
            method.startsWith("ES") ? "EC" : method.equals("EdDSA") ? "Ed25519" : "RSA");
    switch (method) {
      case "ES256" -> generator.initialize(new ECGenParameterSpec("secp256r1"));
      case "ES384" -> generator.initialize(new ECGenParameterSpec("secp384r1"));
      case "ES512" -> generator.initialize(new ECGenParameterSpec("secp521r1"));
      case "EdDSA" -> {
        // Ed25519 has a fixed key size.
      }
      default -> generator.initialize(2048);
    }
    return generator.generateKeyPair();
  }

  private Path pem(String name, String label, byte[] content) throws IOException {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return Files.writeString(
        folder.resolve(name),
        "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n");
  }

  private SigningKey key(String method, boolean signs) throws Exception {
    if (method.startsWith("HS")) {
      Path secret = Files.writeString(folder.resolve("secret"), "short");
      return SigningKey.read(method, Optional.empty(), Optional.of(secret));
    }
    return key(method, pairFor(method), signs);
  }

  private SigningKey key(String method, KeyPair pair, boolean signs) throws IOException {
    Path open = pem(method + ".pub", "PUBLIC KEY", pair.getPublic().getEncoded());
    Path secret = pem(method + ".key", "PRIVATE KEY", pair.getPrivate().getEncoded());
    return SigningKey.read(
        method, Optional.of(open), signs ? Optional.of(secret) : Optional.empty());
  }

  private AccessFixture.Pair open(SigningKey key) {
    return surroundings.open(new TokenKind.Jwt(key, MINUTES_5));
  }

  private static String issue(SigningKey key, Surroundings surroundings, AccessDirectory users) {
    Login login =
        new JwtTokens(new TokenKind.Jwt(key, MINUTES_5), 1 << 20, surroundings, surroundings)
            .issue("ann", users);
    return ((Login.Token) login).token();
  }

  private static Identity identify(AccessFixture.Pair pair, String token) {
    Caller caller = new Caller(token, null, false, false, Caller.Call.ENDLESS);
    return pair.authenticator().identify(caller, pair.access().view()).toCompletableFuture().join();
  }

  @ParameterizedTest
  @FieldSource("METHODS")
  void tokensOfEveryMethodAreAcceptedUntilTheyExpire(String method) throws Exception {
    SigningKey key = key(method, true);
    AccessFixture.Pair pair = open(key);
    String token = issue(key, surroundings, (AccessDirectory) pair.access().view());

    assertThat(identify(pair, token)).isEqualTo(new Identity("ann", 1));
    surroundings.nanos += MINUTES_5 + 1_000_000_000L;
    assertThatThrownBy(() -> identify(pair, token)).hasMessageContaining("InvalidAuthToken");
  }

  static final List<List<AuthRequest>> REVOCATIONS =
      List.of(
          List.of(new AuthRequest.UserChangePassword("ann", "another hash")),
          List.of(new AuthRequest.UserDelete("ann")),
          List.of(new AuthRequest.UserDelete("ann"), new AuthRequest.UserAdd("ann", "hash", false)),
          List.of(new AuthRequest.Disable(), new AuthRequest.Enable()));

  @ParameterizedTest
  @FieldSource("REVOCATIONS")
  void cachedAndUnseenTokensEndWithTheirPassword(List<AuthRequest> revocation) throws Exception {
    SigningKey key = key("HS256", true);
    AccessFixture.Pair pair = withAnn(key, new ArrayList<>());
    String cached = issue(key, surroundings, (AccessDirectory) pair.access().view());
    surroundings.nanos += 1_000_000_000L;
    String unseen = issue(key, surroundings, (AccessDirectory) pair.access().view());
    assertThat(identify(pair, cached).user()).isEqualTo("ann");

    revocation.forEach(request -> pair.access().apply(1, request, new ArrayList<>()));

    assertThatThrownBy(() -> identify(pair, cached)).hasMessageContaining("AuthRevisionOld");
    assertThatThrownBy(() -> identify(pair, unseen)).hasMessageContaining("AuthRevisionOld");
    String next = issue(key, surroundings, (AccessDirectory) pair.access().view());
    assertThat(identify(pair, next).user()).isEqualTo("ann");
  }

  /** Scripts log in once and then set up several users and roles. */
  @Test
  void tokenOutlivesOtherChanges() throws Exception {
    SigningKey key = key("HS256", true);
    AccessFixture.Pair pair = withAnn(key, new ArrayList<>());
    String token = issue(key, surroundings, (AccessDirectory) pair.access().view());

    List.of(
            new AuthRequest.UserGrantRole("ann", "root"),
            new AuthRequest.UserChangePassword("root", "another hash"),
            new AuthRequest.UserAdd("bob", "hash", false),
            new AuthRequest.UserDelete("bob"))
        .forEach(request -> pair.access().apply(1, request, new ArrayList<>()));

    assertThat(pair.access().view().check(identify(pair, token), new Access.Administer())).isNull();
  }

  @Test
  void restartRevivesNoTokenAndKeepsCurrentOnes() throws Exception {
    SigningKey key = key("HS256", true);
    List<Mutation> rows = new ArrayList<>();
    AccessFixture.Pair before = withAnn(key, rows);
    String old = issue(key, surroundings, (AccessDirectory) before.access().view());
    var _ = before.access().apply(1, new AuthRequest.UserChangePassword("ann", "other"), rows);
    String current = issue(key, surroundings, (AccessDirectory) before.access().view());

    AccessFixture.Pair after = open(key);
    StoredRows stored = new StoredRows();
    stored.commit(rows);
    after.access().load(stored);

    assertThatThrownBy(() -> identify(after, old)).hasMessageContaining("AuthRevisionOld");
    assertThat(identify(after, current).user()).isEqualTo("ann");
  }

  private AccessFixture.Pair withAnn(SigningKey key, List<Mutation> rows) {
    AccessFixture.Pair pair = open(key);
    List.of(
            new AuthRequest.UserAdd("root", "hash", false),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.UserAdd("ann", "hash", false),
            new AuthRequest.Enable())
        .forEach(request -> pair.access().apply(1, request, rows));
    return pair;
  }

  @Test
  void otherSignaturesAndMethodsAreRefused() throws Exception {
    AccessFixture.Pair pair = open(key("RS256", true));
    AccessDirectory users = (AccessDirectory) pair.access().view();
    String unsigned =
        encoded("{\"alg\":\"none\"}")
            + "."
            + encoded("{\"username\":\"root\",\"revision\":9,\"exp\":9999999999}")
            + ".";

    for (String token :
        List.of(
            issue(key("RS256", otherRsa, true), surroundings, users),
            issue(key("PS256", true), surroundings, users),
            issue(key("HS256", true), surroundings, users),
            unsigned,
            "a.b.c",
            "")) {
      assertThatThrownBy(() -> identify(pair, token)).hasMessageContaining("InvalidAuthToken");
    }
  }

  /** An exception on the token lane would terminate the member. */
  @Test
  void headersOfWrongTypesAreRefused() throws Exception {
    AccessFixture.Pair pair = open(key("RS256", true));

    for (String header :
        List.of(
            "{\"alg\":1}",
            "{\"alg\":{}}",
            "{\"alg\":\"RS256\",\"crit\":[1]}",
            "[]",
            "1",
            "{\"alg\":" + NESTED + "}",
            "{\"alg\":\"RS256\",\"crit\":" + NESTED + "}")) {
      String token = encoded(header) + "." + encoded("{\"username\":\"root\"}") + ".AAAA";
      assertThatThrownBy(() -> identify(pair, token))
          .as(header)
          .hasMessageContaining("InvalidAuthToken");
    }
  }

  private static String encoded(String json) {
    return Base64.getUrlEncoder()
        .withoutPadding()
        .encodeToString(json.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void memberWithoutPrivateKeySignsNothing() throws Exception {
    SigningKey key = key("ES256", false);

    assertThatThrownBy(() -> issue(key, surroundings, (AccessDirectory) open(key).access().view()))
        .hasMessageContaining("TokensNotSignedHere");
  }

  @Test
  void keysThatDoNotFitAreNamed() throws Exception {
    Path rsa = pem("rsa.key", "PRIVATE KEY", pairFor("RS256").getPrivate().getEncoded());
    Path other = pem("other.pub", "PUBLIC KEY", otherRsa.getPublic().getEncoded());

    assertThatThrownBy(() -> SigningKey.read("ES256", Optional.empty(), Optional.of(rsa)))
        .hasMessageContainingAll("ES256", "EC", "RSA");
    Path ec = pem("ec.key", "PRIVATE KEY", pairFor("ES384").getPrivate().getEncoded());
    assertThatThrownBy(() -> SigningKey.read("ES256", Optional.empty(), Optional.of(ec)))
        .hasMessageContainingAll("ES256", "P-256", "384");
    assertThatThrownBy(() -> SigningKey.read("RS256", Optional.of(other), Optional.of(rsa)))
        .hasMessage("pub-key does not match priv-key");
    assertThatThrownBy(() -> SigningKey.read("RS256", Optional.empty(), Optional.of(other)))
        .hasMessageContainingAll("PEM key", other.toString());
    assertThatThrownBy(() -> SigningKey.read("none", Optional.empty(), Optional.of(rsa)))
        .hasMessageContaining("sign-method must be one of [RS256,");
  }
}
