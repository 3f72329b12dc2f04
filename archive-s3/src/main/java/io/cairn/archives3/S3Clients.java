// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.certificates.PemFile;
import io.cairn.internal.SecretFile;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.S3Configuration;

/** Configures the AWS SDK so that it works with Amazon S3 and with compatible servers. */
final class S3Clients {
  private S3Clients() {}

  /**
   * Creates a client without contacting a server. The client reads the credentials at its first
   * request.
   */
  static S3Client create(Settings settings, TlsProvider tls) {
    String endpoint = settings.text(S3ArchivePlugin.ENDPOINT);
    String addressing = settings.text(S3ArchivePlugin.ADDRESSING);
    Region region = region(settings.text(S3ArchivePlugin.REGION), !endpoint.isEmpty());
    Proxies proxies = new Proxies(System.getenv());
    Connections toBucket =
        new Connections(sockets(settings.path(S3ArchivePlugin.CA_FILE), tls), proxies);
    // The CA file may be that of a gateway in front of Amazon, and then cannot verify Amazon's STS.
    Connections toAmazon = new Connections(sockets(Optional.empty(), tls), proxies);
    SdkHttpClient toSts =
        UrlConnectionHttpClient.create(
            url -> (isAmazon(url) ? toAmazon : toBucket).createConnection(url));
    // Variables and the profile can name an endpoint too, so only the finished client knows it. The
    // chain asks at the first request.
    AtomicBoolean isBucketAtAmazon = new AtomicBoolean();
    AwsCredentialsProvider credentials =
        settings
            .path(S3ArchivePlugin.CREDENTIALS_FILE)
            .map(S3Clients::credentials)
            .orElseGet(() ->
                CredentialChain.create(
                    toSts, findRegionOfEnvironment().orElse(region), isBucketAtAmazon::get));
    S3ClientBuilder builder =
        S3Client.builder()
            .httpClient(UrlConnectionHttpClient.create(toBucket))
            .region(region)
            .credentialsProvider(credentials)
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
    S3Client client;
    try {
      client = builder.build();
    } catch (SdkException e) {
      throw new IllegalArgumentException(
          "the AWS variables or profile are invalid: " + e.getMessage(), e);
    }
    Optional<URI> effective = client.serviceClientConfiguration().endpointOverride();
    effective.ifPresent(url ->
        S3ArchivePlugin.checkEndpoint(
            url.toString(), "AWS_ENDPOINT_URL or the profile's endpoint_url"));
    isBucketAtAmazon.set(effective.map(S3Clients::isAmazon).orElse(true));
    return client;
  }

  /** Returns a factory that trusts the CAs in {@code file}, or else the system's CAs. */
  private static SSLSocketFactory sockets(Optional<Path> file, TlsProvider tls) {
    try {
      return tls.clientContext(file.isEmpty() ? List.of() : PemFile.read(file.get()).certificates())
          .getSocketFactory();
    } catch (IOException e) {
      String option = file.isEmpty() ? "" : "invalid --" + S3ArchivePlugin.CA_FILE + ": ";
      throw new IllegalArgumentException(option + e.getMessage(), e);
    }
  }

  private static boolean isAmazon(URI url) {
    return url.getHost().matches("(?i).*\\.(amazonaws\\.(com|com\\.cn|eu)|aws)");
  }

  private static Region region(String given, boolean hasEndpoint) {
    if (!given.isEmpty()) {
      return Region.of(given);
    }
    // S3-compatible servers that have no regions expect requests to be signed for us-east-1.
    return findRegionOfEnvironment()
        .or(() -> hasEndpoint ? Optional.of(Region.US_EAST_1) : Optional.empty())
        .orElseThrow(() ->
            new IllegalArgumentException(
                "the region of the bucket is unknown; set --"
                    + S3ArchivePlugin.REGION
                    + " or AWS_REGION"));
  }

  /**
   * The SDK's default search is not used, because its last step queries the instance metadata
   * service, which would delay startup.
   */
  private static Optional<Region> findRegionOfEnvironment() {
    try {
      return Optional.of(
          new AwsRegionProviderChain(
                  new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
              .getRegion());
    } catch (SdkException _) {
      return Optional.empty();
    }
  }

  private static AwsCredentialsProvider credentials(Path file) {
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
      text = SecretFile.read(file).text();
    } catch (IOException e) {
      // The path is left out, because it may be the credentials themselves.
      throw new IllegalArgumentException(
          "cannot read --" + S3ArchivePlugin.CREDENTIALS_FILE + ": " + e.getMessage(), e);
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
    return CredentialChain.findKeys(profile)
        .orElseThrow(() -> new IllegalArgumentException(problem));
  }
}
