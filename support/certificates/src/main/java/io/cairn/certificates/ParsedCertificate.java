// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.jspecify.annotations.Nullable;

/**
 * A certificate, parsed into the fields that verification needs. This class rejects the same
 * certificates as Go's parser. The JDK is more lenient: it accepts a malformed extension that is
 * not marked critical. Immutable.
 */
public final class ParsedCertificate {
  /**
   * The extensions that verification understands. A certificate may mark any of them as critical,
   * regardless of the extension's value.
   */
  private static final List<ASN1ObjectIdentifier> UNDERSTOOD =
      List.of(
          Extension.basicConstraints,
          Extension.cRLDistributionPoints,
          Extension.certificatePolicies,
          Extension.extendedKeyUsage,
          Extension.inhibitAnyPolicy,
          Extension.keyUsage,
          Extension.policyConstraints,
          Extension.policyMappings);

  /** The extensions that must not be marked critical, according to RFC 5280. */
  private static final List<ASN1ObjectIdentifier> NEVER_CRITICAL =
      List.of(
          Extension.authorityInfoAccess,
          Extension.authorityKeyIdentifier,
          Extension.subjectKeyIdentifier);

  private final X509Certificate x509;
  private final String subject;
  private final String issuer;
  private final CertificateNames names;
  private final @Nullable BasicConstraints basicConstraints;
  private final int keyUsage;
  private final List<KeyPurposeId> purposes;
  private final @Nullable NameConstraints nameConstraints;
  private final CertificatePolicies policies;
  private final @Nullable ASN1OctetString keyId;
  private final @Nullable ASN1OctetString issuerKeyId;
  private final List<String> unhandledExtensions;

  private ParsedCertificate(X509Certificate x509, CertificateNames names) throws IOException {
    if (x509.getSerialNumber().signum() < 0) {
      throw new IOException("negative serial number");
    }
    Signatures.checkKeyEncoding(x509.getPublicKey());
    this.x509 = x509;
    this.subject = encoded(x509.getSubjectX500Principal());
    this.issuer = encoded(x509.getIssuerX500Principal());
    this.names = names;
    this.basicConstraints = parseBasicConstraints(x509);
    ASN1BitString usage = ASN1BitString.getInstance(extension(x509, Extension.keyUsage));
    this.keyUsage = usage == null ? 0 : usage.intValue();
    this.purposes =
        elements(x509, Extension.extendedKeyUsage).stream().map(KeyPurposeId::getInstance).toList();
    ASN1Primitive constraints = extension(x509, Extension.nameConstraints);
    this.nameConstraints = constraints == null ? null : NameConstraints.parse(constraints);
    this.policies = CertificatePolicies.parse(x509);
    this.keyId = ASN1OctetString.getInstance(extension(x509, Extension.subjectKeyIdentifier));
    this.issuerKeyId = parseIssuerKeyId(x509);
    this.unhandledExtensions = findUnhandled(x509, names, nameConstraints);
  }

  public static ParsedCertificate parse(X509Certificate x509) throws CertificateParsingException {
    try {
      return new ParsedCertificate(x509, CertificateNames.of(x509));
    } catch (IOException | RuntimeException e) {
      // BouncyCastle reports unexpected structures by unchecked exceptions of several types.
      throw malformed(x509, e);
    }
  }

  static CertificateParsingException malformed(X509Certificate x509, Exception cause) {
    return new CertificateParsingException(
        "x509: cannot parse certificate %s: %s; reissue it"
            .formatted(quote(x509.getSubjectX500Principal()), cause.getMessage()),
        cause);
  }

  /** The decoded value of an extension; null if the certificate does not have it. */
  static @Nullable ASN1Primitive extension(X509Certificate x509, ASN1ObjectIdentifier id)
      throws IOException {
    byte[] wrapped = x509.getExtensionValue(id.getId());
    if (wrapped == null) {
      return null;
    }
    byte[] value = ASN1OctetString.getInstance(wrapped).getOctets();
    if (value.length == 0) {
      throw new IOException("extension " + id + " is empty");
    }
    return ASN1Primitive.fromByteArray(value);
  }

  /**
   * Returns the elements of a sequence-valued extension, or an empty list if the extension is
   * absent.
   */
  static List<ASN1Encodable> elements(X509Certificate x509, ASN1ObjectIdentifier id)
      throws IOException {
    ASN1Primitive value = extension(x509, id);
    return value == null ? List.of() : List.of(ASN1Sequence.getInstance(value).toArray());
  }

