// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.archive;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.ServerProcess;
import io.cairn.harness.TcpRelay;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.ClientContexts;
import io.cairn.tls.TlsOptions;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code cairnutl} in a network with a private CA, a private STS, and a proxy that demands a
 * login. The tool can resolve no host name, and the proxy leads only to this test's server.
 */
@Concurrent
@Tag("soak")
final class S3EnvironmentIT {
  private static final String ROLE =
      """
      <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
      <AccessKeyId>assumed</AccessKeyId><SecretAccessKey>b</SecretAccessKey><SessionToken>c</SessionToken>
      <Expiration>2999-01-01T00:00:00Z</Expiration>
      </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
      """;
  private static final String LOGIN =
      Base64.getEncoder().encodeToString("ann:p@ss".getBytes(StandardCharsets.UTF_8));

  private final List<String> headers = new CopyOnWriteArrayList<>();
  @TempDir Path folder;

  @Test
  void webIdentityIsExchangedThroughTheProxyAtThePrivateSts() throws Exception {
    Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost\n");
    Files.writeString(folder.resolve("token"), "token");
    HttpsServer server = startServer();
    try (TcpRelay proxy =
        new TcpRelay(InetAddress.getLoopbackAddress(), each -> tunnel(each, server.getAddress()))) {
      ServerProcess.Ended ended =
          ServerProcess.run(
              folder,
              Map.of(
                  "CAIRN_JAVA_OPTIONS", "-Djdk.net.hosts.file=hosts -Duser.home=.",
                  "AWS_EC2_METADATA_DISABLED", "true",
                  "AWS_ENDPOINT_URL_STS", "https://sts.test",
                  "AWS_ROLE_ARN", "arn:aws:iam::1:role/r",
                  "AWS_WEB_IDENTITY_TOKEN_FILE", "token",
                  "HTTPS_PROXY", "http://ann:p%40ss@127.0.0.1:" + proxy.port(),
                  "http_proxy", "http://unused.test"),
              List.of(
                  ServerProcess.launcher() + "utl",
                  "archive",
                  "list",
                  "--archive-url=s3://bucket",
                  "--archive-s3-endpoint=https://s3.test",
                  "--archive-s3-ca-file=ca.crt"));

      assertThat(ended.lines()).asString().contains("there is no archive at");
      assertThat(headers)
          .asString()
          .contains("sts.test", "Credential=assumed/")
          .doesNotContain(LOGIN);
    } finally {
      server.stop(0);
    }
  }

  private HttpsServer startServer() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create("test CA", 2);
    ca.material().write(folder.resolve("ca.crt"), folder.resolve("ca.key"));
    var files =
        new TlsOptions.Credentials.Files(folder.resolve("s3.crt"), folder.resolve("s3.key"));
    ca.issue("s3", List.of("s3.test", "sts.test"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(files.certificate(), files.key());
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(ClientContexts.read(Optional.of(files), Optional.empty(), false)));
    server.createContext(
        "/",
        exchange -> {
          headers.add(exchange.getRequestHeaders().values().toString());
          String body = exchange.getRequestMethod().equals("POST") ? ROLE : "<ListBucketResult/>";
          try (exchange) {
            exchange.sendResponseHeaders(200, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
          }
        });
    server.start();
    return server;
  }

  private static void tunnel(TcpRelay.Connection connection, InetSocketAddress target)
      throws IOException {
    Socket client = connection.client();
    var in =
        new BufferedReader(new InputStreamReader(client.getInputStream(), StandardCharsets.UTF_8));
    boolean isLoggedIn =
        in.lines().takeWhile(line -> !line.isEmpty()).toList().toString().contains(LOGIN);
    String status =
        isLoggedIn
            ? "200 OK"
            : "407 Log in\r\nProxy-Authenticate: Basic realm=\"p\"\r\nConnection: close";
    client
        .getOutputStream()
        .write(("HTTP/1.1 " + status + "\r\n\r\n").getBytes(StandardCharsets.UTF_8));
    if (isLoggedIn) {
      connection.forward(target, OutputStream::write, OutputStream::write);
    }
  }
}
