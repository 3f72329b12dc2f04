// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.DERBitString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x509.Time;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * A certificate that a test can modify before signing. It is encoded field by field, because
 * builders refuse to create invalid certificates.
 */
final class Draft {
  private static final AtomicLong SERIALS = new AtomicLong();

  X500Name subject;
  TestKey key;
  Draft issuer = this;
  int version = 3;
  BigInteger serial = BigInteger.valueOf(SERIALS.incrementAndGet());
  Instant notBefore = Instant.now().minus(Duration.ofDays(1));
  Instant notAfter = Instant.now().plus(Duration.ofDays(1));

  // If set, these fields override the values derived from the key or the issuer.
  @Nullable SubjectPublicKeyInfo publicKey;
  @Nullable X500Name issuerName;
  @Nullable TestKey signingKey;
  @Nullable JcaContentSignerBuilder algorithm;

  private final Map<ASN1ObjectIdentifier, Extension> extensions = new LinkedHashMap<>();
  private @Nullable X509Certificate signed;

  private Draft(String name, TestKey key) {
    this.subject = new X500Name("CN=" + name + " " + serial);
    this.key = key;
  }

  /** A self-signed CA with a unique name. */
  static Draft ca(String name, TestKey key) {
    return new Draft(name, key)
        .with(Extension.basicConstraints, true, new BasicConstraints(true))
        .keyUsage(KeyUsage.keyCertSign);
  }

  /** A self-signed certificate for clients and servers on localhost. */
  static Draft leaf() {
    return new Draft("leaf", TestKey.LEAF)
        .keyUsage(KeyUsage.digitalSignature)
        .purposes(KeyPurposeId.id_kp_clientAuth, KeyPurposeId.id_kp_serverAuth)
        .names("DNS:localhost");
  }

  Draft issuedBy(Draft ca) {
    issuer = ca;
    return this;
  }

  /** Another certificate for the name and key of this CA. */
  Draft twin(Draft ca) {
    Draft twin = ca("twin", key).issuedBy(ca);
    twin.subject = subject;
    return twin;
  }

  Draft validDays(int from, int to) {
    notBefore = Instant.now().plus(Duration.ofDays(from));
    notAfter = Instant.now().plus(Duration.ofDays(to));
    return this;
  }

  Draft with(ASN1ObjectIdentifier id, boolean isCritical, ASN1Encodable value) {
    try {
      return withEncoded(id, isCritical, value.toASN1Primitive().getEncoded());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Draft withEncoded(ASN1ObjectIdentifier id, boolean isCritical, byte[] value) {
    extensions.put(id, new Extension(id, isCritical, value));
    return this;
  }

  Draft without(ASN1ObjectIdentifier id) {
    extensions.remove(id);
    return this;
  }

  Draft keyUsage(int bits) {
    return with(Extension.keyUsage, true, new KeyUsage(bits));
  }

  Draft purposes(KeyPurposeId... purposes) {
    return with(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
  }

  Draft pathLength(int length) {
    return with(Extension.basicConstraints, true, new BasicConstraints(length));
  }

  /** Sets the subject alternative names, in the notation of openssl. */
  Draft names(String... names) {
    return with(
        Extension.subjectAlternativeName, false, sequence(Stream.of(names).map(Draft::name)));
  }

  /** Sets name constraints. The prefix {@code +} permits a name, and {@code -} excludes it. */
  Draft constraints(boolean isCritical, String... constraints) {
    List<ASN1Encodable> fields = new ArrayList<>();
    for (String sign : List.of("+", "-")) {
      DERSequence subtrees =
          sequence(
              Stream.of(constraints)
                  .filter(each -> each.startsWith(sign))
                  .map(each -> new DERSequence(name(each.substring(1)))));
      if (subtrees.size() > 0) {
        fields.add(new DERTaggedObject(false, sign.equals("+") ? 0 : 1, subtrees));
      }
    }
    return with(Extension.nameConstraints, isCritical, sequence(fields.stream()));
  }

  static ASN1Encodable name(String notation) {
    String value = notation.substring(notation.indexOf(':') + 1);
    DEROctetString raw = new DEROctetString(value.getBytes(ISO_8859_1));
    return switch (notation.substring(0, notation.indexOf(':'))) {
      case "email" -> new DERTaggedObject(false, GeneralName.rfc822Name, raw);
      case "DNS" -> new DERTaggedObject(false, GeneralName.dNSName, raw);
      case "URI" -> new DERTaggedObject(false, GeneralName.uniformResourceIdentifier, raw);
      case "rawIP" -> new DERTaggedObject(false, GeneralName.iPAddress, raw);
      case "IP" -> new GeneralName(GeneralName.iPAddress, value);
      case "dirName" -> new GeneralName(new X500Name(value));
      default -> throw new IllegalArgumentException(notation);
    };
  }

  static DERSequence sequence(Stream<? extends ASN1Encodable> elements) {
    return new DERSequence(elements.toArray(ASN1Encodable[]::new));
  }

  /** Signs the certificate at the first call. */
  X509Certificate certificate() {
    X509Certificate known = signed;
    if (known == null) {
      try {
        known = decode(sign());
      } catch (IOException | GeneralSecurityException | OperatorCreationException e) {
        throw new IllegalStateException("cannot create " + subject, e);
      }
      signed = known;
    }
    return known;
  }

  private byte[] sign() throws IOException, OperatorCreationException {
    TestKey signing = signingKey == null ? issuer.key : signingKey;
    JcaContentSignerBuilder builder =
        algorithm == null ? new JcaContentSignerBuilder(signing.signature()) : algorithm;
    if (signing.provider() != null) {
      builder.setProvider(signing.provider());
    }
    ContentSigner signer = builder.build(signing.pair().getPrivate());
    List<ASN1Encodable> fields = new ArrayList<>();
    if (version > 1) {
      fields.add(new DERTaggedObject(0, new ASN1Integer(version - 1L)));
    }
    fields.add(new ASN1Integer(serial));
    fields.add(signer.getAlgorithmIdentifier());
    fields.add(issuerName == null ? issuer.subject : issuerName);
    fields.add(sequence(Stream.of(notBefore, notAfter).map(Date::from).map(Time::new)));
    fields.add(subject);
    fields.add(
        publicKey == null
            ? SubjectPublicKeyInfo.getInstance(key.pair().getPublic().getEncoded())
            : publicKey);
    if (version == 3 && !extensions.isEmpty()) {
      fields.add(new DERTaggedObject(3, sequence(extensions.values().stream())));
    }
    DERSequence body = sequence(fields.stream());
    signer.getOutputStream().write(body.getEncoded());
    return sequence(
            Stream.of(
                body, signer.getAlgorithmIdentifier(), new DERBitString(signer.getSignature())))
        .getEncoded();
  }

  private static X509Certificate decode(byte[] encoded) throws CertificateException {
    try {
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(encoded));
    } catch (CertificateException tooStrict) {
      // The test must be able to present certificates that the JDK cannot parse.
      return (X509Certificate)
          CertificateFactory.getInstance("X.509", TestKey.BOUNCY_CASTLE)
              .generateCertificate(new ByteArrayInputStream(encoded));
    }
  }
}
