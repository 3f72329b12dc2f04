// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.tls.CertificateAuthority.Purpose;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CertificateList;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CertificateAuthorityTest {
  private static final byte[] IDENTIFIER = {1, 2, 3};

  @TempDir Path directory;

  /** Go derives the identifier from SHA-256, and other tools from SHA-1. */
  @Test
  void certificateNamesItsCaByThatCasOwnKeyIdentifierOrIsDue() throws Exception {
    Path certificate = directory.resolve("certificate");
    Path key = directory.resolve("key");
    CertificateAuthority withSha1 = CertificateAuthority.create("ca", 10);
    X509Certificate own = withSha1.material().certificate();
    var signed =
        new JcaX509v3CertificateBuilder(
                own,
                BigInteger.ONE,
                own.getNotBefore(),
                own.getNotAfter(),
                own.getSubjectX500Principal(),
                own.getPublicKey())
            .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
            .addExtension(
                Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(IDENTIFIER))
            .build(new JcaContentSignerBuilder("SHA256withECDSA").build(withSha1.material().key()));
    new KeyMaterial(
            withSha1.material().key(),
            List.of(new JcaX509CertificateConverter().getCertificate(signed)))
        .write(certificate, key);
    CertificateAuthority ca = CertificateAuthority.read(certificate, key);

    KeyMaterial issued = ca.issue("app", List.of(), Purpose.CLIENT, 1);

    var extensions = new JcaX509CertificateHolder(issued.certificate()).getExtensions();
    assertThat(AuthorityKeyIdentifier.fromExtensions(extensions).getKeyIdentifierOctets())
        .isEqualTo(IDENTIFIER);
    issued.write(certificate, key);
    assertThat(ca.isDue(certificate, key, List.of())).isFalse();
    assertThat(withSha1.isDue(certificate, key, List.of())).isTrue();
  }

  @Test
  void revocationListIsDerWithTheExtensionsOfRfc5280() throws Exception {
    Path file = directory.resolve("list");

    CertificateAuthority.create("ca", 10).revoke(List.of(BigInteger.TEN), file);

    var list = CertificateList.getInstance(Files.readAllBytes(file));
    assertThat(list.getTBSCertList().getExtensions().getNonCriticalExtensionOIDs())
        .containsExactly(Extension.authorityKeyIdentifier, Extension.cRLNumber);
  }
}
