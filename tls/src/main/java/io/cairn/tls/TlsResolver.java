// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.PemFile;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.tls.TlsOptions.Checks;
import io.cairn.tls.TlsOptions.Credentials;
import io.cairn.tls.TlsOptions.Port;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Resolves the options of {@link PemTlsPlugin}. */
final class TlsResolver {
  private static final int DAYS_PER_YEAR = 365;

  /**
   * The longest certificate validity, in years. A limit is needed because a certificate cannot hold
   * a date after the year 9999.
   */
  private static final int YEARS_MAX = 1000;

  private static final Pattern TLS_SCHEME = Pattern.compile("(?i)\\b(https|unixs):");

  private static final List<String> CLIENT_URLS =
      List.of("listen-client-urls", "listen-client-http-urls", "listen-metrics-urls");

  /** The options that restrict who may connect. */
  private static final List<String> CLIENT_DEMANDS =
      List.of(
          "client-cert-auth",
          "client-cert-allowed-cn",
          "client-cert-allowed-hostname",
          "client-crl-file",
          "trusted-ca-file");

  private static final List<String> PEER_DEMANDS =
      List.of("peer-client-cert-auth", "peer-cert-allowed-cn", "peer-cert-allowed-hostname");

  /** The options by which an operator expects the traffic between members to be encrypted. */
  private static final List<String> PEER_ENCRYPTION =
      List.of(
          "peer-cert-file",
          "peer-client-cert-file",
          "peer-auto-tls",
          "peer-trusted-ca-file",
          "peer-crl-file");

  private static final List<String> PEER_URLS =
      List.of("listen-peer-urls", "initial-advertise-peer-urls", "initial-cluster");

  private final Settings values;

  TlsResolver(Settings values) {
    this.values = values;
  }

  /** Validates all TLS options. Any errors are reported together in one exception. */
  void check() {
    List<Runnable> checks = new ArrayList<>(List.of(this::protocols, this::clients, this::peers));
    for (String option : CLIENT_URLS) {
      checks.add(() -> checkCertificate(option, ""));
    }
    checks.add(() -> checkCertificate("listen-peer-urls", "peer-"));
    checks.add(this::checkPlainClientUrls);
    checks.add(this::checkPlainPeerUrls);
    checks.add(() -> checkDemands(CLIENT_DEMANDS, "trusted-ca-file", CLIENT_URLS));
    checks.add(
        () -> checkDemands(PEER_DEMANDS, "peer-trusted-ca-file", List.of("listen-peer-urls")));
    List<String> errors = new ArrayList<>();
    for (Runnable check : checks) {
      try {
        check.run();
      } catch (IllegalArgumentException e) {
        errors.add(String.valueOf(e.getMessage()));
      }
    }
    if (!errors.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", errors));
    }
  }

  TlsOptions resolve() {
    return new TlsOptions(clients(), peers(), protocols());
  }

  /**
   * Refuses a restriction that would keep nobody out. etcd ignores it without TLS, and without a CA
   * file it admits the customers of every CA that the system trusts.
   */
  private void checkDemands(List<String> demands, String caOption, List<String> urlOptions) {
    for (String demand : demands) {
      if (!isOn(demand)) {
        continue;
      }
      if (values.isDeclared(urlOptions.getFirst()) && !hasTls(urlOptions)) {
        throw new IllegalArgumentException(
            "--%s has no effect without TLS; use an https URL in --%s, or remove the option"
                .formatted(demand, urlOptions.getFirst()));
      }
      if (values.path(caOption).isEmpty()) {
        throw new IllegalArgumentException(
            "--%s needs --%s; set it to the file of the CAs whose certificates may connect"
                .formatted(demand, caOption));
      }
    }
  }

