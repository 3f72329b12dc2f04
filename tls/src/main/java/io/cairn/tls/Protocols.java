// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;

/**
 * The versions and cipher suites that connections may use.
 *
 * @param versions the TLS versions, as the JDK names them
 * @param suites the cipher suites of TLS 1.2, as the JDK names them; empty for the JDK's defaults
 */
public record Protocols(List<String> versions, List<String> suites) {
  private static final String TLS_1_2 = "TLS1.2";
  private static final String TLS_1_3 = "TLS1.3";

  /** The IANA names of the cipher suites that etcd recognizes. */
  private static final Set<String> KNOWN =
      Set.of(
          "TLS_AES_128_GCM_SHA256",
          "TLS_AES_256_GCM_SHA384",
          "TLS_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
          "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
          "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
          "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
          "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
          "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
          "TLS_RSA_WITH_AES_128_CBC_SHA",
          "TLS_RSA_WITH_AES_128_CBC_SHA256",
          "TLS_RSA_WITH_AES_128_GCM_SHA256",
          "TLS_RSA_WITH_AES_256_CBC_SHA",
          "TLS_RSA_WITH_AES_256_GCM_SHA384",
          "TLS_RSA_WITH_RC4_128_SHA");

  /** TLS 1.2 and 1.3, with the JDK's default cipher suites. */
  public static final Protocols DEFAULT = of(TLS_1_2, "", List.of());

  /** Copies the lists. */
  public Protocols {
    versions = List.copyOf(versions);
    suites = List.copyOf(suites);
  }

  /**
   * Parses the settings in the form of etcd's options.
   *
   * @param min the lowest version
   * @param max the highest version; empty for the newest
   * @param suites names of cipher suites
   * @throws IllegalArgumentException with etcd's message if a version or suite is unknown
   */
  public static Protocols of(String min, String max, List<String> suites) {
    for (String version : List.of(min, max)) {
      if (!version.isEmpty() && !version.equals(TLS_1_2) && !version.equals(TLS_1_3)) {
        throw new IllegalArgumentException(
            "unexpected TLS version (must be one of: TLS1.2, TLS1.3)");
      }
    }
    if (min.equals(TLS_1_3) && max.equals(TLS_1_2)) {
      throw new IllegalArgumentException(
          "min version (TLS1.3) is greater than max version (TLS1.2)");
    }
    if (min.equals(TLS_1_3) && !suites.isEmpty()) {
      throw new IllegalArgumentException(
          "cipher suites cannot be configured when only TLS1.3 is enabled");
    }
    List<String> versions = new ArrayList<>();
    if (!max.equals(TLS_1_2)) {
      versions.add("TLSv1.3");
    }
    if (!min.equals(TLS_1_3)) {
      versions.add("TLSv1.2");
    }
    return new Protocols(versions, suites.stream().map(Protocols::suite).toList());
  }

  private static String suite(String name) {
    String full = name.endsWith("_CHACHA20_POLY1305") ? name + "_SHA256" : name;
    if (!KNOWN.contains(full)) {
      throw new IllegalArgumentException(
          "unexpected TLS cipher suite in --cipher-suites; use the names of the IANA registry");
    }
    return full;
  }

  /**
   * Checks that at least one suite can be used in {@code context}.
   *
   * @throws IOException if every handshake would fail
   */
  void check(SSLContext context) throws IOException {
    List<String> available = List.of(context.createSSLEngine().getEnabledCipherSuites());
    if (!suites.isEmpty()
        && !versions.contains("TLSv1.3")
        && Collections.disjoint(suites, available)) {
      throw new IOException(
          "the Java runtime has disabled every suite in --cipher-suites="
              + String.join(",", suites)
              + "; choose from "
              + KNOWN.stream()
                  .filter(suite -> suite.contains("_WITH_") && available.contains(suite))
                  .sorted()
                  .toList());
    }
  }

  /**
   * Applies the settings to {@code engine}. Suites that the JDK has disabled as unsafe stay
   * disabled.
   */
  void apply(SSLEngine engine) {
    engine.setEnabledProtocols(versions.toArray(String[]::new));
    if (suites.isEmpty()) {
      return;
    }
    List<String> enabled = new ArrayList<>();
    for (String suite : engine.getEnabledCipherSuites()) {
      boolean isForTls13 = !suite.contains("_WITH_");
      if (isForTls13 || suites.contains(suite)) {
        enabled.add(suite);
      }
    }
    engine.setEnabledCipherSuites(enabled.toArray(String[]::new));
  }
}
