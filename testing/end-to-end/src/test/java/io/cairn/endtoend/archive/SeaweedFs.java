// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.archive;

import io.cairn.archives3.S3ArchivePlugin;
import io.cairn.environment.FreePorts;
import io.cairn.environment.JsonEventLog;
import io.cairn.environment.ThreadLanes;
import io.cairn.server.config.Configuration;
import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.PemTlsPlugin;
import io.cairn.tls.PemTlsProvider;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A SeaweedFS process with an S3 gateway on free ports of the loopback address, without telemetry.
 * The gateway also serves HTTPS, with a certificate of a private CA.
 */
public final class SeaweedFs implements AutoCloseable {
  /** The URL of the bucket. */
  public static final String BUCKET = "s3://backups/";

  private static final String IDENTITIES =
      """
      {"identities": [
        {"name": "writer", "credentials": [{"accessKey": "writer", "secretKey": "secret"}],
         "actions": ["Admin", "Read", "Write", "List"]},
        {"name": "reader", "credentials": [{"accessKey": "reader", "secretKey": "secret"}],
         "actions": ["Read", "List"]}]}
      """;

  private final Path directory;
  private final Process process;
  private final int port;
  private final int tlsPort;

  /** Starts the program {@code weed}, or the one that the property {@code cairn.weed} names. */
  public SeaweedFs(Path directory) throws IOException {
    this.directory = directory;
    CertificateAuthority ca = CertificateAuthority.create("test CA", 2);
    ca.material().write(caFile(), directory.resolve("ca-key.pem"));
    ca.issue("s3", List.of("127.0.0.1"), CertificateAuthority.Purpose.MEMBER, 2)
        .write(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    List<String> command =
        new ArrayList<>(
            List.of(
                System.getProperty("cairn.weed", "weed"),
                "server",
                "-dir=" + Files.createDirectory(directory.resolve("data")),
                "-ip=127.0.0.1",
                "-ip.bind=127.0.0.1",
                "-master.telemetry=false",
                "-master.peers=none",
                "-master.volumeSizeLimitMB=128",
                "-volume.max=32",
                "-volume.minFreeSpace=0",
                "-filer.localSocket=filer.sock",
                "-s3",
                "-s3.cert.file=cert.pem",
                "-s3.key.file=key.pem",
                "-s3.port.iceberg=0",
                "-s3.localSocket=s3.sock",
                "-s3.config=" + Files.writeString(directory.resolve("s3.json"), IDENTITIES)));

    for (String service : List.of("master", "volume", "filer")) {
      for (String option : List.of(".port.grpc=", ".port=")) {
        command.add("-" + service + option + FreePorts.next());
      }
    }
    this.port = FreePorts.next();
    this.tlsPort = FreePorts.next();
    command.add("-s3.port=" + port);
    command.add("-s3.port.https=" + tlsPort);
    command.add("-s3.port.grpc=" + FreePorts.next());
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    this.process =
        builder.redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile()).start();
  }

  /** Waits until the server stores objects. The first object creates the bucket. */
  public void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    try (ObjectStore store = open(BUCKET, tlsFlags())) {
      while (true) {
        try {
          store.put("ready", Bytes.utf8("yes"));
          return;
        } catch (IOException e) {
          if (process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
            throw new IOException(
                "SeaweedFS has not started:\n" + Files.readString(directory.resolve("log")), e);
          }
        }
      }
    }
  }

  /** The flags for a user who may write, over HTTPS. */
  public List<String> tlsFlags() throws IOException {
    return List.of(
        "--archive-s3-endpoint=https://127.0.0.1:" + tlsPort,
        "--archive-s3-ca-file=" + caFile(),
        "--archive-s3-credentials-file=" + credentials("writer", "secret"));
  }

  /** The certificate of the CA that signed the server's certificate. */
  Path caFile() {
    return directory.resolve("ca.pem");
  }

  /** Opens a store over HTTP. */
  ObjectStore open(String url, Path credentials) {
    return open(
        url,
        List.of(
            "--archive-s3-endpoint=http://127.0.0.1:" + port,
            "--archive-s3-credentials-file=" + credentials));
  }

  /** Opens a store. Tests never let the SDK look for an instance metadata service. */
  public static ObjectStore open(String url, List<String> flags) {
    System.setProperty("aws.disableEc2Metadata", "true");
    Configuration settings = Configuration.read(flags, Map.of());
    TlsProvider tls =
        new PemTlsProvider(
            PemTlsPlugin.resolve(settings),
            new ThreadLanes(AssertionError::new),
            new JsonEventLog(List.of(), EventLog.Level.WARN, JsonEventLog.Form.JSON));
    return new S3ArchivePlugin().open(URI.create(url), PluginContext.of(settings, tls));
  }

  /** Writes a credentials file in the format of a Windows editor. */
  Path credentials(String user, String secret) throws IOException {
    return Files.writeString(
        Files.createTempFile(directory, "credentials", ""),
        "\ufeff[default]\r\naws_access_key_id = %s\r\naws_secret_access_key = %s\r\n"
            .formatted(user, secret));
  }

  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }
}
