// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.internal.SecretFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import software.amazon.awssdk.auth.credentials.AnonymousCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.EnvironmentVariableCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.SystemPropertyCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.identity.spi.AwsCredentialsIdentity;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.profiles.ProfileProperty;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sts.StsClient;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleCredentialsProvider;
import software.amazon.awssdk.services.sts.auth.StsAssumeRoleWithWebIdentityCredentialsProvider;
import software.amazon.awssdk.services.sts.model.AssumeRoleWithWebIdentityRequest;
import software.amazon.awssdk.utils.Lazy;

/**
 * Looks for credentials in the order of the SDK's default chain. That chain is not used, because it
 * builds its own STS clients. They ignore the member's CAs and proxies, and without a region in the
 * environment they send a token to Amazon even if another STS endpoint is configured.
 */
final class CredentialChain {
  private static final String SESSION = "cairn";

  private final SdkHttpClient http;
  private final Region region;
  private final BooleanSupplier isBucketAtAmazon;

  private CredentialChain(SdkHttpClient http, Region region, BooleanSupplier isBucketAtAmazon) {
    this.http = http;
    this.region = region;
    this.isBucketAtAmazon = isBucketAtAmazon;
  }

  /**
   * Creates the chain, without reading anything. It calls STS in {@code region} by {@code http}.
   */
  static AwsCredentialsProvider create(
      SdkHttpClient http, Region region, BooleanSupplier isBucketAtAmazon) {
    CredentialChain chain = new CredentialChain(http, region, isBucketAtAmazon);
    return AwsCredentialsProviderChain.of(
        SystemPropertyCredentialsProvider.create(),
        EnvironmentVariableCredentialsProvider.create(),
        new Deferred("web identity", chain::ofWebIdentityVariables),
        new Deferred("profile", chain::ofDefaultProfile),
        new Deferred("container", () -> ContainerCredentialsProvider.builder().build()),
        new Deferred("instance", InstanceProfileCredentialsProvider::create));
  }

  private AwsCredentialsProvider ofWebIdentityVariables() {
    return ofWebIdentity(
        SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE.getStringValueOrThrow(),
        SdkSystemSetting.AWS_ROLE_ARN.getStringValueOrThrow(),
        SdkSystemSetting.AWS_ROLE_SESSION_NAME.getStringValue().orElse(SESSION));
  }

  private AwsCredentialsProvider ofDefaultProfile() {
    return ofProfile(
        ProfileFile.defaultProfileFile(),
        ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow(),
        new HashSet<>());
  }

  private AwsCredentialsProvider ofProfile(ProfileFile file, String name, Set<String> visited) {
    if (!visited.add(name)) {
      throw SdkClientException.create("the source_profile of '" + name + "' leads back to it");
    }
    Map<String, String> profile = file.profile(name).map(Profile::properties).orElse(Map.of());
    String role = profile.get(ProfileProperty.ROLE_ARN);
    String session = profile.getOrDefault(ProfileProperty.ROLE_SESSION_NAME, SESSION);
    String token = profile.get(ProfileProperty.WEB_IDENTITY_TOKEN_FILE);
    String parent = profile.get(ProfileProperty.SOURCE_PROFILE);
    String source = profile.getOrDefault(ProfileProperty.CREDENTIAL_SOURCE, "");
    if (role != null && token != null) {
      return ofWebIdentity(token, role, session);
    }
    if (role == null || (parent == null && source.isEmpty())) {
      return ProfileCredentialsProvider.create(name);
    }
    AwsCredentialsProvider caller =
        parent == null
            ? ofSource(source)
            : parent.equals(name) ? ofOwnKeys(name, profile) : ofProfile(file, parent, visited);
    String seconds = profile.get("duration_seconds");
    return StsAssumeRoleCredentialsProvider.builder()
        .stsClient(sts(caller))
        .refreshRequest(request ->
            request
                .roleArn(role)
                .roleSessionName(session)
                .durationSeconds(seconds == null ? null : Integer.valueOf(seconds))
                .externalId(profile.get(ProfileProperty.EXTERNAL_ID)))
        .build();
  }

