// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.certificates.PemFile;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the files of {@code --auto-tls} are reused or replaced across restarts. */
final class GeneratedCertificateTest {
  @TempDir Path folder;
  private Credentials.Generated files = new Credentials.Generated(Path.of(""), List.of(), 0);

  @BeforeEach
  void nameFiles() {
    files =
        new Credentials.Generated(
            folder.resolve("data/fixtures/client"), List.of("localhost"), 365);
  }

  /** Opens the files as the server does at startup, and returns the certificate. */
  private String start() throws IOException {
    TlsOptions.Port port =
        new TlsOptions.Port(
            Optional.of(files), Optional.empty(), Optional.empty(), Optional.empty(), Checks.NONE);
    var _ =
        new PemTlsProvider(
                new TlsOptions(port, port, Protocols.DEFAULT),
                new SteppedScheduler(),
                VirtualLog.SILENT)
            .open(Role.CLIENT_LISTENER);
    return Files.readString(files.certificate());
  }

  @Test
  void filesAreKeptAndTheirFoldersAreForTheOwnerOnly() throws Exception {
    String first = start();

    assertThat(start()).isEqualTo(first);
    assertThat(Files.getPosixFilePermissions(folder.resolve("data")))
        .isEqualTo(PosixFilePermissions.fromString("rwx------"));
  }

  /** The server may have crashed after writing only one of the two files. */
  @Test
  void keyOfAnotherCertificateIsReplacedWithBoth() throws Exception {
    String first = start();
    CertificateAuthority.selfSigned(List.of("localhost"), 1)
        .write(folder.resolve("other.pem"), files.key());

    assertThat(start()).isNotEqualTo(first);
  }

  @Test
  void expiredCertificateIsReplaced() throws Exception {
    String first = start();
    CertificateAuthority.selfSigned(List.of("localhost"), 0)
        .write(files.certificate(), files.key());

    assertThat(start()).isNotEqualTo(first);
    assertThat(PemFile.read(files.certificate()).certificates().getFirst().getNotAfter())
        .isInTheFuture();
  }
}
