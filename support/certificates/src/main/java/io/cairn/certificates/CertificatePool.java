// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable set of certificates, indexed by subject. It holds either trusted CAs or the
 * intermediates from a handshake.
 */
public final class CertificatePool {
  private final Map<String, List<ParsedCertificate>> bySubject = new LinkedHashMap<>();

  /**
   * Maps the subject of each malformed certificate to its parse error. These certificates are left
   * out of the pool.
   */
  private final Map<String, String> malformed = new LinkedHashMap<>();

  private CertificatePool() {}

  static CertificatePool of(List<ParsedCertificate> certificates) {
    CertificatePool pool = new CertificatePool();
    certificates.forEach(pool::add);
    return pool;
  }

  /**
   * Creates a pool of trusted CAs. A malformed CA certificate is skipped, so verification fails
   * only for chains that depend on it.
   */
  static CertificatePool ofTrusted(Collection<X509Certificate> certificates) {
    CertificatePool pool = new CertificatePool();
    for (X509Certificate each : new LinkedHashSet<>(certificates)) {
      try {
        pool.add(ParsedCertificate.parse(each));
      } catch (CertificateParsingException e) {
        pool.malformed.put(
            ParsedCertificate.encoded(each.getSubjectX500Principal()),
            String.valueOf(e.getMessage()));
      }
    }
    return pool;
  }

  private void add(ParsedCertificate certificate) {
    if (!contains(certificate)) {
      bySubject
          .computeIfAbsent(certificate.subject(), absent -> new ArrayList<>())
          .add(certificate);
    }
  }

  public boolean contains(ParsedCertificate certificate) {
    return bySubject.getOrDefault(certificate.subject(), List.of()).stream()
        .anyMatch(each -> each.x509().equals(certificate.x509()));
  }

  /**
   * Whether a chain that ends at some CA of {@code others} can also end in this pool. This pool
   * then has that CA, or the CA that has signed it.
   */
  public boolean reaches(CertificatePool others) {
    return others.bySubject.values().stream()
        .flatMap(List::stream)
        .anyMatch(other ->
            bySubject.getOrDefault(other.subject(), List.of()).stream()
                    .anyMatch(other::isSameEntity)
                || listIssuers(other).stream().anyMatch(issuer -> hasSigned(issuer, other)));
  }

  private static boolean hasSigned(ParsedCertificate issuer, ParsedCertificate child) {
    try {
      Signatures.verify(child, issuer);
      return true;
    } catch (CertificateException e) {
      return false; // Another CA has the same name.
    }
  }

  /**
   * Returns the candidate issuers of {@code child}, most likely first. A candidate's subject equals
   * the child's issuer name.
   */
  List<ParsedCertificate> listIssuers(ParsedCertificate child) {
    return bySubject.getOrDefault(child.issuer(), List.of()).stream()
        .sorted(Comparator.comparing(each -> !each.isLikelyIssuerOf(child)))
        .toList();
  }

  /**
   * If the issuer of {@code child} was left out of the pool because its certificate is malformed,
   * returns the parse error. Otherwise returns null.
   */
  @Nullable CertificateException findMalformedIssuer(ParsedCertificate child) {
    String reason = malformed.get(child.issuer());
    return reason == null ? null : new CertificateParsingException(reason);
  }
}