  private static AwsCredentialsProvider ofOwnKeys(String name, Map<String, String> profile) {
    return StaticCredentialsProvider.create(
        findKeys(profile)
            .orElseThrow(() ->
                SdkClientException.create(
                    "the profile '"
                        + name
                        + "' is its own source_profile, but has no access keys")));
  }

  /** Returns the access keys among the properties of a profile. */
  static Optional<AwsCredentials> findKeys(Map<String, String> profile) {
    String id = profile.getOrDefault(ProfileProperty.AWS_ACCESS_KEY_ID, "");
    String secret = profile.getOrDefault(ProfileProperty.AWS_SECRET_ACCESS_KEY, "");
    String token = profile.get(ProfileProperty.AWS_SESSION_TOKEN);
    if (id.isEmpty() || secret.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        token == null
            ? AwsBasicCredentials.create(id, secret)
            : AwsSessionCredentials.create(id, secret, token));
  }

  private static AwsCredentialsProvider ofSource(String source) {
    return switch (source.toLowerCase(Locale.ROOT)) {
      case "environment" ->
          AwsCredentialsProviderChain.of(
              SystemPropertyCredentialsProvider.create(),
              EnvironmentVariableCredentialsProvider.create());
      case "ecscontainer" -> ContainerCredentialsProvider.builder().build();
      case "ec2instancemetadata" -> InstanceProfileCredentialsProvider.create();
      default ->
          throw SdkClientException.create(
              "credential_source must be Environment, EcsContainer or Ec2InstanceMetadata");
    };
  }

  private AwsCredentialsProvider ofWebIdentity(String tokenFile, String role, String session) {
    return StsAssumeRoleWithWebIdentityCredentialsProvider.builder()
        .stsClient(sts(AnonymousCredentialsProvider.create()))
        .refreshRequest(() ->
            AssumeRoleWithWebIdentityRequest.builder()
                .roleArn(role.strip())
                .roleSessionName(session)
                .webIdentityToken(readToken(tokenFile))
                .build())
        .build();
  }

  private static String readToken(String file) {
    try {
      return SecretFile.read(Path.of(file.strip())).text().strip();
    } catch (IOException e) {
      // The path is left out, because it may be the token itself.
      throw SdkClientException.create(
          "cannot read the web identity token file (" + e.getMessage() + ")");
    }
  }

  /** The client needs no closing: it has no threads, and its connections are the runtime's. */
  private StsClient sts(AwsCredentialsProvider caller) {
    StsClient client =
        StsClient.builder().httpClient(http).region(region).credentialsProvider(caller).build();
    if (!isBucketAtAmazon.getAsBoolean()
        && client.serviceClientConfiguration().endpointOverride().isEmpty()) {
      throw SdkClientException.create(
          "the bucket is not at Amazon, so Amazon's STS is not asked for a role; set"
              + " AWS_ENDPOINT_URL_STS");
    }
    return client;
  }

  /** Creates a provider at its first use, so that a broken source does not hide the others. */
  private record Deferred(String name, Lazy<AwsCredentialsProvider> provider)
      implements AwsCredentialsProvider, AutoCloseable {
    Deferred(String name, Supplier<AwsCredentialsProvider> factory) {
      this(name, new Lazy<>(factory));
    }

    @Override
    public AwsCredentials resolveCredentials() {
      return provider.getValue().resolveCredentials();
    }

    /** The SDK calls this when S3 has rejected credentials before their stated end. */
    @Override
    public CompletableFuture<Void> invalidate(AwsCredentialsIdentity rejected) {
      return provider.hasValue()
          ? provider.getValue().invalidate(rejected)
          : CompletableFuture.completedFuture(null);
    }

    @Override
    public void close() {
      if (provider.hasValue()) {
        provider.close();
      }
    }

    @Override
    public String toString() {
      return name;
    }
  }
}
