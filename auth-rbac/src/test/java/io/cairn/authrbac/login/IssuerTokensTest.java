// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.cairn.authrbac.login.IssuerOptions.Claim;
import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.conformancetests.auth.AccessFixture;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessDirectory;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Tokens of an issuer that the test runs on the loopback interface. */
final class IssuerTokensTest {
  private static final long SECOND = 1_000_000_000L;
  private static final String AUDIENCE = "cairn";

  @TempDir Path folder;

  private final Surroundings surroundings = new Surroundings();
  private HttpServer issuer;
  private String url;
  private volatile String keys = "{\"keys\":[]}";
  private final AtomicInteger asked = new AtomicInteger();

  @BeforeEach
  void startIssuer() throws IOException {
    issuer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    url = "http://127.0.0.1:" + issuer.getAddress().getPort();
    serve("/.well-known/openid-configuration");
    serve("/keys");
    issuer.start();
  }

  private void serve(String path) {
    issuer.createContext(
        path,
        exchange -> {
          boolean isKeys = path.equals("/keys");
          if (isKeys) {
            asked.incrementAndGet();
          }
          byte[] body =
              (isKeys ? keys : "{\"issuer\":\"" + url + "\",\"jwks_uri\":\"" + url + "/keys\"}")
                  .getBytes(UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
  }

  @AfterEach
  void stopIssuer() {
    issuer.stop(0);
  }

  private static PublicJsonWebKey key(@Nullable String id) throws JoseException {
    PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    key.setKeyId(id);
    return key;
  }

  private void publish(PublicJsonWebKey... published) {
    keys = new JsonWebKeySet(published).toJson();
  }

  private IssuerOptions options(String place) {
    return new IssuerOptions(
        url,
        AUDIENCE,
        place,
        Optional.empty(),
        new Claim("sub", "oidc:"),
        Optional.of(new Claim("realm_access.roles", "")),
        "admins");
  }

  private AccessFixture.Pair open(IssuerOptions options) {
    AccessFixture.Pair pair =
        surroundings.open(
            new LoginOptions(
                new TokenKind.Simple(), 300 * SECOND, LoginOptions.COST_MIN, Optional.of(options)));
    long index = 0;
    for (AuthRequest request :
        List.of(
            new AuthRequest.UserAdd("root", "", true),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.RoleAdd("shop"),
            new AuthRequest.RoleGrantPermission(
                "shop",
                new Permission(Permission.Kind.READWRITE, KeyRange.prefix(Bytes.utf8("/shop/")))),
            new AuthRequest.Enable())) {
      var _ = pair.access().apply(++index, request, new ArrayList<>());
    }
    return pair;
  }

  private JwtClaims claims() {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(url);
    claims.setAudience(AUDIENCE);
    claims.setSubject("ann");
    claims.setExpirationTime(NumericDate.fromMilliseconds(surroundings.wallMillis() + 600_000));
    claims.setClaim("realm_access", Map.of("roles", List.of("shop", "unknown here")));
    return claims;
  }

  private static String signed(PublicJsonWebKey key, JwtClaims claims) throws JoseException {
    return signed(key, claims.toJson());
  }

  private static String signed(PublicJsonWebKey key, String claims) throws JoseException {
    JsonWebSignature signature = new JsonWebSignature();
    signature.setKey(key.getPrivateKey());
    signature.setKeyIdHeaderValue(key.getKeyId());
    signature.setAlgorithmHeaderValue("ES256");
    signature.setPayload(claims);
    return signature.getCompactSerialization();
  }

  private static Identity identify(AccessFixture.Pair pair, String token) {
    return begin(pair, token).join();
  }

  private static CompletableFuture<Identity> begin(AccessFixture.Pair pair, String token) {
    Caller caller = new Caller(token, null, false, false, Caller.Call.ENDLESS);
    return pair.authenticator().identify(caller, pair.access().view()).toCompletableFuture();
  }

  private static void assertInvalid(AccessFixture.Pair pair, String token) {
    assertThatThrownBy(() -> identify(pair, token)).hasMessageContaining("InvalidAuthToken");
  }

  @Test
  void claimsNameTheUserAndItsRoles() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(""));

    Identity ann = identify(pair, signed(key, claims()));

    assertThat(ann)
        .isEqualTo(new Identity("oidc:ann", pair.access().view().revision(), List.of("shop")));
    assertThat(pair.access().view().check(ann, new Access.Write(single("/shop/a")))).isNull();
    assertThat(pair.access().view().check(ann, new Access.Read(single("/other"))))
        .isEqualTo(new Reason.PermissionDenied());
    assertThat(pair.access().view().check(ann, new Access.Administer()))
        .isEqualTo(new Reason.PermissionDenied());
  }

  @Test
  void onlyTheRoleThatTheOperatorHasNamedAdministers() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(""));
    var _ = pair.access().apply(100, new AuthRequest.RoleAdd("root"), new ArrayList<>());
    JwtClaims namesake = claims();
    namesake.setClaim("realm_access", Map.of("roles", List.of("root", "shop")));
    JwtClaims named = claims();
    named.setClaim("realm_access", Map.of("roles", List.of("admins")));

