// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.net.Socket;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertPathValidatorException.BasicReason;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the certificate of the other side is accepted. Reasons have etcd's wording,
 * because they end up in logs.
 */
final class PeerTrustManager extends X509ExtendedTrustManager {
  private final X509TrustManager authorities;
  private final List<X509CRL> revoked;
  private final TlsOptions.Checks checks;
  private final AddressCheck addresses;

  /** Accepts certificates of {@code authorities} that are not revoked and pass the checks. */
  PeerTrustManager(
      X509TrustManager authorities,
      List<X509CRL> revoked,
      TlsOptions.Checks checks,
      AddressCheck addresses) {
    this.authorities = authorities;
    this.revoked = revoked;
    this.checks = checks;
    this.addresses = addresses;
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    try {
      authorities.checkClientTrusted(chain, type);
    } catch (CertificateException e) {
      throw inWords(e);
    }
    CertificateNames names = checkAlways(chain);
    if (checks.address() && engine != null) {
      addresses.verify(names, String.valueOf(engine.getPeerHost()));
    }
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, @Nullable SSLEngine engine)
      throws CertificateException {
    if (checks.trustsListeners()) {
      return;
    }
    try {
      authorities.checkServerTrusted(chain, type);
    } catch (CertificateException e) {
      throw inWords(e);
    }
    CertificateNames names = checkAlways(chain);
    String host = engine == null ? "" : String.valueOf(engine.getPeerHost());
    if (!names.cover(host)) {
      throw validForOthers(names, host);
    }
  }

  private CertificateNames checkAlways(X509Certificate[] chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      for (X509CRL list : revoked) {
        if (list.isRevoked(certificate)) {
          throw new CertificateException(
              "transport: certificate serial "
                  + certificate.getSerialNumber().toString(16)
                  + " revoked");
        }
      }
    }
    CertificateNames names = CertificateNames.of(chain[0]);
    boolean isAllowed =
        (checks.commonNames().isEmpty() || isNamed(checks.commonNames(), names.commonName()))
            && (checks.hostNames().isEmpty() || checks.hostNames().stream().anyMatch(names::cover));
    if (!isAllowed) {
      throw new CertificateException(
          "client certificate authentication failed: the certificate of \"%s\", for %s, is none of"
                  .formatted(names.commonName(), names.all())
              + " those that are allowed");
    }
    return names;
  }

  /** A comma too many in the operator's list must not allow certificates without a name. */
  private static boolean isNamed(List<String> allowed, String commonName) {
    return !commonName.isEmpty() && allowed.contains(commonName);
  }

  /** The refusal of a certificate that is not for {@code host}. */
  static CertificateException validForOthers(CertificateNames names, String host) {
    return new CertificateException(
        names.all().isEmpty()
            ? "x509: certificate is not valid for any names, but wanted to match " + host
            : "x509: certificate is valid for %s, not %s"
                .formatted(String.join(", ", names.all()), host));
  }

  /** The JDK's refusal, in etcd's wording. */
  private static CertificateException inWords(CertificateException refusal) {
    for (Throwable cause = refusal; cause != null; cause = cause.getCause()) {
      if (cause instanceof CertificateExpiredException
          || cause instanceof CertificateNotYetValidException
          || (cause instanceof CertPathValidatorException path
              && (path.getReason() == BasicReason.EXPIRED
                  || path.getReason() == BasicReason.NOT_YET_VALID))) {
        return new CertificateException(
            "x509: certificate has expired or is not yet valid: " + cause.getMessage(), refusal);
      }
    }
    return refusal.getCause() instanceof CertPathBuilderException
        ? new CertificateException("x509: certificate signed by unknown authority", refusal)
        : refusal;
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.getAcceptedIssuers();
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkClientTrusted(chain, type, (SSLEngine) null);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    checkServerTrusted(chain, type, (SSLEngine) null);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) {
    throw new UnsupportedOperationException("connections have engines");
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) {
    throw new UnsupportedOperationException("connections have engines");
  }
}
