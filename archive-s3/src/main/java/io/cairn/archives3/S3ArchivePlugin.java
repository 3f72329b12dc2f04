// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.archive.ArchivePlugin;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.TlsProvider;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/**
 * Opens archives at {@code s3://bucket/prefix}. The AWS SDK is loaded only when an archive is
 * opened.
 */
public final class S3ArchivePlugin implements ArchivePlugin {
  static final String ENDPOINT = "archive-s3-endpoint";
  static final String REGION = "archive-s3-region";
  static final String ADDRESSING = "archive-s3-addressing";
  static final String CREDENTIALS_FILE = "archive-s3-credentials-file";
  static final String CA_FILE = "archive-s3-ca-file";
  static final String SSE = "archive-s3-sse";
  static final String KMS_KEY = "archive-s3-sse-kms-key-id";
  private static final Protection OF_ARCHIVE = Protection.REPLACEABLE.onlyWith("archive-url");

  /** Called by distributions and by the service loader. */
  public S3ArchivePlugin() {}

  @Override
  public PluginDescriptor descriptor() {
    return PluginDescriptor.of(
        "s3",
        PluginDescriptor.Kind.ARCHIVE,
        PluginDescriptor.SPI_VERSION,
        "archives in S3 and compatible stores");
  }

  @Override
  public List<Option> options() {
    return List.of(
        Option.text(ENDPOINT, "URL of an S3-compatible server; by default, Amazon S3.")
            .protecting(OF_ARCHIVE),
        Option.text(REGION, "Region of the bucket; by default, that of the AWS environment."),
        Option.of(
            ADDRESSING,
            Option.Type.TEXT,
            "auto",
            "S3 addressing style: path, virtual-host or auto."),
        Option.text(
            CREDENTIALS_FILE, "AWS credentials file; by default, the AWS credential chain."),
        Option.text(CA_FILE, "PEM file of the CAs of the server; by default, the system's CAs.")
            .protecting(OF_ARCHIVE),
        Option.text(SSE, "Server-side encryption to request: AES256, aws:kms or aws:kms:dsse.")
            .protecting(OF_ARCHIVE),
        Option.text(KMS_KEY, "KMS key for server-side encryption.").protecting(OF_ARCHIVE));
  }

  @Override
  public void check(Settings settings) {
    if (!List.of("auto", "path", "virtual-host").contains(settings.text(ADDRESSING))) {
      throw new IllegalArgumentException("--" + ADDRESSING + " must be auto, path or virtual-host");
    }
    if (!settings.text(ENDPOINT).isEmpty()) {
      checkEndpoint(settings.text(ENDPOINT), "--" + ENDPOINT);
    }
    if (!settings.text(SSE).matches("(AES256|aws:kms|aws:kms:dsse)?")) {
      throw new IllegalArgumentException("--" + SSE + " must be AES256, aws:kms or aws:kms:dsse");
    }
    if (!settings.text(KMS_KEY).isEmpty() && !settings.text(SSE).startsWith("aws:kms")) {
      throw new IllegalArgumentException("--" + KMS_KEY + " needs --" + SSE + "=aws:kms");
    }
    if (!settings.text(CA_FILE).isEmpty() && settings.text(ENDPOINT).startsWith("http:")) {
      throw new IllegalArgumentException(
          "--"
              + CA_FILE
              + " has no effect, because --"
              + ENDPOINT
              + " does not begin with https://");
    }
  }

  static void checkEndpoint(String text, String source) {
    if (!text.matches("https?://[\\w.:\\[\\]-]+(/[\\w./-]*)?")) {
      throw new IllegalArgumentException(
          source + " must be a URL like https://host:port, without credentials");
    }
    try {
      if (new URI(text).parseServerAuthority().getPort() > 65_535) {
        throw new IllegalArgumentException(source + " has a port above 65535");
      }
    } catch (URISyntaxException _) {
      throw new IllegalArgumentException(
          source
              + " has an invalid host or port; if the host name has an underscore, use an alias"
              + " or the IP address");
    }
  }

  @Override
  public ObjectStore open(URI url, PluginContext context) {
    check(context.settings());
    String bucket = url.getAuthority();
    if (bucket == null || !bucket.matches("[\\w.-]+")) {
      throw new IllegalArgumentException(
          "--archive-url must name a bucket, as in s3://bucket/prefix; --"
              + ENDPOINT
              + " names the server");
    }
    if (bucket.endsWith("--x-s3")) {
      throw new IllegalArgumentException(
          "--archive-url names a directory bucket, which does not list objects in order; use a"
              + " general purpose bucket");
    }
    TlsProvider tls = context.find(TlsProvider.class).orElse(TlsProvider.NONE);
    return new S3Store(S3Clients.create(context.settings(), tls), bucket, url.getPath(), context);
  }
}
