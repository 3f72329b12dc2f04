// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.certificates.PemFile;
import io.cairn.certificates.SystemCas;
import io.cairn.certificates.TrustedCas;
import io.cairn.internal.LazyLane;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.tls.TlsEngines;
import io.cairn.spi.tls.TlsProvider;
import io.cairn.tls.TlsOptions.Credentials;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.InstantSource;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Provides TLS from the PEM files in the server's options, and reloads them when they change. */
@Singleton
public final class PemTlsProvider implements TlsProvider, MetricSource {
  private static final double SECONDS_PER_DAY = 86_400;
  private static final long CHECK_NANOS = 500_000_000;

  private final TlsOptions options;
  private final Scheduler scheduler;
  private final LazyLane lane;
  private final EventLog log;
  private final FileStamps stamps = new FileStamps(); // Only the lane uses it.
  private final TrustedCas systemCas = new SystemCas(System.getenv());

  // The TLS engines that have been opened, by role. Opening a role again reuses its engines, so its
  // files are monitored only once. Guarded by this.
  private final Map<Role, ReloadingEngines> opened = new EnumMap<>(Role.class);

  // Written under the lock whenever files are loaded. Any thread reads it.
  private volatile boolean admitsClientsAsPeers;

  /** Creates the provider. No file is read yet. */
  public PemTlsProvider(TlsOptions options, Scheduler scheduler, EventLog log) {
    this.options = options;
    this.scheduler = scheduler;
    this.lane = new LazyLane(scheduler, "tls-files");
    this.log = log;
  }

  @Override
  public boolean hasPeerCas() {
    return options.peers().authorities().isPresent();
  }

  @Override
  public boolean admitsClientsAsPeers() {
    return admitsClientsAsPeers;
  }

  @Override
  public synchronized TlsEngines open(Role role) throws IOException {
    ReloadingEngines known = opened.get(role);
    if (known != null) {
      return known;
    }
    SslContextFactory factory =
        SslContextFactory.of(role, options, systemCas, InstantSource.system());
    if (factory.credentials().orElse(null) instanceof Credentials.Generated generated) {
      generate(generated);
    }
    ReloadingEngines engines = new ReloadingEngines(factory, log);
    if (opened.isEmpty()) {
      scheduleCheck();
    }
    opened.put(role, engines);
    compareListeners();
    return engines;
  }

  private synchronized void compareListeners() {
    ReloadingEngines peers = opened.get(Role.PEER_LISTENER);
    ReloadingEngines clients = opened.get(Role.CLIENT_LISTENER);
    admitsClientsAsPeers = peers != null && clients != null && peers.admitsClientsOf(clients);
  }

  @Override
  public SSLContext clientContext(ClientFiles files) throws IOException {
    return ClientContexts.read(
        files
            .certificate()
            .map(file -> new TlsOptions.Credentials.Files(file, files.key().orElseThrow())),
        files.caFile(),
        systemCas,
        files.skipsVerification());
  }

  @Override
  public SSLContext clientContext(List<X509Certificate> trustedCas) {
    return ClientContexts.create(null, orSystemCas(trustedCas), false);
  }

  @Override
  public TrustManager trustManager(List<X509Certificate> trustedCas) {
    return new PeerTrustManager(ClientContexts.rules(orSystemCas(trustedCas), false));
  }

  @Override
  public Optional<KeyManager> findKeyManager(Path certificate, Path key, String password)
      throws IOException {
    PemFile keyFile = PemFile.read(key);
    return Optional.of(
        KeyMaterial.pair(
                PemFile.read(certificate),
                keyFile,
                keyFile.findEncryptedKey().isPresent()
                    ? EncryptedKeys.decrypt(keyFile, password, "the given password")
                    : keyFile.privateKey())
            .manager());
  }

  private TrustedCas orSystemCas(List<X509Certificate> given) {
    return given.isEmpty() ? systemCas : TrustedCas.of(given, "the service's CA file");
  }

  @Override
  public synchronized void refresh() {
    if (lane.isCreated()) {
      lane.execute(() -> reload(true));
    }
  }

  /** One timer serves all roles, so that an idle member wakes up seldom. */
  private void scheduleCheck() {
    var _ =
        scheduler.after(
            CHECK_NANOS,
            lane.get(),
            () -> {
              reload(false);
              scheduleCheck();
            });
  }

  private void reload(boolean isAsked) {
    List<ReloadingEngines> all;
    synchronized (this) {
      all = List.copyOf(opened.values());
    }
    Set<Path> files = new HashSet<>();
    all.forEach(each -> files.addAll(each.files()));
    boolean mayHaveChanged = isAsked || stamps.mayHaveChanged(files);
    boolean hasChanged = false;
    for (ReloadingEngines each : all) {
      hasChanged |= each.refresh(mayHaveChanged);
    }
    if (hasChanged) {
      compareListeners();
    }
  }

  @Override
  public synchronized void collect(MetricSink sink) {
    MetricSink.Values left =
        sink.gauge(
            "cairn_tls_certificate_days_left",
            "Days until this member's certificate or its CA expires; negative after it has"
                + " expired.");
    opened.forEach((role, engines) ->
        engines
            .validUntil()
            .ifPresent(end ->
                left.add(
                    (end.getEpochSecond() - Instant.now().getEpochSecond()) / SECONDS_PER_DAY,
                    "role",
                    ReloadingEngines.nameOf(role))));
  }

  private void generate(Credentials.Generated wanted) throws IOException {
    if (isUsable(wanted)) {
      return;
    }
    log.warn(
        "using an automatically generated, self-signed certificate",
        field("certificate-file", wanted.certificate().toString()));
    // Make the directory accessible only to its owner. Missing parent directories get the same
    // permissions, and one of them may be the data directory.
    Files.createDirectories(
        wanted.folder(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    CertificateAuthority.selfSigned(wanted.hosts(), wanted.days())
        .write(wanted.certificate(), wanted.key());
  }

  /**
   * Whether an intact certificate and key exist from an earlier start. Clients may have copied the
   * certificate, so it is reused until it expires.
   */
  private static boolean isUsable(Credentials.Generated wanted) {
    try {
      KeyMaterial.of(PemFile.read(wanted.certificate()), PemFile.read(wanted.key()), null)
          .certificate()
          .checkValidity();
      return true;
    } catch (IOException | CertificateException e) {
      return false;
    }
  }
}
