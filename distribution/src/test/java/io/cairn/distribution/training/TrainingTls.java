// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.Protocols;
import io.cairn.tls.TlsOptions;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import io.cairn.tls.TlsOptions.Port;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A certificate for the members and clients of a {@link ClusterTrainingRun}, whose connections are
 * mutually authenticated: most clusters run so, and the first handshakes of a server are slow
 * without it.
 */
record TrainingTls(Path folder) {
  static final String HOST = "127.0.0.1";

  Path authority() {
    return folder.resolve("ca.crt");
  }

  Path certificate() {
    return folder.resolve("all.crt");
  }

  Path key() {
    return folder.resolve("all.key");
  }

  /** Makes the files. */
  void write() throws IOException {
    Files.createDirectories(folder);
    CertificateAuthority authority = CertificateAuthority.create("training", 1);
    authority.material().write(authority(), folder.resolve("ca.key"));
    authority.issue("training", List.of(HOST), Purpose.MEMBER, 1).write(certificate(), key());
  }

  /** For the members. */
  TlsOptions options() {
    Optional<Credentials> own = Optional.of(new Credentials.Files(certificate(), key()));
    Port port =
        new Port(
            own,
            own,
            Optional.of(authority()),
            Optional.empty(),
            new Checks(true, List.of(), List.of(), true, false));
    return new TlsOptions(port, port, Protocols.DEFAULT);
  }
}
