// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.certificates.CertificateNames;
import io.cairn.tls.CertificateAuthority.Purpose;
import java.math.BigInteger;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;

/** Tests the names in a certificate. The common name may identify a user. */
final class CertificateNamesTest {
  private static final CertificateAuthority AUTHORITY = CertificateAuthority.create("ca", 10);

  private static String commonName(X500Name subject) throws Exception {
    X509Certificate authority = AUTHORITY.material().certificate();
    return CertificateNames.of(
            new JcaX509CertificateConverter()
                .getCertificate(
                    new JcaX509v3CertificateBuilder(
                            subject,
                            BigInteger.ONE,
                            authority.getNotBefore(),
                            authority.getNotAfter(),
                            subject,
                            authority.getPublicKey())
                        .build(
                            new JcaContentSignerBuilder("SHA256withECDSA")
                                .build(AUTHORITY.material().key()))))
        .commonName();
  }

  @Test
  void commonNameIsReadAsItWasWritten() throws Exception {
    for (String name : List.of("Doe, Ann", "shop+orders", "a=b", "#1", " x ", "Zoë")) {
      X500NameBuilder subject = new X500NameBuilder();
      assertThat(commonName(subject.addRDN(BCStyle.CN, new DERUTF8String(name)).build()))
          .isEqualTo(name);
    }
  }

  /** Otherwise the owner of such a certificate would be authenticated as a different user. */
  @Test
  void attributesBesideTheCommonNameAreNotTakenForIt() throws Exception {
    assertThat(commonName(new X500Name("serialNumber=1+CN=ann"))).isEqualTo("ann");
    assertThat(commonName(new X500Name("O=root"))).isEmpty();
  }

  /**
   * Directory services list common names from the root down to the user. Go also uses the last one.
   */
  @Test
  void ofSeveralCommonNamesTheLastCounts() throws Exception {
    assertThat(commonName(new X500Name("DC=example,CN=Users,CN=ann"))).isEqualTo("ann");
  }

  @Test
  void hostMayEndInADot() throws Exception {
    CertificateNames names =
        CertificateNames.of(
            AUTHORITY
                .issue("m", List.of("m1.example.com", "*.zone.example"), Purpose.MEMBER, 1)
                .certificate());

    assertThat(names.matches("m1.example.com.")).isTrue();
    assertThat(names.matches("a.zone.example.")).isTrue();
    assertThat(names.matches("m2.example.com.")).isFalse();
  }
}