  /** Refuses a way around client certificates for other hosts. */
  private void checkPlainClientUrls() {
    if (values.path("trusted-ca-file").isEmpty()) {
      return;
    }
    for (String option : CLIENT_URLS.subList(0, 2)) {
      for (ListenAddress each :
          values.isDeclared(option) ? values.addresses(option) : List.<ListenAddress>of()) {
        if (each.security() != ListenAddress.Security.TLS && isReachable(each)) {
          throw new IllegalArgumentException(
              "--%s has an http URL at %s, where other hosts would need no certificate; use only https or a loopback address, or demand certificates after the last client has changed to TLS"
                  .formatted(option, each.address().getHostString()));
        }
      }
    }
  }

  /**
   * Refuses certificates for peers that would encrypt nothing. A sole member on loopback has no
   * traffic to protect, and NixOS gives it such options by default.
   */
  private void checkPlainPeerUrls() {
    String listen = PEER_URLS.getFirst();
    List<String> inVain =
        PEER_ENCRYPTION.stream().filter(this::isOn).map(option -> "--" + option).toList();
    if (!inVain.isEmpty()
        && values.isDeclared(listen)
        && !hasTls(PEER_URLS)
        && (expectsPeers()
            || values.addresses(listen).stream().anyMatch(TlsResolver::isReachable))) {
      throw new IllegalArgumentException(
          "no peer URL is https, so data would pass between members in clear text in spite of %s; use https in --listen-peer-urls, --initial-advertise-peer-urls and --initial-cluster. In a running cluster, first add an https URL to --listen-peer-urls, at the same port. If clear text is intended, remove the peer options for TLS"
              .formatted(String.join(" and ", inVain)));
    }
  }

  /** Whether other hosts can connect to an address. */
  private static boolean isReachable(ListenAddress listener) {
    InetAddress address = listener.address().getAddress();
    return address != null && !address.isLoopbackAddress();
  }

  private boolean isOn(String option) {
    return !values.text(option).isEmpty() && !values.text(option).equals("false");
  }

  private Protocols protocols() {
    return Protocols.of(
        values.text("tls-min-version"),
        values.text("tls-max-version"),
        values.words("cipher-suites"));
  }

  private Port clients() {
    return hasTls(CLIENT_URLS)
        ? clientPort()
        : orIgnored("no client URL uses TLS", this::clientPort);
  }

  /**
   * Resolves the TLS settings for the peer port. A member with a certificate may need TLS to reach
   * its peers, even if its own URLs do not use TLS.
   */
  private Port peers() {
    return hasTls(PEER_URLS)
            || values.path("peer-cert-file").isPresent()
            || values.path("peer-key-file").isPresent()
        ? requireAcceptable(peerPort())
        : orIgnored("no peer URL uses TLS", this::peerPort);
  }

  /**
   * Refuses options with which members would reject each other's generated certificates. etcd
   * ignores the demand for certificates instead, which leaves the peer port open to every host.
   */
  private Port requireAcceptable(Port port) {
    if (port.demandsCertificates()
        && port.dialer().orElse(null) instanceof Credentials.Generated own
        && !trustsGenerated(port, own)) {
      String problem =
          "--peer-auto-tls generates a self-signed certificate, which members with"
              + " --peer-client-cert-auth or --peer-trusted-ca-file reject. Set --peer-cert-file"
              + " and --peer-key-file ('cairnutl cert' creates the files), or use --peer-auto-tls"
              + " alone to encrypt without authentication";
      if (expectsPeers()) {
        throw new IllegalArgumentException(problem);
      }
      values.warn("other members with these options cannot connect", "error", problem);
    }
    return port;
  }