  /**
   * Returns the encoded bytes of {@code name}, so that names can be compared byte for byte, as in
   * Go. The JDK's own comparison ignores case, spaces and string types.
   */
  static String encoded(X500Principal name) {
    return new String(name.getEncoded(), ISO_8859_1);
  }

  private static @Nullable BasicConstraints parseBasicConstraints(X509Certificate x509)
      throws IOException {
    BasicConstraints parsed =
        BasicConstraints.getInstance(extension(x509, Extension.basicConstraints));
    if (parsed != null
        && parsed.getPathLenConstraint() != null
        && parsed.getPathLenConstraint().signum() < 0) {
      throw new IOException("the path length constraint is negative");
    }
    return parsed;
  }

  private static @Nullable ASN1OctetString parseIssuerKeyId(X509Certificate x509)
      throws IOException {
    for (ASN1Encodable field : elements(x509, Extension.authorityKeyIdentifier)) {
      if (field instanceof ASN1TaggedObject tagged && tagged.hasContextTag(0)) {
        return ASN1OctetString.getInstance(tagged, false);
      }
    }
    return null;
  }

  private static List<String> findUnhandled(
      X509Certificate x509, CertificateNames names, @Nullable NameConstraints constraints)
      throws IOException {
    List<String> unhandled = new ArrayList<>();
    Set<String> critical = x509.getCriticalExtensionOIDs();
    for (String each : critical == null ? Set.<String>of() : critical) {
      ASN1ObjectIdentifier id = new ASN1ObjectIdentifier(each);
      if (NEVER_CRITICAL.contains(id)) {
        throw new IOException("extension " + id + " must not be critical");
      }
      boolean isHandled =
          UNDERSTOOD.contains(id)
              || (Objects.equals(id, Extension.subjectAlternativeName)
                  && !names.altNames().isEmpty())
              || (Objects.equals(id, Extension.nameConstraints)
                  && constraints != null
                  && constraints.isComplete());
      if (!isHandled) {
        unhandled.add(each);
      }
    }
    return List.copyOf(unhandled);
  }

  public X509Certificate x509() {
    return x509;
  }

  /** The {@linkplain #encoded encoded} name of the subject. */
  String subject() {
    return subject;
  }

  /** The {@linkplain #encoded encoded} name of the issuer. */
  String issuer() {
    return issuer;
  }

  public CertificateNames names() {
    return names;
  }

  @Nullable NameConstraints nameConstraints() {
    return nameConstraints;
  }

  CertificatePolicies policies() {
    return policies;
  }

  /**
   * The object identifiers of any extensions that are marked critical but are not supported by
   * verification.
   */
  List<String> unhandledExtensions() {
    return unhandledExtensions;
  }

  boolean isCa() {
    return basicConstraints != null && basicConstraints.isCA();
  }

  /**
   * Whether the key usage extension permits signing certificates. This is the only key usage that
   * Go checks.
   */
  boolean maySignCertificates() {
    return keyUsage == 0 || (keyUsage & KeyUsage.keyCertSign) != 0;
  }

  /** Whether the path length constraint permits {@code count} intermediate CAs below this one. */
  boolean permitsIntermediates(int count) {
    return basicConstraints == null
        || basicConstraints.getPathLenConstraint() == null
        || count <= basicConstraints.getPathLenConstraint().longValue();
  }

  /** Whether the extended key usage permits {@code purpose}. */
  boolean permits(KeyPurposeId purpose) {
    return purposes.isEmpty()
        || purposes.contains(purpose)
        || purposes.contains(KeyPurposeId.anyExtendedKeyUsage);
  }

  /** Whether the key identifiers suggest that this certificate is the issuer of {@code child}. */
  boolean isLikelyIssuerOf(ParsedCertificate child) {
    return Objects.equals(keyId, child.issuerKeyId);
  }

  /**
   * Whether both certificates have the same names and key. This is the case for cross-signed
   * certificates of one CA.
   */
  boolean isSameEntity(ParsedCertificate other) {
    return subject.equals(other.subject)
        && Arrays.equals(x509.getPublicKey().getEncoded(), other.x509.getPublicKey().getEncoded())
        && names.equals(other.names);
  }

  /** Returns the quoted issuer name, for use in error messages. */
  String describeIssuer() {
    return quote(x509.getIssuerX500Principal());
  }

  /** Returns the quoted subject name, for use in error messages. */
  @Override
  public String toString() {
    return quote(x509.getSubjectX500Principal());
  }

  private static String quote(X500Principal name) {
    return Refusals.quote(name.getName());
  }
}
