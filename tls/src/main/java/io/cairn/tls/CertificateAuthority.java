// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.CertificateNames;
import io.cairn.certificates.KeyPairs;
import io.cairn.certificates.PemFile;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Object;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.CRLNumber;
import org.bouncycastle.asn1.x509.CRLReason;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectKeyIdentifier;
import org.bouncycastle.cert.X509v2CRLBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** Creates and signs certificates. Immutable. */
public final class CertificateAuthority {
  private static final String CURVE = "secp256r1";

  /** The curve of etcd's self-signed certificates. */
  private static final String SELF_SIGNED_CURVE = "secp521r1";

  private static final int SERIAL_BITS = 127;

  /** Certificates are backdated by this much, to allow for clock skew. */
  private static final Duration BACKDATING = Duration.ofMinutes(5);

  private final KeyMaterial material;

  private CertificateAuthority(KeyMaterial material) {
    this.material = material;
  }

  /** The purpose of a certificate. */
  public enum Purpose {
    /** A certificate for a member. It is valid for both server and client authentication. */
    MEMBER,
    /** A certificate for a client. */
    CLIENT;

    private ExtendedKeyUsage usage() {
      return switch (this) {
        case MEMBER ->
            new ExtendedKeyUsage(
                new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth});
        case CLIENT -> new ExtendedKeyUsage(KeyPurposeId.id_kp_clientAuth);
      };
    }
  }

  /** Creates a CA with a self-signed certificate. */
  public static CertificateAuthority create(String name, int days) {
    KeyPair keys = newKeys(CURVE);
    X500Name subject = nameOf(name);
    X509Certificate certificate =
        certificate(subject, keys.getPublic(), days)
            .ofCa(new BasicConstraints(true))
            .signedBy(subject, keys);
    return new CertificateAuthority(new KeyMaterial(keys.getPrivate(), List.of(certificate)));
  }

  /**
   * Whether {@link #createIntermediate} gives a valid chain. Only a root CA can tell, because a CA
   * above this one may limit the length of chains.
   */
  public boolean permitsIntermediates() {
    return isRoot() && material.certificate().getBasicConstraints() > 0;
  }

  /** Creates a CA that this one signs, and that can sign no further CA. */
  public CertificateAuthority createIntermediate(String name, int days) {
    KeyPair keys = newKeys(CURVE);
    return new CertificateAuthority(
        sign(
            certificate(nameOf(name), keys.getPublic(), days).ofCa(new BasicConstraints(0)), keys));
  }

  /**
   * Signs {@code intermediate} again with its name and key, so that what it has signed stays valid.
   */
  public CertificateAuthority renew(CertificateAuthority intermediate, int days) {
    X509Certificate former = intermediate.material.certificate();
    return new CertificateAuthority(
        sign(
            certificate(subjectOf(former), former.getPublicKey(), days)
                .ofCa(new BasicConstraints(0)),
            new KeyPair(former.getPublicKey(), intermediate.material.key())));
  }

  /**
   * Adds {@code serials} to the revocation list in {@code file}, which need not exist. The list is
   * written as DER, because etcd reads no other form.
   */
  public void revoke(Collection<BigInteger> serials, Path file) throws IOException {
    Set<BigInteger> all = new TreeSet<>(serials);
    if (Files.exists(file)) {
      all.addAll(PemFile.read(file).revokedSerials());
    }
    Instant time = Instant.now().minus(BACKDATING);
    Date now = Date.from(time);
    var list = new X509v2CRLBuilder(subjectOf(material.certificate()), now);
    list.setNextUpdate(material.certificate().getNotAfter());
    // RFC 5280 demands both extensions, and a number that grows with each list.
    list.addExtension(
        Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(keyIdentifier()));
    list.addExtension(
        Extension.cRLNumber, false, new CRLNumber(BigInteger.valueOf(time.toEpochMilli())));
    all.forEach(serial -> list.addCRLEntry(serial, now, CRLReason.unspecified));
    try {
      var signed =
          list.build(
              new JcaContentSignerBuilder(KeyPairs.signatureOf(material.key()))
                  .build(material.key()));
      KeyMaterial.replace(file, signed.getEncoded(), "rw-r--r--");
    } catch (OperatorCreationException e) {
      throw new IllegalStateException("cannot sign a revocation list: " + e.getMessage(), e);
    }
  }

  /**
   * Loads a CA from its certificate file and key file.
   *
   * @throws IOException naming the file that cannot be used
   */
  public static CertificateAuthority read(Path certificate, Path key) throws IOException {
    KeyMaterial material = KeyMaterial.of(PemFile.read(certificate), PemFile.read(key), null);
    if (material.certificate().getBasicConstraints() < 0) {
      throw new IOException("the certificate in '" + certificate + "' is not a CA certificate");
    }
    return new CertificateAuthority(material);
  }

  /** Reads the first certificate in a file. */
  public static X509Certificate readCertificate(Path file) throws IOException {
    return PemFile.read(file).certificates().getFirst();
  }

  /** Returns the addresses and host names for which {@code certificate} is valid. */
  public static List<String> hostsOf(X509Certificate certificate) throws IOException {
    try {
      CertificateNames names = CertificateNames.of(certificate);
      return Stream.concat(
              names.addresses().stream().map(InetAddress::getHostAddress), names.hosts().stream())
          .toList();
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot read the hosts of " + certificate.getSubjectX500Principal(), e);
    }
  }

  /** The certificate and key of the CA. */
  public KeyMaterial material() {
    return material;
  }

  /**
   * Returns whether a certificate is due for renewal. A certificate is due if it is missing,
   * damaged, issued by another CA or invalid for any of the {@code hosts}, or if it does not name
   * or include this CA as it is. It is also due if less than a third of its lifetime is left.
   */
  public boolean isDue(Path certificate, Path key, List<String> hosts) {
    try {
      KeyMaterial read = KeyMaterial.of(PemFile.read(certificate), PemFile.read(key), null);
      X509Certificate present = read.certificate();
      Instant end = present.getNotAfter().toInstant();
      Duration total = Duration.between(present.getNotBefore().toInstant(), end);
      return !hasSigned(present)
          || !Arrays.equals(keyIdentifier(), issuerKeyIdentifierOf(present))
          || (!isRoot() && !read.chain().containsAll(material.chain()))
          || !hosts.stream().allMatch(CertificateNames.of(present)::matches)
          || Duration.between(Instant.now(), end).compareTo(total.dividedBy(3)) < 0;
    } catch (IOException | GeneralSecurityException e) {
      return true;
    }
  }

  /** Whether {@code certificate} has this CA's signature. */
  public boolean hasSigned(X509Certificate certificate) {
    try {
      certificate.verify(material.certificate().getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  /** Issues a certificate with a new key. */
  public KeyMaterial issue(String commonName, List<String> hosts, Purpose purpose, int days) {
    KeyPair keys = newKeys(CURVE);
    return sign(
        certificate(nameOf(commonName), keys.getPublic(), days)
            .with(Extension.basicConstraints, true, new BasicConstraints(false))
            .usableFor(hosts, purpose),
        keys);
  }

  private KeyMaterial sign(Draft draft, KeyPair keys) {
    X509Certificate own = material.certificate();
    List<X509Certificate> chain = new ArrayList<>();
    chain.add(
        draft.signedBy(
            subjectOf(own), new KeyPair(own.getPublicKey(), material.key()), keyIdentifier()));
    if (!isRoot()) {
      // The other side may trust only the root.
      chain.addAll(material.chain());
    }
    return new KeyMaterial(keys.getPrivate(), chain);
  }

  /** OpenSSL finds an issuer by this value, which tools derive from the key in different ways. */
  private byte[] keyIdentifier() {
    X509Certificate own = material.certificate();
    byte[] extension = own.getExtensionValue(Extension.subjectKeyIdentifier.getId());
    return extension == null
        ? identifierOf(own.getPublicKey())
        : SubjectKeyIdentifier.getInstance(ASN1OctetString.getInstance(extension).getOctets())
            .getKeyIdentifier();
  }

  /** A certificate that names no key fits any issuer. */
  private byte[] issuerKeyIdentifierOf(X509Certificate certificate) {
    byte[] extension = certificate.getExtensionValue(Extension.authorityKeyIdentifier.getId());
    byte[] named =
        extension == null
            ? null
            : AuthorityKeyIdentifier.getInstance(ASN1OctetString.getInstance(extension).getOctets())
                .getKeyIdentifierOctets();
    return named == null ? keyIdentifier() : named;
  }

  private static byte[] identifierOf(PublicKey key) {
    try {
      return new JcaX509ExtensionUtils().createSubjectKeyIdentifier(key).getKeyIdentifier();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the Java runtime lacks SHA-1", e);
    }
  }

  private boolean isRoot() {
    return subjectOf(material.certificate()).equals(issuerOf(material.certificate()));
  }

  /** Creates a self-signed certificate, as etcd does for {@code --auto-tls}. */
  static KeyMaterial selfSigned(List<String> hosts, int days) {
    KeyPair keys = newKeys(SELF_SIGNED_CURVE);
    X500Name subject = new X500Name(new RDN[] {rdn(BCStyle.O, "etcd")});
    X509Certificate certificate =
        certificate(subject, keys.getPublic(), days)
            .with(Extension.basicConstraints, true, new BasicConstraints(true))
            .usableFor(hosts, Purpose.MEMBER)
            .signedBy(subject, keys);
    return new KeyMaterial(keys.getPrivate(), List.of(certificate));
  }

  private static X500Name nameOf(String commonName) {
    return new X500Name(new RDN[] {rdn(BCStyle.CN, commonName)});
  }

  private static RDN rdn(ASN1ObjectIdentifier kind, String value) {
    return new RDN(kind, new DERUTF8String(value));
  }

  private static X500Name subjectOf(X509Certificate certificate) {
    return X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
  }

  private static X500Name issuerOf(X509Certificate certificate) {
    return X500Name.getInstance(certificate.getIssuerX500Principal().getEncoded());
  }

  private static KeyPair newKeys(String curve) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec(curve));
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the Java runtime does not support the curve " + curve, e);
    }
  }

  private static Draft certificate(X500Name subject, PublicKey key, int days) {
    return new Draft(subject, key, days, new ArrayList<>());
  }

  /** A certificate without its signature. */
  private record Draft(X500Name subject, PublicKey key, int days, List<Extension> extensions) {
    Draft with(ASN1ObjectIdentifier kind, boolean isCritical, ASN1Object value) {
      try {
        extensions.add(new Extension(kind, isCritical, value.getEncoded()));
      } catch (IOException e) {
        throw new IllegalStateException("cannot encode an extension", e);
      }
      return this;
    }

    Draft ofCa(BasicConstraints constraints) {
      return with(Extension.basicConstraints, true, constraints)
          .with(
              Extension.keyUsage,
              true,
              new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign | KeyUsage.digitalSignature));
    }

    Draft usableFor(List<String> hosts, Purpose purpose) {
      if (!hosts.isEmpty()) {
        with(
            Extension.subjectAlternativeName,
            false,
            new GeneralNames(
                hosts.stream()
                    .map(host ->
                        new GeneralName(
                            CertificateNames.parseAddress(host) == null
                                ? GeneralName.dNSName
                                : GeneralName.iPAddress,
                            host))
                    .toArray(GeneralName[]::new)));
      }
      with(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature));
      return with(Extension.extendedKeyUsage, false, purpose.usage());
    }

    X509Certificate signedBy(X500Name issuer, KeyPair issuerKeys) {
      return signedBy(issuer, issuerKeys, identifierOf(issuerKeys.getPublic()));
    }

    X509Certificate signedBy(X500Name issuer, KeyPair issuerKeys, byte[] issuerKeyIdentifier) {
      Instant now = Instant.now();
      JcaX509v3CertificateBuilder certificate =
          new JcaX509v3CertificateBuilder(
              issuer,
              new BigInteger(SERIAL_BITS, new SecureRandom()).setBit(SERIAL_BITS - 1),
              Date.from(now.minus(BACKDATING)),
              Date.from(now.plus(Duration.ofDays(days))),
              subject,
              key);
      try {

        // Add the subject and authority key identifiers. Strict clients, such as Python's, require
        // both.
        certificate
            .addExtension(
                Extension.subjectKeyIdentifier, false, new SubjectKeyIdentifier(identifierOf(key)))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                new AuthorityKeyIdentifier(issuerKeyIdentifier));
        for (Extension each : extensions) {
          certificate.addExtension(each);
        }
        return new JcaX509CertificateConverter()
            .getCertificate(
                certificate.build(
                    new JcaContentSignerBuilder(KeyPairs.signatureOf(issuerKeys.getPrivate()))
                        .build(issuerKeys.getPrivate())));
      } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
        throw new IllegalStateException("cannot create a certificate: " + e.getMessage(), e);
      }
    }
  }
}
