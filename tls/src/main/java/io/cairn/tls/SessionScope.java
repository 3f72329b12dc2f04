// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.TrustedCas;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the context for new connections, so that a session is resumed only while its certificate
 * chain is valid. Thread-safe.
 *
 * <p>The JDK does not consult the trust manager when it resumes a session. It also issues a new
 * ticket each time and ignores the session timeout for tickets, so a client could keep resuming
 * forever. However, a session can be resumed only in the {@link SSLContext} that created it. So
 * when any accepted certificate expires, this class replaces the context. Every client then
 * performs one full handshake, and no state is kept per client.
 */
final class SessionScope {
  /** The lifetime of a cached TLS session. Session tickets state the same lifetime. */
  private static final int SESSION_SECONDS = 60;

  private final @Nullable KeyMaterial own;
  private final PeerTrustManager.Rules rules;

  // Any thread may replace this value. A race is harmless: both threads create a context, and the
  // loser's context is used for just one connection.
  private volatile Generation current;

  private record Generation(SSLContext context, PeerTrustManager trust) {}

  /**
   * Creates a scope. Its connections present {@code own} as their certificate, unless {@code own}
   * is null. They verify the remote side according to {@code rules}.
   */
  SessionScope(@Nullable KeyMaterial own, PeerTrustManager.Rules rules) {
    this.own = own;
    this.rules = rules;
    this.current = create(own, rules);
  }

  /**
   * Returns the earliest expiry time in the local chain, including its CA in the CA file. If that
   * file has only the other side's CAs, the last of them to expire counts. The result is empty
   * without a local certificate.
   */
  Optional<Instant> validUntil() {
    if (own == null) {
      return Optional.empty();
    }
    List<X509Certificate> chain = own.chain();
    List<X509Certificate> cas = rules.trusted().advertised();
    List<X509Certificate> anchors =
        cas.stream()
            .filter(ca ->
                chain.stream()
                    .anyMatch(
                        each -> each.getIssuerX500Principal().equals(ca.getSubjectX500Principal())))
            .toList();
    Optional<Instant> ofCa =
        (anchors.isEmpty() ? cas : anchors)
            .stream().map(ca -> ca.getNotAfter().toInstant()).max(Comparator.naturalOrder());
    return Stream.concat(Stream.of(own.validUntil()), ofCa.stream()).min(Comparator.naturalOrder());
  }

  PeerTrustManager.Rules rules() {
    return rules;
  }

  /** The CAs at which the remote side's chain may end. */
  TrustedCas trusted() {
    return rules.trusted();
  }

  /** Returns the shared context, which may resume the sessions of earlier connections. */
  SSLContext shared() {
    Generation generation = current;
    if (generation.trust().hasAcceptedChainExpired()) {
      generation = create(own, rules);
      current = generation;
    }
    return generation.context();
  }

  /** Creates a context with no cached sessions, so that the remote side is verified again. */
  SSLContext isolated() {
    return create(own, rules).context();
  }

  private static Generation create(@Nullable KeyMaterial own, PeerTrustManager.Rules rules) {
    PeerTrustManager trust = new PeerTrustManager(rules);
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          own == null ? new KeyManager[0] : new KeyManager[] {own.manager()},
          new TrustManager[] {trust},
          null);
      context.getServerSessionContext().setSessionTimeout(SESSION_SECONDS);
      context.getClientSessionContext().setSessionTimeout(SESSION_SECONDS);
      return new Generation(context, trust);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the Java runtime does not provide TLS", e);
    }
  }
}
