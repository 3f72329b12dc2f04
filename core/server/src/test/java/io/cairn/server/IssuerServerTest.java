// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthRequest.Permission;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.ClientContexts;
import io.cairn.tls.TlsOptions.Credentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jose4j.jwk.EcJwkGenerator;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.keys.EllipticCurves;
import org.jose4j.lang.JoseException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A whole server that accepts the tokens of an OpenID Connect issuer. */
@Tag("soak")
final class IssuerServerTest {
  private static final long SECONDS_MAX = 60;
  private static final String ISSUER = "https://login.example";

  @TempDir Path folder;

  @Test
  void missingKeyFileFailsTheStart() {
    assertThatThrownBy(() ->
            EmbeddedServer.start(
                    "--data-dir=" + folder.resolve("data"),
                    "--oidc-issuer-url=" + ISSUER,
                    "--oidc-client-id=cairn",
                    "--oidc-keys=" + folder.resolve("absent"))
                .close())
        .hasMessageContaining("--oidc-keys");
  }

  @Test
  void rolesOfATokenPermitWritesFromTheFirstOnOn() throws Exception {
    PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    Path keys =
        Files.writeString(
            folder.resolve("keys"), new JsonWebKeySet(key).toJson(), StandardCharsets.UTF_16);

    try (EmbeddedServer server =
        EmbeddedServer.start(
            "--backend=memory",
            "--data-dir=" + folder.resolve("data"),
            "--log-outputs=" + folder.resolve("log"),
            "--unsafe-no-fsync",
            "--oidc-issuer-url=" + ISSUER,
            "--oidc-client-id=cairn",
            "--oidc-keys=" + keys,
            "--root-password=secret",
            "--bcrypt-cost=4",
            "--oidc-roles-claim=groups")) {
      setUpUsers(server);
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientUrl().getPort())
              .usePlaintext()
              .build();
      try {
        KVGrpc.KVBlockingStub ann = as(channel, token(key, "cairn"));

        assertThat(ann.put(put("/shop/a")).getHeader().getRevision()).isEqualTo(2);
        assertThatThrownBy(() -> ann.put(put("/other")))
            .hasMessageContaining("etcdserver: permission denied");
        assertThatThrownBy(() -> as(channel, token(key, "another")).put(put("/shop/a")))
            .hasMessageContaining("etcdserver: invalid auth token");
      } finally {
        channel.shutdownNow();
      }
    }
  }

  /** The JDK alone would accept a CA that has expired. */
  @Test
  void keysAreReadOnlyFromAnIssuerWithAValidChain() throws Exception {
    CertificateAuthority valid = CertificateAuthority.create("valid", 1);

    assertThat(putWithKeysFrom(valid, "127.0.0.1")).isEqualTo("written");
    assertThat(putWithKeysFrom(valid, "other.example")).contains("valid for other.example, not");
    assertThat(putWithKeysFrom(CertificateAuthority.create("expired", 0), "127.0.0.1"))
        .contains("x509: certificate has expired");
  }

  /** Returns "written", or the member's log if it refuses the token. */
  private String putWithKeysFrom(CertificateAuthority ca, String certifiedHost) throws Exception {
    PublicJsonWebKey key = EcJwkGenerator.generateJwk(EllipticCurves.P256);
    Path files = Files.createTempDirectory(folder, "issuer");
    Credentials own = new Credentials.Files(files.resolve("own.crt"), files.resolve("own.key"));
    ca.material().write(files.resolve("ca.crt"), files.resolve("ca.key"));
    ca.issue("issuer", List.of(certifiedHost), Purpose.MEMBER, 1)
        .write(own.certificate(), own.key());
    HttpsServer issuer =
        HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    issuer.setHttpsConfigurator(
        new HttpsConfigurator(ClientContexts.read(Optional.of(own), Optional.empty(), false)));
    issuer.createContext(
        "/",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(200, 0);
            exchange.getResponseBody().write(new JsonWebKeySet(key).toJson().getBytes(UTF_8));
          }
        });
    issuer.start();
    try (EmbeddedServer server =
        EmbeddedServer.start(
            "--backend=memory",
            "--data-dir=" + files.resolve("data"),
            "--log-outputs=" + files.resolve("log"),
            "--unsafe-no-fsync",
            "--oidc-issuer-url=" + ISSUER,
            "--oidc-client-id=cairn",
            "--oidc-keys=https://127.0.0.1:" + issuer.getAddress().getPort(),
            "--oidc-ca-file=" + files.resolve("ca.crt"),
            "--root-password=secret",
            "--bcrypt-cost=4",
            "--oidc-roles-claim=groups")) {
      setUpUsers(server);
      ManagedChannel channel =
          NettyChannelBuilder.forAddress("127.0.0.1", server.clientUrl().getPort())
              .usePlaintext()
              .build();
      try {
        var _ = as(channel, token(key, "cairn")).put(put("/shop/a"));
        return "written";
      } finally {
        channel.shutdownNow();
      }
    } catch (StatusRuntimeException refused) {
      return Files.readString(files.resolve("log"));
    } finally {
      issuer.stop(0);
    }
  }

  private static void setUpUsers(EmbeddedServer server) throws Exception {
    for (AuthRequest request :
        List.of(
            new AuthRequest.RoleAdd("shop"),
            new AuthRequest.RoleGrantPermission(
                "shop",
                new Permission(
                    Permission.Kind.READWRITE, KeyRange.prefix(Bytes.utf8("/shop/")))))) {
      var _ =
          server
              .store()
              .auth()
              .execute(Caller.LOCAL, request)
              .toCompletableFuture()
              .get(SECONDS_MAX, TimeUnit.SECONDS);
    }
  }

  private static String token(PublicJsonWebKey key, String audience) throws JoseException {
    JwtClaims claims = new JwtClaims();
    claims.setIssuer(ISSUER);
    claims.setAudience(audience);
    claims.setSubject("ann");
    claims.setExpirationTimeMinutesInTheFuture(10);
    claims.setStringListClaim("groups", "shop", "staff");
    JsonWebSignature signature = new JsonWebSignature();
    signature.setKey(key.getPrivateKey());
    signature.setAlgorithmHeaderValue("ES256");
    signature.setPayload(claims.toJson());
    return signature.getCompactSerialization();
  }

  private static KVGrpc.KVBlockingStub as(ManagedChannel channel, String token) {
    Metadata metadata = new Metadata();
    metadata.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return KVGrpc.newBlockingStub(channel)
        .withDeadlineAfter(SECONDS_MAX, TimeUnit.SECONDS)
        .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(metadata));
  }

  private static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).build();
  }
}