    assertThat(identify(pair, signed(key, namesake)).roles()).containsExactly("shop");
    assertThat(identify(pair, signed(key, named)).roles()).containsExactly("root");
  }

  private static KeyRange single(String key) {
    return KeyRange.single(Bytes.utf8(key));
  }

  @Test
  void tokensForOthersOfOthersAndOfThePastAreRefused() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(url + "/keys"));
    JwtClaims elsewhere = claims();
    elsewhere.setAudience("another service");
    JwtClaims foreign = claims();
    foreign.setIssuer("https://issuer.example");
    JwtClaims eternal = claims();
    eternal.unsetClaim("exp");
    JwtClaims nameless = claims();
    nameless.unsetClaim("sub");
    String valid = signed(key, claims());

    assertInvalid(pair, signed(key, elsewhere));
    assertInvalid(pair, signed(key, foreign));
    assertInvalid(pair, signed(key, eternal));
    assertInvalid(pair, signed(key, nameless));
    assertInvalid(pair, signed(key("1"), claims()));
    assertInvalid(pair, valid.substring(0, valid.lastIndexOf('.') + 1));
    assertThat(identify(pair, valid).user()).isEqualTo("oidc:ann");
    surroundings.nanos += 700 * SECOND;
    assertInvalid(pair, valid);
  }

  @Test
  void keysAreExchangedWithoutARestart() throws Exception {
    PublicJsonWebKey former = key("1");
    PublicJsonWebKey next = key("2");
    publish(former);
    AccessFixture.Pair pair = open(options(url + "/keys"));
    String old = signed(former, claims());
    assertThat(identify(pair, old).user()).isEqualTo("oidc:ann");

    publish(next);
    surroundings.nanos += 11 * SECOND;

    assertThat(identify(pair, signed(next, claims())).user()).isEqualTo("oidc:ann");
    assertInvalid(pair, old);
  }

  /** OpenID Connect Core 1.0, section 10.1: an issuer names its keys only if it has several. */
  @Test
  void keyWithoutANameIsExchanged() throws Exception {
    PublicJsonWebKey former = key(null);
    PublicJsonWebKey next = key(null);
    publish(former);
    AccessFixture.Pair pair = open(options(url + "/keys"));
    assertThat(identify(pair, signed(former, claims())).user()).isEqualTo("oidc:ann");

    publish(next);
    surroundings.nanos += 11 * SECOND;

    assertThat(identify(pair, signed(next, claims())).user()).isEqualTo("oidc:ann");
  }

  @Test
  void addressThatIsNotVerifiedNamesNobody() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair =
        open(
            new IssuerOptions(
                url,
                AUDIENCE,
                url + "/keys",
                Optional.empty(),
                new Claim("email", ""),
                Optional.empty(),
                ""));
    JwtClaims claims = claims();
    claims.setClaim("email", "ann@example.com");

    assertThat(identify(pair, signed(key, claims)).user()).isEqualTo("ann@example.com");
    for (Object yes : List.of(true, "true")) {
      claims.setClaim("email_verified", yes);
      assertThat(identify(pair, signed(key, claims)).user()).isEqualTo("ann@example.com");
    }
    for (Object no : List.of(false, "false", "")) {
      claims.setClaim("email_verified", no);
      assertInvalid(pair, signed(key, claims));
    }
  }

  /** Otherwise any client could make a member query the issuer without limit. */
  @Test
  void unknownKeysAreLookedForNowAndThenOnly() throws Exception {
    publish(key("1"));
    AccessFixture.Pair pair = open(options(url + "/keys"));

    for (int i = 0; i < 20; i++) {
      assertInvalid(pair, signed(key("invented " + i), claims()));
    }

    assertThat(asked.get()).isEqualTo(1);
  }

  @Test
  void keysComeFromAFileAndOutliveItsLoss() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    Path file = Files.writeString(folder.resolve("keys.json"), keys);
    AccessFixture.Pair pair = open(options(file.toString()));
    assertThat(identify(pair, signed(key, claims())).user()).isEqualTo("oidc:ann");

    Files.writeString(file, "{");
    surroundings.nanos += 301 * SECOND;

    assertThat(identify(pair, signed(key, claims())).user()).isEqualTo("oidc:ann");
    assertThat(asked.get()).isZero();
  }

  @Test
  void withdrawnKeyIsRefusedAfterAQuietPeriodEvenForCachedTokens() throws Exception {
    PublicJsonWebKey former = key("1");
    for (boolean isCached : List.of(true, false)) {
      publish(former);
      AccessFixture.Pair pair = open(options(""));
      String cached = signed(former, claims());
      assertThat(identify(pair, cached).user()).isEqualTo("oidc:ann");

      publish(key("2"));
      surroundings.nanos += 300 * SECOND;
      surroundings.holds = true;
      CompletableFuture<Identity> first = begin(pair, isCached ? cached : signed(former, claims()));
      surroundings.runHeld();
      surroundings.holds = false;

      assertThat(first).isCompletedExceptionally();
      assertInvalid(pair, cached);
    }
  }

  @Test
  void keysInUseAreRefreshedEveryMinuteWithoutDelayingRequests() throws Exception {
    PublicJsonWebKey former = key("1");
    publish(former);
    AccessFixture.Pair pair = open(options(""));
    String token = signed(former, claims());
    var _ = identify(pair, token);

    publish();
    surroundings.nanos += 60 * SECOND;
    surroundings.holds = true;
    assertThat(begin(pair, token)).isCompleted();
    surroundings.runHeld();
    surroundings.holds = false;

    assertInvalid(pair, token);
  }

  @Test
  void outageOfTheIssuerIsBridgedForAnHour() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(""));
    var _ = identify(pair, signed(key, claims()));

    keys = "Service Unavailable";
    surroundings.nanos += 3599 * SECOND;
    String token = signed(key, claims());
    assertThat(identify(pair, token).user()).isEqualTo("oidc:ann");
    surroundings.nanos += SECOND;
    assertInvalid(pair, token);
    assertThat(surroundings.logged.getLast()).contains("could not be read within the last hour");

    publish(key);
    surroundings.nanos += 10 * SECOND;
    assertThat(identify(pair, token).user()).isEqualTo("oidc:ann");
  }

  @Test
  void largeTokensAreCachedInLittleMemory() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessDirectory users = (AccessDirectory) open(options("")).access().view();
    LoginOptions small =
        new LoginOptions(new TokenKind.Simple(), 0, 4, Optional.of(options("")), 32 << 20);
    IssuerTokens tokens =
        new IssuerTokens(
            options(""), small, TlsProvider.NONE, surroundings, surroundings, surroundings.log);
    JwtClaims claims = claims();
    claims.setClaim(
        "realm_access",
        Map.of("roles", IntStream.range(0, 1000).mapToObj(i -> "group " + i).toList()));
    List<String> all = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      claims.setJwtId("token " + i);
      all.add(signed(key, claims));
      assertThat(tokens.identify(Caller.LOCAL, all.getLast(), users)).isCompleted();
    }

    surroundings.holds = true;

    assertThat(all.stream().mapToLong(String::length).sum()).isGreaterThan(small.heapBytes() / 64);
    assertThat(tokens.bytes()).isLessThan(small.heapBytes() / 64 / 8);
    assertThat(all)
        .allSatisfy(token -> assertThat(tokens.identify(Caller.LOCAL, token, users)).isCompleted());
  }

  @Test
  void cachedTokenGainsARoleThatIsAddedLater() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(""));
    String token = signed(key, claims());
    assertThat(identify(pair, token).roles()).containsExactly("shop");

    var _ = pair.access().apply(9, new AuthRequest.RoleAdd("unknown here"), new ArrayList<>());

    assertThat(identify(pair, token))
        .isEqualTo(
            new Identity(
                "oidc:ann", pair.access().view().revision(), List.of("shop", "unknown here")));
  }

  @Test
  void claimsOfAKubernetesServiceAccountAreFound() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair =
        open(
            new IssuerOptions(
                url,
                AUDIENCE,
                "",
                Optional.empty(),
                new Claim("kubernetes.io.serviceaccount.name", "sa:"),
                Optional.of(new Claim("kubernetes.io.namespace", "")),
                ""));
    JwtClaims claims = claims();
    claims.setAudience("https://kubernetes.default.svc", AUDIENCE);
    claims.setSubject("system:serviceaccount:shop:cart");
    claims.setClaim(
        "kubernetes.io", Map.of("namespace", "shop", "serviceaccount", Map.of("name", "cart")));

    assertThat(identify(pair, signed(key, claims)))
        .isEqualTo(new Identity("sa:cart", pair.access().view().revision(), List.of("shop")));
  }

  @Test
  void tokenThatNamesNoKeyIsTriedWithEach() throws Exception {
    PublicJsonWebKey first = key(null);
    PublicJsonWebKey second = key(null);
    publish(first, second);
    AccessFixture.Pair pair = open(options(""));

    assertThat(identify(pair, signed(first, claims())).user()).isEqualTo("oidc:ann");
    assertThat(identify(pair, signed(second, claims())).user()).isEqualTo("oidc:ann");
  }

  /** A modification of valid claims, and the log message expected when the token is refused. */
  record Refusal(String logged, Consumer<JwtClaims> change) {}

  static final List<Refusal> REFUSALS =
      List.of(
          new Refusal(
              "audience mapper",
              claims -> {
                claims.setAudience("account");
                claims.setClaim("azp", AUDIENCE);
              }),
          new Refusal("[one, two]", claims -> claims.setAudience("one", "two")),
          new Refusal("'aud' does not contain", claims -> claims.unsetClaim("aud")),
          new Refusal("https://other/", claims -> claims.setIssuer("https://other/")),
          new Refusal("has expired", claims -> claims.setClaim("exp", 1_699_999_970)),
          new Refusal("not valid yet", claims -> claims.setClaim("nbf", 1_700_000_031)),
          new Refusal("no claim 'exp'", claims -> claims.unsetClaim("exp")),
          new Refusal("well-formed", claims -> claims.setClaim("exp", "tomorrow")),
          new Refusal("names the user", claims -> claims.setClaim("sub", 7)));

  @ParameterizedTest
  @FieldSource("REFUSALS")
  void logSaysWhyATokenIsRefusedOnceInTenSeconds(Refusal refusal) throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(""));
    JwtClaims claims = claims();
    refusal.change.accept(claims);
    String token = signed(key, claims);

    for (int i = 0; i < 3; i++) {
      assertInvalid(pair, token);
    }

    assertThat(surroundings.logged)
        .filteredOn(line -> line.startsWith("invalid auth token"))
        .singleElement()
        .asString()
        .contains(refusal.logged)
        .doesNotContain(token.split("\\.", -1));
  }

  @Test
  void unpairedSurrogatesAndDeepNestingAreRefused() throws Exception {
    PublicJsonWebKey key = key("1");
    publish(key);
    AccessFixture.Pair pair = open(options(""));
    String json = claims().toJson();
    String nested = "[".repeat(20_000) + "]".repeat(20_000);

    assertInvalid(pair, signed(key, json.replace("\"ann\"", "\"\\ud800\"")));
    assertInvalid(pair, signed(key, json.replace("\"ann\"", nested)));
    assertInvalid(pair, signed(key, json.replace("\"" + AUDIENCE + "\"", nested)));
    assertInvalid(pair, signed(key, json.replace("\"" + url + "\"", nested)));
    assertInvalid(pair, signed(key, nested));
    assertInvalid(pair, signed(key, "null"));
  }

  @Test
  void issuersWithoutTlsAreRefusedUnlessTheyAreLocal() {
    assertThatThrownBy(() ->
            new IssuerOptions(
                "http://issuer.example",
                AUDIENCE,
                "",
                Optional.empty(),
                new Claim("sub", ""),
                Optional.empty(),
                ""))
        .hasMessageContaining("https://")
        .hasMessageNotContaining("issuer.example");
  }
}
