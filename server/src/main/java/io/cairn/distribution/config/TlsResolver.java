// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.tls.Protocols;
import io.cairn.tls.TlsOptions;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import io.cairn.tls.TlsOptions.Port;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves the options about TLS, and what they mean for the URLs on which the server listens. */
final class TlsResolver {
  private static final int DAYS_PER_YEAR = 365;

  /** Certificates cannot name a time after the year 9999. */
  private static final int YEARS_MAX = 1000;

  private static final Pattern TLS_SCHEME = Pattern.compile("(?i)\\b(https|unixs):");

  private final Configuration values;
  private final Path dataDir;

  TlsResolver(Configuration values, Path dataDir) {
    this.values = values;
    this.dataDir = dataDir;
  }

  /** Collects every error that {@link #resolve} would throw. */
  void check(Mistakes mistakes) {
    mistakes.check(this::protocols);
    mistakes.check(this::clients);
    mistakes.check(this::peers);
  }

  TlsOptions resolve() {
    return new TlsOptions(clients(), peers(), protocols());
  }

  private Protocols protocols() {
    try {
      return Protocols.of(
          values.text("tls-min-version"),
          values.text("tls-max-version"),
          values.words("cipher-suites"));
    } catch (IllegalArgumentException e) {
      throw ConfigException.invalid(String.valueOf(e.getMessage()));
    }
  }

  private Port clients() {
    return hasTls("listen-client-urls", "listen-client-http-urls", "listen-metrics-urls")
        ? clientPort()
        : values.orIgnored("no client URL uses TLS", this::clientPort, Port.NONE);
  }

  /** With a certificate, the member may have to reach others by TLS whatever its own URLs are. */
  private Port peers() {
    return hasTls("listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster")
            || path("peer-cert-file").isPresent()
            || path("peer-key-file").isPresent()
        ? peerPort()
        : values.orIgnored("no peer URL uses TLS", this::peerPort, Port.NONE);
  }

  private boolean hasTls(String... options) {
    return Stream.of(options).anyMatch(option -> TLS_SCHEME.matcher(values.text(option)).find());
  }

  private Port clientPort() {
    return new Port(
        own("", "client", "listen-client-urls"),
        Optional.empty(), // This member is never a client of its own.
        path("trusted-ca-file"),
        path("client-crl-file"),
        new Checks(
            values.isTrue("client-cert-auth"),
            values.words("client-cert-allowed-cn"),
            values.words("client-cert-allowed-hostname"),
            false,
            false));
  }

  private Port peerPort() {
    Optional<Credentials> own = own("peer-", "peer", "listen-peer-urls");
    Optional<Credentials> dialer =
        files("peer-client-cert-file", "peer-client-key-file", "peer-key-password-file");
    boolean isGenerated = own.orElse(null) instanceof Credentials.Generated;
    return new Port(
        own,
        dialer.isPresent() ? dialer : own,
        path("peer-trusted-ca-file"),
        path("peer-crl-file"),
        new Checks(
            values.isTrue("peer-client-cert-auth"),
            values.words("peer-cert-allowed-cn"),
            values.words("peer-cert-allowed-hostname"),
            !values.isTrue("peer-skip-client-san-verification"),
            isGenerated));
  }

  private Optional<Path> path(String option) {
    return Optional.of(values.text(option)).filter(text -> !text.isEmpty()).map(Path::of);
  }

  /** The certificate for listening: the operator's, or a generated one. */
  private Optional<Credentials> own(String prefix, String side, String urls) {
    Optional<Credentials> given =
        files(prefix + "cert-file", prefix + "key-file", prefix + "key-password-file");
    if (!values.isTrue(prefix + "auto-tls")) {
      return given;
    }
    if (given.isPresent()) {
      values.warn(
          "ignoring " + side + " auto TLS since certs given", "option", "--" + prefix + "auto-tls");
      return given;
    }
    long years = values.number("self-signed-cert-validity");
    if (years == 0 && !values.isFromFile()) {
      throw ConfigException.invalid("--self-signed-cert-validity must be at least 1 year, not 0");
    }
    return Optional.of(
        new Credentials.Generated(
            dataDir.resolve("fixtures").resolve(side),
            UrlList.parse(urls, values.text(urls)).stream().map(UrlList::host).distinct().toList(),
            Math.clamp(years, 1, YEARS_MAX) * DAYS_PER_YEAR));
  }

  private Optional<Credentials> files(
      String certificateOption, String keyOption, String passwordOption) {
    Optional<Path> certificate = path(certificateOption);
    Optional<Path> key = path(keyOption);
    if (certificate.isPresent() != key.isPresent()) {
      throw ConfigException.invalid(
          "KeyFile and CertFile must both be present[key: %s, cert: %s]; look at --%s and --%s"
              .formatted(
                  values.text(keyOption),
                  values.text(certificateOption),
                  keyOption,
                  certificateOption));
    }
    return certificate.map(
        file -> new Credentials.Files(file, key.orElseThrow(), path(passwordOption)));
  }

  /**
   * The addresses of URLs. Two that differ only in {@code http} and {@code https} are one address,
   * on which both are accepted.
   */
  List<ListenAddress> addresses(String option, List<String> urls) {
    boolean isForPeers = option.equals("listen-peer-urls");
    String prefix = isForPeers ? "peer-" : "";
    boolean hasCertificate =
        !values.text(prefix + "cert-file").isEmpty() || values.isTrue(prefix + "auto-tls");
    Map<ListenAddress, Security> addresses = new LinkedHashMap<>();
    for (String url : urls) {
      Security security = UrlList.scheme(url).endsWith("s") ? Security.TLS : Security.PLAIN;
      if (security == Security.TLS && !hasCertificate) {
        throw ConfigException.invalid(
            option.equals("listen-metrics-urls")
                ? "client TLS key/cert (--cert-file, --key-file) must be provided for metrics"
                    + " secure url "
                    + url
                : "TLS key/cert (--%1$scert-file, --%1$skey-file) must be provided for %2$s url %3$s with HTTPS scheme"
                    .formatted(prefix, isForPeers ? "peer" : "client", url));
      }
      if (security == Security.PLAIN && hasCertificate) {
        values.warn(
            "scheme is http while key and cert files are present; ignoring key and cert files",
            option,
            url);
      }
      addresses.merge(
          UrlList.isSocket(url)
              ? ListenAddress.ofSocket(UrlList.socket(url), Security.PLAIN)
              : new ListenAddress(UrlList.bindAddress(option, url), Security.PLAIN),
          security,
          (one, other) -> one == other ? one : Security.BOTH);
    }
    return addresses.entrySet().stream()
        .map(entry ->
            new ListenAddress(entry.getKey().address(), entry.getValue(), entry.getKey().socket()))
        .toList();
  }
}
