// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.internal.LazyLane;
import io.cairn.internal.SecretFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Scheduler;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Caller;
import io.cairn.spi.tls.TlsProvider;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jose4j.json.JsonUtil;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.lang.JoseException;
import org.jspecify.annotations.Nullable;

/**
 * The public keys of an issuer. The keys are fetched on a separate lane, because a fetch may take
 * seconds. They are fetched only on demand, when a token arrives.
 *
 * <table>
 *   <caption>What happens when a token arrives</caption>
 *   <tr><th>condition</th><th>effect</th></tr>
 *   <tr><td>the keys are over a minute old</td><td>they are fetched in the background</td></tr>
 *   <tr><td>no fetch was tried for five minutes</td><td>the token waits for a fetch</td></tr>
 *   <tr><td>the token's signing key is unknown</td><td>the token waits for a fetch</td></tr>
 *   <tr><td>no fetch has succeeded for an hour</td><td>the token is refused</td></tr>
 * </table>
 */
@ThreadSafe
final class IssuerKeys {
  private static final long SECOND = 1_000_000_000L;

  /**
   * The minimum time between attempts to fetch the issuer's keys. A token signed with an unknown
   * key triggers a fetch, so without this limit forged tokens could flood the issuer with requests.
   */
  private static final long PAUSE_NANOS = 10 * SECOND;

  private static final long REFRESH_NANOS = 60 * SECOND;

  /**
   * The longest time for which a withdrawn key is still accepted, provided that the issuer is
   * reachable.
   */
  private static final long FRESH_NANOS = 300 * SECOND;

  /** The last known keys stay usable for this long while the issuer is down. */
  private static final long USABLE_NANOS = 3600 * SECOND;

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /**
   * The issuer's keys as of the most recent attempt to fetch them.
   *
   * @param generation a number that changes when the keys change
   * @param readNanos when the last successful attempt ended
   * @param triedNanos when the last attempt ended
   */
  record KeySet(List<JsonWebKey> keys, long generation, long readNanos, long triedNanos) {}

  private final IssuerOptions options;
  private final TlsProvider tls;
  private final TimeSource time;
  private final EventLog log;
  private final FairQueue<KeySet> queue;

  // Whether a background refresh of the keys is in progress. The thread that starts the refresh
  // sets this flag.
  private final AtomicBoolean isRefreshing = new AtomicBoolean();

  // Written by the lane, read by any thread.
  private volatile KeySet latest;

  IssuerKeys(
      IssuerOptions options,
      TlsProvider tls,
      long bytesMax,
      Scheduler scheduler,
      TimeSource time,
      EventLog log) {
    this.options = options;
    this.tls = tls;
    this.time = time;
    this.log = log;
    this.queue = new FairQueue<>(new LazyLane(scheduler, "issuer-keys"), time, bytesMax);
    long longAgo = time.nanos() - USABLE_NANOS;
    this.latest = new KeySet(List.of(), 0, longAgo, longAgo);
  }

  /**
   * Returns the cached keys, or null if they are stale and the caller must {@link #refresh} them.
   */
  @Nullable KeySet findFresh() {
    KeySet set = latest;
    long now = time.nanos();
    if (now - set.triedNanos >= FRESH_NANOS || now - set.readNanos >= USABLE_NANOS) {
      return null;
    }
    if (now - set.readNanos >= REFRESH_NANOS
        && isDue(set)
        && isRefreshing.compareAndSet(false, true)) {
      var _ = refresh(Caller.LOCAL).whenComplete((_, _) -> isRefreshing.set(false));
    }
    return set;
  }

  /** Returns the most recently fetched keys, however old they are. */
  KeySet latest() {
    return latest;
  }

  /**
   * Fetches the issuer's keys, unless the last attempt was too recent. If there are still no usable
   * keys, the future fails with a {@link TokenRefusal}.
   */
  CompletableFuture<KeySet> refresh(Caller caller) {
    KeySet known = latest;
    CompletableFuture<KeySet> result =
        isDue(known)
            ? queue.submit(caller, new FairQueue.Job<>("", "", 0, this::readIfDue))
            : CompletableFuture.completedFuture(known);
    return result.thenCompose(set ->
        time.nanos() - set.readNanos < USABLE_NANOS
            ? CompletableFuture.completedFuture(set)
            : new TokenRefusal(TokenRefusal.Why.ISSUER_UNREACHABLE).asFuture());
  }

  private boolean isDue(KeySet set) {
    return time.nanos() - set.triedNanos >= PAUSE_NANOS;
  }

  private KeySet readIfDue() {
    KeySet former = latest;
    KeySet next = isDue(former) ? read(former) : former;
    latest = next;
    return next;
  }

  private KeySet read(KeySet former) {
    try {
      JsonWebKeySet read = new JsonWebKeySet(text());
      long now = time.nanos();
      if (read.toJson().equals(new JsonWebKeySet(former.keys).toJson())) {
        return new KeySet(former.keys, former.generation, now, now);
      }
      List<JsonWebKey> keys = List.copyOf(read.getJsonWebKeys());
      log.info(
          "read the keys of the token issuer",
          field("issuer", options.issuer()),
          field("keys", keys.size()));
      return new KeySet(keys, former.generation + 1, now, now);
    } catch (IOException | GeneralSecurityException | JoseException | RuntimeException e) {
      // A malformed response from the issuer must not stop the member.
      long now = time.nanos();
      log.warn(
          "cannot read the keys of the token issuer; its tokens are refused when the known keys"
              + " expire",
          field("issuer", options.issuer()),
          field(
              "keys-expire-in-seconds",
              Math.max(0, USABLE_NANOS - (now - former.readNanos)) / SECOND),
          field("error", e.toString()));
      return new KeySet(former.keys, former.generation, former.readNanos, now);
    }
  }

  private String text() throws IOException, GeneralSecurityException, JoseException {
    String place = options.keys().isEmpty() ? discovered() : options.keys();
    return IssuerOptions.isUrl(place) ? fetch(place) : SecretFile.read(Path.of(place)).text();
  }

  /**
   * Looks up the URL of the key set in the issuer's discovery document (OpenID Connect Discovery
   * 1.0, section 4).
   */
  private String discovered() throws IOException, GeneralSecurityException, JoseException {
    String issuer = options.issuer();
    String base = issuer.endsWith("/") ? issuer.substring(0, issuer.length() - 1) : issuer;
    Map<String, Object> document =
        JsonUtil.parseJson(fetch(base + "/.well-known/openid-configuration"));
    if (!issuer.equals(document.get("issuer"))) {
      throw new IOException("the discovery document names another issuer");
    }
    String keys = String.valueOf(document.get("jwks_uri"));
    IssuerOptions.requireSecure("jwks_uri", keys);
    return keys;
  }

  private String fetch(String url) throws IOException, GeneralSecurityException {
    return IssuerDocuments.fetch(url, tls.clientContext(trustedCas()), TIMEOUT);
  }

  /**
   * Reads the CA certificates from the configured file. Returns an empty list if no file is
   * configured, in which case the system's CAs are trusted.
   */
  private List<X509Certificate> trustedCas() throws IOException, GeneralSecurityException {
    if (options.authorities().isEmpty()) {
      return List.of();
    }
    Path file = options.authorities().get();
    try (InputStream pem = Files.newInputStream(file)) {
      List<X509Certificate> cas =
          CertificateFactory.getInstance("X.509").generateCertificates(pem).stream()
              .map(X509Certificate.class::cast)
              .toList();
      if (cas.isEmpty()) {
        throw new IOException("--oidc-ca-file '" + file + "' contains no certificate");
      }
      return cas;
    }
  }
}
