// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.certificates.CertificateNames;
import io.cairn.certificates.ChainVerifier;
import io.cairn.certificates.ParsedCertificate;
import io.cairn.certificates.Refusals;
import io.cairn.certificates.TrustedCas;
import io.cairn.spi.environment.ThreadSafe;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/** Accepts a server whose certificate etcdctl accepts. */
@ThreadSafe
final class ServerTrust extends X509ExtendedTrustManager {

  private final String host;
  private final List<TrustedCas> sources;

  /** The host is not taken from the engine, because gRPC garbles a name with an underscore. */
  ServerTrust(String host, List<TrustedCas> sources) {
    this.host = host;
    this.sources = sources;
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkServerTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    CertificateNames names = verify(List.of(chain)).names();
    if (!names.matches(host) && !names.all().isEmpty()) {
      throw Refusals.of(
          "x509: certificate is valid for %s, not %s; use one of those in the endpoint, or as the"
              + " serverName of a Java client",
          Refusals.list(names.all()), host);
    }
    names.requireMatch(host);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    throw new CertificateException("a client accepts no connections");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }

  private ParsedCertificate verify(List<X509Certificate> chain) throws CertificateException {
    List<CertificateException> refusals = new ArrayList<>();
    for (TrustedCas cas : sources) {
      try {
        return ChainVerifier.verify(chain, cas, ChainVerifier.Usage.SERVER, Instant.now())
            .getFirst();
      } catch (CertificateException e) {
        refusals.add(e);
      }
    }
    throw refusals.getFirst();
  }
}
