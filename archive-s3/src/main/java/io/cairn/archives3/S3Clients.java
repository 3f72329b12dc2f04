// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;

/** Configures the AWS SDK so that it works with Amazon S3 and with compatible servers. */
final class S3Clients {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(15);

  private S3Clients() {}

  /**
   * Creates a client without contacting a server. The client reads the credentials at its first
   * request.
   */
  static S3Client create(Settings settings, TlsProvider tls) {
    String endpoint = settings.text(S3ArchivePlugin.ENDPOINT);
    String addressing = settings.text(S3ArchivePlugin.ADDRESSING);
    TrustManager[] trust = {TrustedCas.verifier(settings.path(S3ArchivePlugin.CA_FILE), tls)};
    UrlConnectionHttpClient.Builder http =
        UrlConnectionHttpClient.builder()
            .connectionTimeout(CONNECT_TIMEOUT)
            .socketTimeout(READ_TIMEOUT)
            .tlsTrustManagersProvider(() -> trust);
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(http)
            .region(region(settings.text(S3ArchivePlugin.REGION), !endpoint.isEmpty()))
            .credentialsProvider(credentials(settings))
            // Turn off trailing checksums and chunked bodies, because many S3-compatible servers
            // reject them.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(
                S3Configuration.builder()
                    .chunkedEncodingEnabled(false)
                    .expectContinueEnabled(false)
                    .pathStyleAccessEnabled(
                        addressing.equals("auto") ? !endpoint.isEmpty() : addressing.equals("path"))
                    .build());
    if (!endpoint.isEmpty()) {
      builder.endpointOverride(URI.create(endpoint));
    }
    return builder.build();
  }

  /**
   * Finds the region. The SDK's default search is not used, because its last step queries the
   * instance metadata service, which would delay startup.
   */
  private static Region region(String given, boolean hasEndpoint) {
    if (!given.isEmpty()) {
      return Region.of(given);
    }
    try {
      return new AwsRegionProviderChain(
              new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
          .getRegion();
    } catch (SdkException e) {
      if (hasEndpoint) {
        // Default to us-east-1. S3-compatible servers that have no regions expect requests to be
        // signed for that region.
        return Region.US_EAST_1;
      }
      throw new IllegalArgumentException(
          "the region of the bucket is unknown; set --" + S3ArchivePlugin.REGION + " or AWS_REGION",
          e);
    }
  }

  private static AwsCredentialsProvider credentials(Settings settings) {
    Path file = settings.path(S3ArchivePlugin.CREDENTIALS_FILE).orElse(null);
    if (file == null) {
      return DefaultCredentialsProvider.builder().build();
    }
    var _ = read(file);
    // The file is read for each request, so that rotated keys apply without a restart.
    return () -> read(file);
  }

  /**
   * Reads the access keys from the default profile in a credentials file. Error messages never
   * include the file's content.
   */
  private static AwsCredentials read(Path file) {
    String text;
    try {
      text = new String(Files.readAllBytes(file), StandardCharsets.UTF_8).replace("\ufeff", "");
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read --" + S3ArchivePlugin.CREDENTIALS_FILE + ": " + e, e);
    }
    String problem =
        "--%s '%s' needs a section [default] with aws_access_key_id and aws_secret_access_key"
            .formatted(S3ArchivePlugin.CREDENTIALS_FILE, file);
    Map<String, String> profile;
    try {
      profile =
          ProfileFile.builder()
              .type(ProfileFile.Type.CREDENTIALS)
              .content(text)
              .build()
              .profile("default")
              .map(Profile::properties)
              .orElse(Map.of());
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw new IllegalArgumentException(problem, e);
    }
    String id = profile.getOrDefault(ProfileProperty.AWS_ACCESS_KEY_ID, "");
    String secret = profile.getOrDefault(ProfileProperty.AWS_SECRET_ACCESS_KEY, "");
    String token = profile.get(ProfileProperty.AWS_SESSION_TOKEN);
    if (id.isEmpty() || secret.isEmpty()) {
      throw new IllegalArgumentException(problem);
    }
    return token == null
        ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, token);
  }
}
