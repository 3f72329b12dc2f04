// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.archive.ObjectStore;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * A SeaweedFS process with an S3 gateway on free ports of the loopback address, without telemetry.
 */
final class SeaweedFs implements AutoCloseable {
  static final String BUCKET = "backups";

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

  /** Starts the program {@code weed}, or the one that the property {@code cairn.weed} names. */
  SeaweedFs(Path directory) throws IOException {
    this.directory = directory;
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
                "-s3.port.iceberg=0",
                "-s3.localSocket=s3.sock",
                "-s3.config=" + Files.writeString(directory.resolve("s3.json"), IDENTITIES)));
    List<ServerSocket> reserved = new ArrayList<>();
    for (String service : List.of("master", "volume", "filer", "s3")) {
      for (String option : List.of(".port.grpc=", ".port=")) {
        reserved.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));
        command.add("-" + service + option + reserved.getLast().getLocalPort());
      }
    }
    this.port = reserved.getLast().getLocalPort();
    for (ServerSocket socket : reserved) {
      socket.close();
    }
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
    this.process =
        builder.redirectErrorStream(true).redirectOutput(directory.resolve("log").toFile()).start();
  }

  /** Waits until the server stores objects, and creates the bucket. */
  void awaitReady() throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    GivenSettings settings = settings("writer", "secret");
    try (ObjectStore store = settings.open("s3://" + BUCKET);
        S3Client client = S3Clients.create(settings)) {
      while (true) {
        try {
          if (client.listBuckets().buckets().isEmpty()) {
            var _ = client.createBucket(request -> request.bucket(BUCKET));
          }
          store.put("ready", Bytes.utf8("yes"));
          return;
        } catch (IOException | SdkException e) {
          if (process.waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() - deadline > 0) {
            throw new IOException(
                "SeaweedFS has not started:\n" + Files.readString(directory.resolve("log")), e);
          }
        }
      }
    }
  }

  /** The options for this server. The credentials are saved as an editor on Windows saves them. */
  GivenSettings settings(String user, String secret) throws IOException {
    Path file =
        Files.writeString(
            Files.createTempFile(directory, "credentials", ""),
            "\ufeff[default]\r\naws_access_key_id = "
                + user
                + "\r\naws_secret_access_key = "
                + secret
                + "\r\n");
    return new GivenSettings(
        Map.of(
            S3ArchivePlugin.ENDPOINT,
            "http://127.0.0.1:" + port,
            S3ArchivePlugin.REGION,
            "us-east-1",
            S3ArchivePlugin.CREDENTIALS_FILE,
            file.toString()));
  }

  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }
}
