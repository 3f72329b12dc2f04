// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.cairn.spi.archive.ObjectStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;

final class CredentialChainTest {
  private final Properties original = (Properties) System.getProperties().clone();
  private final List<String> asked = new ArrayList<>();
  @TempDir Path folder;

  @BeforeEach
  void writeProfiles() throws IOException {
    String profiles =
        """
        [profile keys]
        aws_access_key_id = a
        aws_secret_access_key = b
        [profile role]
        role_arn = arn:aws:iam::1:role/r
        source_profile = keys
        [profile own]
        role_arn = arn:aws:iam::1:role/r
        source_profile = own
        duration_seconds = 900
        aws_access_key_id = a
        aws_secret_access_key = b
        [profile web]
        role_arn = arn:aws:iam::1:role/r
        web_identity_token_file = %s
        [profile chained]
        role_arn = arn:aws:iam::1:role/s
        source_profile = web
        [profile sso]
        sso_session = absent
        sso_account_id = 1
        sso_role_name = r
        [sso-session absent]
        sso_region = here-1
        sso_start_url = https://sso.test
        """
            .formatted(Files.writeString(folder.resolve("token"), "token"));
    System.setProperty(
        "aws.configFile", Files.writeString(folder.resolve("config"), profiles).toString());
    System.setProperty("aws.sharedCredentialsFile", folder.resolve("none").toString());
    System.setProperty("aws.disableEc2Metadata", "true");
  }

  @AfterEach
  void restoreProperties() {
    System.setProperties(original);
  }

  @ParameterizedTest
  @ValueSource(strings = {"role", "web", "chained", "own"})
  void roleForAPrivateBucketComesOnlyFromTheConfiguredSts(String profile) {
    assertThatThrownBy(() -> resolve(profile)).hasMessageContaining("AWS_ENDPOINT_URL_STS");
    assertThat(asked).isEmpty();

    System.setProperty("aws.endpointUrlSts", "https://sts.test");

    assertThatThrownBy(() -> resolve(profile)).hasMessageContaining("recorded");
    assertThat(asked).containsOnly("sts.test");
  }

  @Test
  void endpointFromTheEnvironmentAlsoKeepsTheTokenFromAmazon() throws IOException {
    // Without the file, a wrong decision fails before it sends anything.
    Files.delete(folder.resolve("token"));
    System.setProperty("aws.profile", "web");
    System.setProperty("aws.endpointUrlS3", "http://127.0.0.1:1");

    try (ObjectStore store =
        new GivenSettings(Map.of(S3ArchivePlugin.REGION, "here-1")).open("s3://bucket")) {
      assertThatThrownBy(() -> store.get("a")).hasStackTraceContaining("AWS_ENDPOINT_URL_STS");
    }
  }

  @Test
  void rejectedCredentialsAreReplacedBeforeTheirEnd() throws IOException {
    AtomicInteger issued = new AtomicInteger();
    HttpServer sts =
        HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
    sts.createContext(
        "/",
        exchange -> {
          byte[] body =
              """
              <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>key%d</AccessKeyId><Expiration>%s</Expiration>
                <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken>
              </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>
              """
                  .formatted(issued.incrementAndGet(), Instant.now().plusSeconds(3600))
                  .getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(200, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    sts.start();
    System.setProperty("aws.profile", "web");
    System.setProperty("aws.endpointUrlSts", "http://127.0.0.1:" + sts.getAddress().getPort());
    try (SdkHttpClient http = UrlConnectionHttpClient.create()) {
      var chain = CredentialChain.create(http, Region.of("here-1"), () -> false);
      AwsCredentials first = chain.resolveCredentials();
      assertThat(chain.resolveCredentials().accessKeyId()).isEqualTo("key1");

      chain.invalidate(first).join();

      assertThat(chain.resolveCredentials().accessKeyId()).isEqualTo("key2");
    } finally {
      sts.stop(0);
    }
  }

  @Test
  void profileWithKeysNeedsNoSts() {
    assertThat(resolve("keys").accessKeyId()).isEqualTo("a");
  }

  @Test
  void identityCenterProfileLooksForItsCachedToken() {
    assertThatThrownBy(() -> resolve("sso"))
        .hasMessageNotContaining("class path")
        .hasMessageContaining("SSO");
  }

  /** The HTTP client records the address of each request, and connects to nothing. */
  private AwsCredentials resolve(String profile) {
    System.setProperty("aws.profile", profile);
    SdkHttpClient http =
        UrlConnectionHttpClient.create(url -> {
          asked.add(url.getHost());
          throw new IllegalStateException("recorded");
        });
    return CredentialChain.create(http, Region.of("here-1"), () -> false).resolveCredentials();
  }
}
