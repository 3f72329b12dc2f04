// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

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

/** Certificates by their subject: trusted CAs, or intermediates from a handshake. Immutable. */
final class CertificatePool {
  private final Map<String, List<ParsedCertificate>> bySubject = new LinkedHashMap<>();

  /** The parse errors of the certificates that were left out, by subject. */
  private final Map<String, String> malformed = new LinkedHashMap<>();

  private CertificatePool() {}

  static CertificatePool of(List<ParsedCertificate> certificates) {
    CertificatePool pool = new CertificatePool();
    certificates.forEach(pool::add);
    return pool;
  }

  /** A pool of trusted CAs. A malformed CA certificate fails only the chains that need it. */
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
      bySubject.computeIfAbsent(certificate.subject(), _ -> new ArrayList<>()).add(certificate);
    }
  }

  boolean contains(ParsedCertificate certificate) {
    return bySubject.getOrDefault(certificate.subject(), List.of()).stream()
        .anyMatch(each -> each.x509().equals(certificate.x509()));
  }

  /** The certificates whose subject is the issuer of {@code child}, the most likely one first. */
  List<ParsedCertificate> listIssuers(ParsedCertificate child) {
    return bySubject.getOrDefault(child.issuer(), List.of()).stream()
        .sorted(Comparator.comparing(each -> !each.isLikelyIssuerOf(child)))
        .toList();
  }

  /**
   * The reason why an issuer of {@code child} was left out of the pool; null if no issuer was left
   * out.
   */
  @Nullable CertificateException findMalformedIssuer(ParsedCertificate child) {
    String reason = malformed.get(child.issuer());
    return reason == null ? null : new CertificateParsingException(reason);
  }
}