  /** Returns whether the operator has collected generated certificates in the CA file. */
  private static boolean trustsGenerated(Port port, Credentials.Generated own) {
    if (port.authorities().isEmpty() || !Files.exists(own.certificate())) {
      return false;
    }
    try {
      var subject =
          PemFile.read(own.certificate()).certificates().getFirst().getSubjectX500Principal();
      return PemFile.read(port.authorities().get()).certificates().stream()
          .anyMatch(trusted -> trusted.getSubjectX500Principal().equals(subject));
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private boolean expectsPeers() {
    return wordsOf("initial-cluster").map(member -> member.split("=", 2)[0]).distinct().count() > 1
        || wordsOf("discovery-srv", "discovery-endpoints").findAny().isPresent();
  }

  private Stream<String> wordsOf(String... options) {
    return Stream.of(options)
        .filter(values::isDeclared)
        .flatMap(option -> values.words(option).stream());
  }

  /**
   * Resolves the TLS settings for a port that does not use TLS. As in etcd, invalid options for
   * such a port cause only a warning and do not prevent startup.
   */
  private Port orIgnored(String why, Supplier<Port> port) {
    try {
      return port.get();
    } catch (IllegalArgumentException e) {
      values.warn(
          "ignoring invalid options because " + why, "error", String.valueOf(e.getMessage()));
      return Port.NONE;
    }
  }

  private boolean hasTls(List<String> options) {
    return options.stream()
        .filter(values::isDeclared)
        .anyMatch(option -> TLS_SCHEME.matcher(values.text(option)).find());
  }

  private Port clientPort() {
    return new Port(
        own("", "client", "listen-client-urls"),
        Optional.empty(), // This member never connects to its own client port.
        values.path("trusted-ca-file"),
        values.path("client-crl-file"),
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
        values.path("peer-trusted-ca-file"),
        values.path("peer-crl-file"),
        new Checks(
            values.isTrue("peer-client-cert-auth"),
            values.words("peer-cert-allowed-cn"),
            values.words("peer-cert-allowed-hostname"),
            !values.isTrue("peer-skip-client-san-verification"),
            isGenerated));
  }

  /** Returns the listener's credentials, which are either supplied by the operator or generated. */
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
      throw new IllegalArgumentException(
          "--self-signed-cert-validity must be at least 1 year, not 0");
    }
    return Optional.of(
        new Credentials.Generated(
            values.dataDirectory().resolve("fixtures").resolve(side),
            values.addresses(urls).stream()
                .map(each ->
                    each.socket().isPresent() ? "localhost" : each.address().getHostString())
                .distinct()
                .toList(),
            Math.clamp(years, 1, YEARS_MAX) * DAYS_PER_YEAR));
  }

  private Optional<Credentials> files(
      String certificateOption, String keyOption, String passwordOption) {
    Optional<Path> certificate = values.path(certificateOption);
    Optional<Path> key = values.path(keyOption);
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException(
          "--%s and --%s must be set together".formatted(keyOption, certificateOption));
    }
    return certificate.map(
        file -> new Credentials.Files(file, key.orElseThrow(), values.path(passwordOption)));
  }

  /**
   * Checks the URLs in {@code option}. A TLS URL without a certificate is an error. A plaintext URL
   * causes a warning if a certificate is configured.
   */
  private void checkCertificate(String option, String prefix) {
    if (!values.isDeclared(option)) {
      return;
    }
    boolean hasCertificate =
        !values.text(prefix + "cert-file").isEmpty() || values.isTrue(prefix + "auto-tls");
    for (String url : values.words(option)) {
      boolean isTls = TLS_SCHEME.matcher(url).lookingAt();
      if (isTls && !hasCertificate) {
        throw new IllegalArgumentException(
            option.equals("listen-metrics-urls")
                ? "client TLS key/cert (--cert-file, --key-file) must be provided for metrics"
                    + " secure url "
                    + url
                : "TLS key/cert (--%1$scert-file, --%1$skey-file) must be provided for %2$s url %3$s with HTTPS scheme"
                    .formatted(prefix, prefix.isEmpty() ? "client" : "peer", url));
      }
      // A separate URL for metrics usually exists so that probes need no TLS.
      if (!isTls && hasCertificate && !option.equals("listen-metrics-urls")) {
        values.warn(
            "this URL does not use TLS, so it is not encrypted, and demands no certificate",
            option,
            url);
      }
    }
  }
}
