// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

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
}
