// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A temporary self-signed certificate and its key, which servers and clients share. Creating it
 * needs {@code openssl}.
 */
record Identity(File certificate, File key) implements AutoCloseable {
  private static final String CREATE =
      "openssl req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=load"
          + " -addext subjectAltName=IP:127.0.0.1";

  static Identity create(Path parent) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory(parent, "comparison-tls-");
    File certificate = directory.resolve("load.crt").toFile();
    File key = directory.resolve("load.key").toFile();
    Stream<String> files = Stream.of("-keyout", key.toString(), "-out", certificate.toString());
    var _ =
        Subprocess.run(
            "", Stream.concat(Stream.of(CREATE.split(" ", -1)), files).toArray(String[]::new));
    return new Identity(certificate, key);
  }

  /**
   * Returns the server with mutual TLS for clients (prefix {@code --}) or peers ({@code --peer-}).
   */
  Contender secure(Contender contender, String prefix) {
    return contender
        .with(prefix + "cert-file", certificate.toString(), prefix + "key-file", key.toString())
        .with(prefix + "trusted-ca-file", certificate.toString(), prefix + "client-cert-auth");
  }

  @Override
  public void close() throws IOException {
    Files.delete(certificate.toPath());
    Files.delete(key.toPath());
    Files.delete(key.getParentFile().toPath());
  }
}
