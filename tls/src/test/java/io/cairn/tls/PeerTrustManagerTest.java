// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.certificates.CertificateNames;
import io.cairn.certificates.PemFile;
import io.cairn.conformancetests.tls.EnginePair;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.CertificateAuthority.Purpose;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.virtualtime.VirtualLog;
import java.io.OutputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PeerTrustManagerTest {
  private static final CertificateAuthority AUTHORITY = CertificateAuthority.create("ca", 10);

  /** A fake resolver, because tests must not use real DNS. */
  private static final AddressCheck.Resolver NAMES =
      new AddressCheck.Resolver() {
        private final Map<String, String> addresses =
            Map.of("a.example", "10.0.0.1", "b.second.example.", "10.0.0.2");

        @Override
        public List<String> allNamesOf(InetAddress address) {
          return List.of("b.unconfirmed.example.", "b.second.example.");
        }

        @Override
        public List<InetAddress> addressesOf(String host) {
          String address = addresses.get(host);
          return address == null ? List.of() : List.of(InetAddress.ofLiteral(address));
        }

        @Override
        public String nameOf(InetAddress address) {
          return address.getHostAddress().equals("10.0.0.2")
              ? "b.zone.example"
              : address.getHostAddress();
        }
      };

  @TempDir Path folder;

  private void connect(Checks checks) throws Exception {
    CertificateFolder files = new CertificateFolder(folder);
    PemTlsProvider provider =
        new PemTlsProvider(files.options(checks), new SteppedScheduler(), VirtualLog.SILENT);
    assertThat(
            new EnginePair(
                    provider.open(Role.PEER_CONNECTION).engine("localhost", 1),
                    provider.open(Role.PEER_LISTENER).engine("127.0.0.1", 1))
                .exchange("hello"))
        .isEqualTo("hello");
  }

  private static Checks allowing(List<String> commonNames, List<String> hostNames) {
    return new Checks(true, commonNames, hostNames, false, false);
  }

  @Test
  void onlyAllowedNamesAreAccepted() throws Exception {
    var _ = new CertificateFolder(folder).write(AUTHORITY, AUTHORITY);

    connect(allowing(List.of("x", CertificateFolder.COMMON_NAME), List.of()));
    connect(allowing(List.of(), List.of("localhost")));
    for (Checks wrong :
        List.of(allowing(List.of("x"), List.of()), allowing(List.of(), List.of("x.example")))) {
      assertThatThrownBy(() -> connect(wrong))
          .isInstanceOf(SSLException.class)
          .hasStackTraceContaining("client certificate authentication failed");
    }
  }

  @Test
  void emptyEntryAllowsNoCertificateWithoutACommonName() throws Exception {
    CertificateFolder files = new CertificateFolder(folder).write(AUTHORITY, AUTHORITY);
    AUTHORITY
        .issue("", CertificateFolder.HOSTS, Purpose.MEMBER, 1)
        .write(files.certificate(), files.key());

    assertThatThrownBy(() -> connect(allowing(List.of("x", ""), List.of())))
        .isInstanceOf(SSLException.class)
        .hasStackTraceContaining("client certificate authentication failed");
  }

  @Test
  void expiredCertificateIsRefused() throws Exception {
    CertificateFolder files = new CertificateFolder(folder).write(AUTHORITY, AUTHORITY);
    AUTHORITY
        .issue("late", CertificateFolder.HOSTS, Purpose.MEMBER, 0)
        .write(files.certificate(), files.key());

    assertThatThrownBy(() -> connect(CertificateFolder.IDENTIFYING))
        .hasStackTraceContaining("x509: certificate has expired or is not yet valid");
  }

  /** As in etcd, only the serial number counts. */
  @ParameterizedTest
  @ValueSource(strings = {"CN=ca", "CN=another CA"})
  void revokedCertificateIsRefused(String issuer) throws Exception {
    CertificateFolder files = new CertificateFolder(folder).write(AUTHORITY, AUTHORITY);
    X509Certificate revoked = PemFile.read(files.certificate()).certificates().getFirst();
    X509v2CRLBuilder list = new X509v2CRLBuilder(new X500Name(issuer), revoked.getNotBefore());
    list.addCRLEntry(revoked.getSerialNumber(), revoked.getNotBefore(), 0);
    try (OutputStream out = Files.newOutputStream(files.revoked())) {
      out.write(
          list.build(
                  new JcaContentSignerBuilder("SHA256withECDSA").build(AUTHORITY.material().key()))
              .getEncoded());
    }

    assertThatThrownBy(() -> connect(CertificateFolder.IDENTIFYING))
        .hasStackTraceContaining(
            "certificate serial " + revoked.getSerialNumber().toString(16) + " revoked");
  }

  /** Like etcd, Cairn checks the certificate against the peer's source address. */
  @Test
  void certificateMustBeForTheAddressThatItsOwnerConnectsFrom() throws Exception {
    accepted("10.0.0.9");
    accepted("10.0.0.1", "10.0.0.1");
    accepted("10.0.0.1", "a.example");
    accepted("10.0.0.2", "*.zone.example");
    accepted("10.0.0.2", "*.example");
    accepted("10.0.0.2", "B.zone.example");
    accepted("localhost");
    accepted("10.0.0.1", "10.0.0.9", "a.example");
    refused("tls: \"10.0.0.3\" does not match any of DNSNames [*.0.3]", "10.0.0.3", "*.0.3");
    refused("x509: certificate is valid for 10.0.0.1, not 10.0.0.2", "10.0.0.2", "10.0.0.1");
    refused(
        "tls: \"10.0.0.3\" does not match any of DNSNames [a.example]", "10.0.0.3", "a.example");
  }

  @Test
  void wildcardMatchesAnyReverseNameThatResolvesToTheAddress() throws Exception {
    accepted("10.0.0.2", "*.second.example");
    assertThatThrownBy(() -> accepted("10.0.0.2", "*.unconfirmed.example"))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> accepted("10.0.0.3", "*.second.example"))
        .isInstanceOf(CertificateException.class);
  }

  private static void accepted(String remote, String... hosts) throws Exception {
    new AddressCheck(NAMES).verify(names(hosts), remote);
  }

  private static void refused(String message, String remote, String... hosts) throws Exception {
    CertificateNames names = names(hosts);
    assertThatThrownBy(() -> new AddressCheck(NAMES).verify(names, remote))
        .isInstanceOf(CertificateException.class)
        .hasMessageStartingWith(message + "; add the address");
  }

  private static CertificateNames names(String... hosts) throws Exception {
    return CertificateNames.of(
        AUTHORITY.issue("m", List.of(hosts), Purpose.MEMBER, 1).certificate());
  }
}
