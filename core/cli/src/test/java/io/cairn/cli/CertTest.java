// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.certificates.ChainVerifier;
import io.cairn.certificates.PemFile;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ToolException;
import io.cairn.tls.CertificateAuthority;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.KeyMaterial;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertTest {
  private static final String SERVER = "1.3.6.1.5.5.7.3.1";
  private static final String CLIENT = "1.3.6.1.5.5.7.3.2";

  @TempDir Path folder;

  private String cert(int exitCode, String... arguments) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(output, true, UTF_8);
    int ended =
        new Cairnutl(
                (name, plugins) -> {
                  throw new ToolException("no storage backend '" + name + "'");
                },
                new TestFounding(),
                new Terminal(both, both))
            .run(
                Stream.concat(Stream.of("cert", "--dir", folder.toString()), Stream.of(arguments))
                    .toList());
    assertThat(ended).as(() -> output.toString(UTF_8)).isEqualTo(exitCode);
    return output.toString(UTF_8);
  }

  private X509Certificate certificate(String name) throws Exception {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509")
            .generateCertificate(
                new ByteArrayInputStream(Files.readAllBytes(folder.resolve(name))));
  }

  /** Whether a listener that trusts the file {@code ca} accepts the file {@code name}. */
  private boolean passes(String name, String ca) throws IOException {
    try {
      var _ =
          ChainVerifier.verify(
              PemFile.read(folder.resolve(name)).certificates(),
              PemFile.read(folder.resolve(ca)).trustedCas(),
              ChainVerifier.Usage.CLIENT,
              Instant.now());
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  private void write(KeyMaterial material, String name) throws IOException {
    material.write(folder.resolve(name + ".crt"), folder.resolve(name + ".key"));
  }

  @Test
  void onlyMembersPassTheMembersCa() throws Exception {
    cert(0, "m1=10.0.0.1", "--client=root");
    X509Certificate membersCa = certificate("members-ca.crt");

    assertThat(cert(0, "m2=10.0.0.2", "--client=app")).doesNotContain("ca.crt");

    assertThat(certificate("members-ca.crt")).isEqualTo(membersCa);
    for (String name : List.of("m1.crt", "m2.crt", "root.crt", "app.crt")) {
      assertThat(passes(name, "members-ca.crt")).as(name).isEqualTo(name.startsWith("m"));
    }
  }

  @Test
  void directoryOfAnEarlierReleaseGetsAMembersCaWithItsNextMember() throws Exception {
    CertificateAuthority ca = CertificateAuthority.create("cairn-ca", 1000);
    write(ca.material(), "ca");
    write(ca.issue("m1", List.of("h"), Purpose.MEMBER, 10), "m1");
    assertThat(cert(0, "--due", "m1=h")).isEmpty();
    assertThat(cert(0, "--client=app")).doesNotContain("members-ca");

    cert(0, "--due", "m1=h", "m2=h");

    assertThat(certificate("ca.crt")).isEqualTo(ca.material().certificate());
    assertThat(passes("m1.crt", "ca.crt")).isTrue();
    assertThat(passes("m1.crt", "members-ca.crt")).isTrue();
  }

  @Test
  void intermediateCaSignsTheMembersItself() throws Exception {
    CertificateAuthority root = CertificateAuthority.create("company", 10);
    write(root.material(), "company");
    write(root.createIntermediate("team", 10).material(), "ca");

    assertThat(cert(0, "m1=h")).contains("--peer-cert-allowed-cn");

    assertThat(passes("m1.crt", "company.crt")).isTrue();
    assertThat(folder.resolve("members-ca.crt")).doesNotExist();
  }

  @Test
  void membersCaIsReplacedOnlyTogetherWithTheRoot() throws Exception {
    cert(0, "m1=h");
    write(CertificateAuthority.create("cairn-ca", 10).material(), "ca");
    assertThat(cert(1, "m1=h")).contains("members-ca.crt", "another CA");
    Files.delete(folder.resolve("members-ca.key"));
    assertThat(cert(1, "m1=h")).contains("members-ca.key");
    cert(0, "--client=app");

    Files.delete(folder.resolve("ca.crt"));
    Files.delete(folder.resolve("ca.key"));
    cert(0, "m1=h");

    assertThat(passes("m1.crt", "ca.crt")).isTrue();
    assertThat(passes("m1.crt", "members-ca.crt")).isTrue();
  }

  @Test
  void membersAndClientsGetCertificatesOfOneAuthority() throws Exception {
    cert(0, "m1=10.0.0.1,m1.example.com", "m2=10.0.0.2", "--client", "root", "--client=app");

    for (String name : List.of("m1", "m2", "root", "app")) {
      X509Certificate certificate = certificate(name + ".crt");
      assertThat(passes(name + ".crt", "ca.crt")).isTrue();
      assertThat(certificate.getSubjectX500Principal().getName()).isEqualTo("CN=" + name);
      assertThat(
              PosixFilePermissions.toString(
                  Files.getPosixFilePermissions(folder.resolve(name + ".key"))))
          .isEqualTo("rw-------");
    }
    assertThat(certificate("m1.crt").getExtendedKeyUsage()).containsExactly(SERVER, CLIENT);
    assertThat(certificate("m1.crt").getSubjectAlternativeNames())
        .containsExactly(List.of(7, "10.0.0.1"), List.of(2, "m1.example.com"));
    assertThat(certificate("root.crt").getExtendedKeyUsage()).containsExactly(CLIENT);
  }

  @Test
  void hostsOfAMemberMayBeGivenOneByOne() throws Exception {
    cert(0, "m1=::1", "m1=*.m1.svc");

    assertThat(certificate("m1.crt").getSubjectAlternativeNames())
        .containsExactly(List.of(7, "0:0:0:0:0:0:0:1"), List.of(2, "*.m1.svc"));
  }

  @Test
  void folderThatCannotBeMadeIsReported() throws IOException {
    Files.writeString(folder.resolve("certs"), "a file");

    assertThat(cert(1, "m1=h", "--dir=" + folder.resolve("certs")))
        .contains("certs' exists and is not a directory");
  }

  @Test
  void secondRunRenewsCertificatesAndKeepsTheAuthority() throws Exception {
    cert(0, "m1=10.0.0.1");
    X509Certificate authority = certificate("ca.crt");
    X509Certificate former = certificate("m1.crt");

    cert(0, "m1=10.0.0.1", "--days=30");

    assertThat(certificate("ca.crt")).isEqualTo(authority);
    assertThat(certificate("m1.crt")).isNotEqualTo(former);
    assertThat(certificate("m1.crt").getNotAfter()).isBefore(former.getNotAfter());
  }

  @Test
  void dueCertificatesAreRenewedAlone() throws Exception {
    cert(0, "m1=10.0.0.1", "--client=app");
    X509Certificate fresh = certificate("m1.crt");

    assertThat(cert(0, "--due", "m1=10.0.0.1", "--client=app")).isEmpty();
    assertThat(certificate("m1.crt")).isEqualTo(fresh);

    // A certificate is due if its host has changed, its key is missing, or it expires soon.
    assertThat(cert(0, "--due", "m1=10.0.0.2", "--client=app")).contains("m1.crt");
    Files.delete(folder.resolve("m1.key"));
    assertThat(cert(0, "--due", "m1=10.0.0.2", "--client=app")).contains("m1.crt");
    CertificateAuthority.read(folder.resolve("ca.crt"), folder.resolve("ca.key"))
        .issue("app", List.of(), Purpose.CLIENT, 0)
        .write(folder.resolve("app.crt"), folder.resolve("app.key"));
    assertThat(cert(0, "--due", "m1=10.0.0.2", "--client=app"))
        .contains("app.crt")
        .doesNotContain("m1.crt");
    assertThat(cert(0, "--due", "m1=10.0.0.2", "--client=app")).isEmpty();
  }

  @Test
  void withoutNamesTheDirectoryIsRenewedAndFilesKeepTheirMode() throws Exception {
    cert(0, "m1=10.0.0.1,m1.example.com", "--client=app");
    X509Certificate former = certificate("m1.crt");
    Files.setPosixFilePermissions(
        folder.resolve("m1.key"), PosixFilePermissions.fromString("rw-r-----"));
    write(
        CertificateAuthority.create("other", 1).issue("foreign", List.of(), Purpose.CLIENT, 1),
        "foreign");

    assertThat(cert(0, "--due")).doesNotContain("wrote").contains("foreign.crt' is not renewed");
    assertThat(cert(0)).contains("app.crt and its key");

    assertThat(certificate("m1.crt")).isNotEqualTo(former);
    assertThat(certificate("m1.crt").getSubjectAlternativeNames())
        .containsExactlyElementsOf(former.getSubjectAlternativeNames());
    assertThat(Files.getPosixFilePermissions(folder.resolve("m1.key")))
        .isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
  }

  @Test
  void anotherIdentityIsNotOverwritten() throws Exception {
    cert(0, "m1=h", "--client=app");
    Files.copy(folder.resolve("app.crt"), folder.resolve("copy.crt"));

    assertThat(cert(1, "--client=m1")).contains("the member 'CN=m1'");
    assertThat(cert(1, "app=h")).contains("the client 'CN=app'");
    assertThat(cert(1, "--client=copy")).contains("the client 'CN=app'");
  }

  @Test
  void revocationCoversFormerCertificatesAndKeepsEarlierEntries() throws Exception {
    cert(0, "m1=h", "--client=app", "--client=kept");
    X509Certificate former = certificate("app.crt");
    cert(0, "--client=app");
    List<X509Certificate> revoked = List.of(former, certificate("app.crt"), certificate("m1.crt"));

    cert(0, "--revoke=app");
    cert(0, "--revoke=m1");

    assertThat(PemFile.read(folder.resolve("revoked.crl")).revokedSerials())
        .containsExactlyInAnyOrderElementsOf(
            revoked.stream().map(X509Certificate::getSerialNumber).toList());
    assertThat(cert(0)).contains("kept.crt").doesNotContain("app.crt", "m1.crt");
    assertThat(cert(1, "--revoke=absent")).contains("absent.crt");
  }

  @Test
  void caThatEndsBeforeNewCertificatesIsReportedEvenIfNoneIsDue() throws Exception {
    write(CertificateAuthority.create("short", 5).material(), "ca");

    assertThat(cert(0, "m1=h")).contains("ca.crt expires at");
    assertThat(cert(0, "--due")).contains("ca.crt expires at").doesNotContain("wrote");
  }

  @Test
  void mistakesAreRefusedBeforeAnythingIsWritten() throws Exception {
    assertThat(cert(128)).contains("cert requires a member");
    assertThat(cert(128, "m1")).contains("NAME=HOST", "\"m1\"");
    assertThat(cert(128, "../m1=h")).contains("\"../m1\" cannot be the name of a certificate");
    assertThat(cert(128, "--client=ca")).contains("\"ca\" cannot be");
    assertThat(cert(128, "members-ca=h")).contains("\"members-ca\" cannot be");
    assertThat(cert(128, "m1=h", "--dir=\uFFFD")).contains("argument 5", "UTF-8");
    for (String host :
        List.of("https://10.0.0.1", "10.0.0.1:2380", "10.0.0", "h,", "[::1]", " h")) {
      assertThat(cert(128, "m1=" + host)).contains("\" is not a host: ");
    }
    assertThat(cert(128, "m1=h", "--client=m1")).contains("\"m1\" is already the name of a member");
    assertThat(cert(128, "m1=h", "--days=0")).contains("--days", "36500");

    try (Stream<Path> files = Files.list(folder)) {
      assertThat(files).isEmpty();
    }
  }
}
