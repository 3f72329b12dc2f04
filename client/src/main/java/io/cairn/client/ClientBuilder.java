// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.client.remote.Credentials;
import io.cairn.client.remote.Endpoint;
import io.cairn.client.remote.PemFiles;
import io.cairn.client.remote.RemoteStore;
import io.cairn.client.remote.Settings;
import io.cairn.spi.store.AuthRequest;
import io.opentelemetry.api.OpenTelemetry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The settings for a connection to a cluster of Cairn or etcd. Only the endpoints are required. A
 * later setting replaces an earlier one.
 *
 * <p><b>Threads.</b> One at a time. A builder can connect any number of clients.
 */
public final class ClientBuilder {
  private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

  private List<String> endpoints = List.of();
  private @Nullable Path cas;
  private @Nullable Path certificate;
  private @Nullable Path key;
  private @Nullable SSLContext sslContext;
  private @Nullable String serverName;
  private Credentials credentials = new Credentials.None();
  private Duration timeout = Duration.ofSeconds(10);
  private @Nullable Duration connectTimeout;
  private @Nullable OpenTelemetry telemetry;

  ClientBuilder() {}

  /**
   * Sets the client URLs of the members, such as {@code https://db1:2379}. An argument may be a
   * list with commas. An endpoint without a scheme uses TLS if certificates, a context or a server
   * name are set.
   */
  public ClientBuilder endpoints(String... urls) {
    endpoints =
        Stream.of(urls)
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .map(String::strip)
            .filter(url -> !url.isEmpty())
            .toList();
    return this;
  }

  /**
   * Trusts the CAs in a PEM file instead of those of the JVM and the system. The file is read again
   * for each new connection.
   */
  public ClientBuilder caCertificates(Path file) {
    cas = Objects.requireNonNull(file);
    return this;
  }

  /**
   * Presents a certificate. Both PEM files are read again for each new connection, so they can be
   * renewed in place.
   *
   * @param certificate the certificate, followed by any intermediate CAs
   * @param key its unencrypted key, in PKCS #8, PKCS #1 or SEC 1
   */
  public ClientBuilder clientCertificate(Path certificate, Path key) {
    this.certificate = Objects.requireNonNull(certificate);
    this.key = Objects.requireNonNull(key);
    return this;
  }

  /** Uses an initialized context for TLS. This cannot be combined with PEM files. */
  public ClientBuilder sslContext(SSLContext context) {
    sslContext = Objects.requireNonNull(context);
    return this;
  }

  /**
   * Expects {@code name} in the certificate of each endpoint, in place of the endpoint's host. The
   * name is also sent in the handshake and as the authority of requests, so that a proxy can route
   * by it.
   */
  public ClientBuilder serverName(String name) {
    serverName = Endpoint.parseServerName(name);
    return this;
  }

  /**
   * Logs in with a password, and again whenever the token has expired. This also works while
   * authentication is disabled.
   */
  public ClientBuilder password(String user, String password) {
    credentials =
        new Credentials.Password(
            new AuthRequest.Authenticate(
                Objects.requireNonNull(user), Objects.requireNonNull(password)));
    return this;
  }

  /**
   * Sends a token, such as a JWT, instead of a password. The client calls {@code source} when it
   * connects, and whenever a member rejects the token. The call may block.
   */
  public ClientBuilder token(Supplier<String> source) {
    credentials = new Credentials.Tokens(Objects.requireNonNull(source));
    return this;
  }

  /**
   * Limits each request, including all its attempts, and each wait for a watch that does not
   * advance. The default is 10 seconds.
   */
  public ClientBuilder timeout(Duration limit) {
    timeout = checked(limit);
    return this;
  }

  /** Limits {@link #connect}. The default is the {@link #timeout} of requests. */
  public ClientBuilder connectTimeout(Duration limit) {
    connectTimeout = checked(limit);
    return this;
  }

  /** Records a span and a duration for each request, and passes the trace on to the member. */
  public ClientBuilder openTelemetry(OpenTelemetry openTelemetry) {
    telemetry = Objects.requireNonNull(openTelemetry);
    return this;
  }

  /** Applies {@linkplain #environment(Map) etcdctl's variables} from this process's environment. */
  public ClientBuilder environment() {
    return environment(System.getenv());
  }

  /**
   * Applies those of etcdctl's variables that are set and not empty. Their names are {@code
   * ETCDCTL_} followed by {@code ENDPOINTS}, {@code CACERT}, {@code CERT}, {@code KEY}, {@code
   * USER}, {@code PASSWORD}, {@code AUTH_JWT_TOKEN}, {@code COMMAND_TIMEOUT} or {@code
   * DIAL_TIMEOUT}.
   *
   * @throws IllegalArgumentException if a variable is malformed, or needs another one
   */
  public ClientBuilder environment(Map<String, String> variables) {
    new EtcdctlVariables(variables).applyTo(this);
    return this;
  }

  /**
   * Connects, and returns when a member that has a leader has accepted the credentials.
   *
   * @throws IllegalArgumentException if a setting or a file is invalid
   * @throws IllegalStateException if the class path lacks a part of the client
   * @throws CairnException if a certificate or the login is rejected, or no member is available in
   *     time. Only the last case is {@linkplain CairnException#isRetryable retryable}
   */
  public CairnClient connect() {
    Threads threads = new Threads();
    RemoteStore store;
    try {
      store = new RemoteStore(settings(threads));
    } catch (LinkageError e) {
      throw new IllegalStateException("cannot connect: " + RemoteStore.explain(e), e);
    }
    Session session = new Session(store, timeout, threads, store::close);
    try {
      var unused =
          session.read(
              () -> "connect",
              same -> store.greet(Objects.requireNonNullElse(connectTimeout, timeout)));
    } catch (CairnException e) {
      session.close();
      throw e;
    }
    return new CairnClient(session);
  }

  private Settings settings(Threads threads) {
    if (endpoints.isEmpty()) {
      throw new IllegalArgumentException(
          "no endpoint is set; name one, or set ETCDCTL_ENDPOINTS and call environment()");
    }
    boolean hasFiles = cas != null || certificate != null;
    SSLContext context = sslContext;
    if (hasFiles && context != null) {
      throw new IllegalArgumentException("set either an SSLContext or PEM files, not both");
    }
    PemFiles files = new PemFiles(cas, certificate, key);
    Set<String> warned = ConcurrentHashMap.newKeySet();
    Consumer<String> warnOnce =
        warning -> {
          if (warned.add(warning)) {
            threads.log().warn(warning);
          }
        };
    if (hasFiles) {
      var unused = files.read("", warnOnce); // A bad file is reported at once.
    }
    return new Settings(
        endpoints.stream()
            .map(url -> Endpoint.parse(url, hasFiles || context != null || serverName != null))
            .distinct()
            .toList(),
        host -> context == null ? files.read(host, warnOnce) : context,
        serverName,
        credentials,
        timeout,
        Objects.requireNonNullElseGet(telemetry, OpenTelemetry::noop),
        threads.background(),
        threads.log());
  }

  private static Duration checked(Duration limit) {
    if (!limit.isPositive()) {
      throw new IllegalArgumentException("a timeout must be positive, but is " + limit);
    }
    return limit.compareTo(TIMEOUT_MAX) < 0 ? limit : TIMEOUT_MAX;
  }
}
