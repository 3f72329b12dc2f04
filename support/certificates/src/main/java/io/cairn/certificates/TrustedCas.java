// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import java.security.cert.X509Certificate;
import java.util.List;

/** The trust anchors: the CAs at which a certificate chain may end. Thread-safe. */
public interface TrustedCas {
  /** Returns the trusted CAs. The first call may read files. */
  CertificatePool pool();

  /** The CAs that the server lists as acceptable when it asks a client for a certificate. */
  List<X509Certificate> advertised();

  /**
   * Describes where the trusted CAs come from, so that error messages can tell the operator where
   * to add one.
   */
  String source();

  /** Returns an instance that trusts only the given CAs, which come from {@code source}. */
  static TrustedCas of(List<X509Certificate> certificates, String source) {
    record Given(CertificatePool pool, List<X509Certificate> advertised, String source)
        implements TrustedCas {}
    return new Given(CertificatePool.ofTrusted(certificates), List.copyOf(certificates), source);
  }
}
