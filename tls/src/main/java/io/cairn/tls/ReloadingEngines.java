// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.certificates.CertificateNames;
import io.cairn.certificates.PemFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.EventLog.Field;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsIdentity;
import io.cairn.spi.tls.TlsProvider.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * The TLS engines of one role, created from files that may change.
 *
 * <p>The files are compared by content, because modification times are unreliable when files are
 * replaced through symbolic links. A reload is atomic: either all changed files take effect or none
 * do.
 */
final class ReloadingEngines implements TlsEngines {

  private final SslContextFactory factory;

  private final EventLog log;

  private final OpenConnections connections;

  // Written by the lane, read by every thread that creates an engine. Each engine uses the latest
  // value.
  private volatile SessionScope loaded;

  // The most recent contents of the files. After the first check, only the lane accesses this field
  // and {@code lastWarning}.
  private Map<Path, PemFile> latest;
  private @Nullable String lastWarning;

  /** Reads the files. */
  ReloadingEngines(SslContextFactory factory, EventLog log) throws IOException {
    this.factory = factory;
    this.latest = factory.read();
    this.loaded = factory.load(latest);
    this.log = log;
    this.connections = new OpenConnections(factory.role(), log);
    warnIfExpired();
  }

  /**
   * Reloads the files if they have changed, and closes the connections that they refuse. Either all
   * changes take effect or none do. This method runs on the lane.
   *
   * @param mayHaveChanged false if the files need not be read, unless the last attempt has failed
   * @return whether new files are in use
   */
  boolean refresh(boolean mayHaveChanged) {
    SessionScope before = loaded;
    try {
      Map<Path, PemFile> files = mayHaveChanged || lastWarning != null ? factory.read() : latest;
      if (!files.equals(latest)) {
        latest = files; // Invalid files are tried and reported only once.
        loaded = factory.load(files);
        log.info("loaded changed TLS files", describe());
        connections.reloaded(before, loaded);
        warnIfExpired();
      }
      lastWarning = null;
    } catch (IOException | RuntimeException e) {
      // Libraries throw unchecked exceptions for damaged files. The periodic checks must continue
      // after such an exception.
      warnOnce(String.valueOf(e.getMessage()));
    }
    connections.closeRefused(loaded);
    return !loaded.equals(before);
  }

  /** The files that {@link #refresh} reads. This method runs on the lane. */
  Set<Path> files() {
    return latest.keySet();
  }

  private void warnOnce(String reason) {
    if (!reason.equals(lastWarning)) {
      lastWarning = reason;
      log.warn(
          "cannot use changed TLS files; new connections still use the previous ones",
          field("role", nameOf(factory.role())),
          field("error", reason));
    }
  }

  private Field[] describe() {
    List<Field> fields = new ArrayList<>();
    fields.add(field("role", nameOf(factory.role())));
    fields.add(field("files", latest.keySet().stream().map(Path::toString).toList()));
    validUntil().ifPresent(end -> fields.add(field("valid-until", end.toString())));
    return fields.toArray(Field[]::new);
  }

  private void warnIfExpired() {
    if (validUntil().filter(end -> end.isBefore(Instant.now())).isPresent()) {
      log.warn(
          "the certificate of this member has expired, or its CA has; renew it, because clients and"
              + " peers reject it",
          describe());
    }
  }

  static String nameOf(Role role) {
    return switch (role) {
      case CLIENT_LISTENER -> "client listener";
      case PEER_LISTENER -> "peer listener";
      case PEER_CONNECTION -> "peer connections";
    };
  }

  @Override
  public SSLEngine engine(String remoteHost, int remotePort) {
    return factory.engine(loaded, remoteHost, remotePort);
  }

  @Override
  public Runnable whenRevoked(SSLSession session, Runnable close) {
    TlsOptions.Port port = factory.port();
    boolean canChange = port.revoked().isPresent() || port.authorities().isPresent();
    return canChange && isVerified() ? connections.add(session, close) : () -> {};
  }

  private boolean isVerified() {
    return factory.role() == Role.PEER_CONNECTION
        ? !factory.port().checks().trustsListeners()
        : factory.port().demandsCertificates();
  }

  /**
   * The expiry time of the certificate for new connections; empty if there is no such certificate.
   */
  Optional<Instant> validUntil() {
    return loaded.validUntil();
  }

  /** Whether this listener lets in some remote side that {@code other} lets in. */
  boolean admitsClientsOf(ReloadingEngines other) {
    TlsOptions.Port port = factory.port();
    if (!port.demandsCertificates()) {
      return true;
    }
    return other.factory.port().demandsCertificates()
        && port.checks().commonNames().isEmpty()
        && port.checks().hostNames().isEmpty()
        && loaded.trusted().pool().reaches(other.loaded.trusted().pool());
  }

  @Override
  public Optional<TlsIdentity> identify(SSLSession session) {
    boolean isDialed = factory.role() == Role.PEER_CONNECTION;
    if (isDialed
        ? factory.port().checks().trustsListeners()
        : !factory.port().checks().identifies()) {
      return Optional.empty();
    }
    try {
      return session.getPeerCertificates()[0] instanceof X509Certificate certificate
          ? Optional.of(CertificateNames.of(certificate).identity())
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty(); // The JDK reports a missing certificate by this exception.
    } catch (CertificateParsingException e) {
      throw new IllegalStateException("cannot parse a certificate that was verified", e);
    }
  }
}
