// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.certificates.ChainVerifier;
import io.cairn.certificates.ChainVerifier.Usage;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.tls.TlsProvider.Role;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * The open connections of one role. It closes those whose certificate has been revoked, or whose CA
 * has been removed (K7).
 *
 * <p>Any thread may add a connection. The other methods run on the lane that reloads the files.
 */
final class OpenConnections {
  private final Role role;
  private final EventLog log;

  /** The key of a connection is the action that closes it. */
  private final Map<Runnable, SSLSession> sessions = new ConcurrentHashMap<>();

  /** Includes new connections, because the files may have changed during their handshakes. */
  private final Set<Runnable> unchecked = ConcurrentHashMap.newKeySet();

  /** Until a CA is removed, every chain that a handshake has accepted stays valid. */
  private boolean hasLostCa;

  OpenConnections(Role role, EventLog log) {
    this.role = role;
    this.log = log;
  }

  /** Returns the action that forgets the connection. */
  Runnable add(SSLSession session, Runnable close) {
    sessions.put(close, session);
    unchecked.add(close);
    return () -> {
      sessions.remove(close);
      unchecked.remove(close);
    };
  }

  void reloaded(SessionScope before, SessionScope after) {
    hasLostCa |=
        !Set.copyOf(after.trusted().advertised()).containsAll(before.trusted().advertised());
    unchecked.addAll(sessions.keySet());
  }

  /** Checks the connections that are new, or all of them after a reload. */
  void closeRefused(SessionScope scope) {
    // Many connections share a certificate.
    Map<List<X509Certificate>, Optional<String>> refusals = new HashMap<>();
    for (Runnable close : List.copyOf(unchecked)) {
      unchecked.remove(close);
      SSLSession session = sessions.get(close);
      if (session == null) {
        continue;
      }
      Optional<String> refusal =
          refusals.computeIfAbsent(chainOf(session), chain -> findRefusal(chain, scope.rules()));
      if (refusal.isPresent() && sessions.remove(close) != null) {
        log.warn(
            refusal.get(),
            field("role", ReloadingEngines.nameOf(role)),
            field("remote-host", String.valueOf(session.getPeerHost())));
        close.run();
      }
    }
  }

  private Optional<String> findRefusal(List<X509Certificate> chain, PeerTrustManager.Rules rules) {
    if (chain.stream().anyMatch(each -> rules.revoked().contains(each.getSerialNumber()))) {
      return Optional.of("closing a connection whose certificate has been revoked");
    }
    return !hasLostCa || chain.isEmpty() || isTrusted(chain, rules)
        ? Optional.empty()
        : Optional.of("closing a connection whose CA has been removed");
  }

  private boolean isTrusted(List<X509Certificate> chain, PeerTrustManager.Rules rules) {
    Usage usage = role == Role.PEER_CONNECTION ? Usage.SERVER : Usage.CLIENT;
    // A connection outlasts its certificate, which is then judged as at its last valid moment.
    Instant now = rules.clock().instant();
    Instant end = chain.getFirst().getNotAfter().toInstant();
    try {
      var _ = ChainVerifier.verify(chain, rules.trusted(), usage, end.isBefore(now) ? end : now);
      return true;
    } catch (CertificateException e) {
      return false; // The next handshake of that side logs the details.
    }
  }

  private static List<X509Certificate> chainOf(SSLSession session) {
    try {
      return Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
    } catch (SSLPeerUnverifiedException e) {
      return List.of(); // The JDK reports a missing certificate by this exception.
    }
  }
}
