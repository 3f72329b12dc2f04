// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import io.cairn.tls.TlsOptions.Port;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** A directory with one member's certificate, key and trusted CAs. */
record CertificateFolder(Path folder) {
  static final String COMMON_NAME = "member-1";
  static final List<String> HOSTS = List.of("localhost", "127.0.0.1");
  static final Checks IDENTIFYING = new Checks(true, List.of(), List.of(), false, false);

  Path certificate() {
    return folder.resolve("member.crt");
  }

  Path key() {
    return folder.resolve("member.key");
  }

  Path authorities() {
    return folder.resolve("ca.crt");
  }

  Path revoked() {
    return folder.resolve("revoked.crl");
  }

  /**
   * Replaces all files. {@code issuer} signs the new certificate, and the CA file lists {@code
   * trusted}.
   */
  CertificateFolder write(CertificateAuthority issuer, CertificateAuthority... trusted) {
    return write(COMMON_NAME, issuer, trusted);
  }

  CertificateFolder write(
      String name, CertificateAuthority issuer, CertificateAuthority... trusted) {
    try {
      Files.createDirectories(folder);
      issuer.issue(name, HOSTS, Purpose.MEMBER, 10).write(certificate(), key());
      trust(trusted);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void trust(CertificateAuthority... trusted) throws IOException {
    StringBuilder bundle = new StringBuilder();
    for (CertificateAuthority each : trusted) {
      each.material().write(folder.resolve("one.crt"), folder.resolve("one.key"));
      bundle.append(Files.readString(folder.resolve("one.crt")));
    }
    Files.writeString(authorities(), bundle);
  }

  Port port(Checks checks) {
    Optional<Credentials> own = Optional.of(new Credentials.Files(certificate(), key()));
    return new Port(
        own,
        own,
        Optional.of(authorities()),
        Files.exists(revoked()) ? Optional.of(revoked()) : Optional.empty(),
        checks);
  }

  TlsOptions options(Checks checks) {
    return new TlsOptions(port(checks), port(checks), Protocols.DEFAULT);
  }
}
