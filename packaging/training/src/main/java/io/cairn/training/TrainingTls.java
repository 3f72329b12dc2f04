// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLException;

/**
 * The TLS setup for the training run. All members and clients share one certificate, which is
 * stored in the working directory.
 */
final class TrainingTls {
  private static final Path CA = Path.of("ca.crt");
  private static final Path CERTIFICATE = Path.of("all.crt");
  private static final Path KEY = Path.of("all.key");

  private TrainingTls() {}

  static void write() throws IOException {
    CertificateAuthority ca = CertificateAuthority.create("training", 1);
    ca.material().write(CA, Path.of("ca.key"));
    ca.issue("training", List.of(Connections.HOST), Purpose.MEMBER, 1).write(CERTIFICATE, KEY);
  }

  /** Returns the options of a member that requires certificates from clients and peers. */
  static List<String> options() {
    List<String> options = new ArrayList<>();
    options.add("--listen-client-urls=https://" + Connections.HOST + ":0");
    options.add("--advertise-client-urls=https://" + Connections.HOST + ":0");
    for (String prefix : List.of("--", "--peer-")) {
      options.add(prefix + "cert-file=" + CERTIFICATE);
      options.add(prefix + "key-file=" + KEY);
      options.add(prefix + "trusted-ca-file=" + CA);
      options.add(prefix + "client-cert-auth");
    }
    return options;
  }

  static SslContext client() throws SSLException {
    return GrpcSslContexts.forClient()
        .trustManager(CA.toFile())
        .keyManager(CERTIFICATE.toFile(), KEY.toFile())
        .build();
  }
}
