// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.Locale;

/**
 * Checks that a peer connects from an address that its certificate is valid for. As in etcd, the
 * address is compared with the certificate's IP addresses, and the certificate's DNS names are
 * checked through DNS look-ups.
 */
final class AddressCheck {
  private static final String REMEDY =
      "add the address to the peer's certificate, or set --peer-skip-client-san-verification";

  private final Resolver resolver;

  /** Performs DNS look-ups. Its methods may block. */
  interface Resolver {
    /** The resolver of the operating system. */
    Resolver SYSTEM =
        new Resolver() {
          @Override
          public List<InetAddress> addressesOf(String host) {
            try {
              return List.of(InetAddress.getAllByName(host));
            } catch (UnknownHostException e) {
              return List.of();
            }
          }

          @Override
          public String nameOf(InetAddress address) {
            return address.getCanonicalHostName();
          }
        };

    /** Resolves a host name. Returns an empty list if the host is unknown. */
    List<InetAddress> addressesOf(String host);

    /**
     * Returns the host name from a reverse look-up, or the address as a string if it has no name.
     */
    String nameOf(InetAddress address);
  }

  AddressCheck(Resolver resolver) {
    this.resolver = resolver;
  }

  /**
   * Checks that {@code certificate} is valid for {@code remote}. A certificate that names no host
   * is also accepted.
   */
  void verify(CertificateNames certificate, String remote) throws CertificateException {
    if (certificate.all().isEmpty()) {
      return;
    }
    InetAddress address = CertificateNames.parseAddress(remote);
    if (address == null) {
      throw Refusals.of(
          "tls: the connection from \"%s\" has no IP address to compare with the certificate; set"
              + " --peer-skip-client-san-verification",
          remote);
    }
    if (certificate.addresses().contains(address)) {
      return;
    }
    List<String> hosts = certificate.hosts();
    if (hosts.isEmpty()) {
      throw Refusals.of(
          "x509: certificate is valid for %s, not %s; %s",
          Refusals.list(certificate.all()), remote, REMEDY);
    }
    if (!resolvesTo(hosts, address) && !isNameOf(hosts, address)) {
      throw Refusals.of(
          "tls: \"%s\" does not match any of DNSNames [%s]; %s",
          remote, Refusals.list(hosts), REMEDY);
    }
  }

  private boolean resolvesTo(List<String> hosts, InetAddress address) {
    // Skip empty names, which the JDK would resolve to the loopback address.
    return hosts.stream()
        .filter(host -> !host.isEmpty() && !host.startsWith("*."))
        .anyMatch(host -> resolver.addressesOf(host).contains(address));
  }

  /**
   * Returns whether the reverse DNS name of {@code address} matches one of {@code hosts}. A
   * wildcard matches any number of labels here, whereas in a server certificate it matches only
   * one.
   */
  private boolean isNameOf(List<String> hosts, InetAddress address) {
    String found = resolver.nameOf(address).toLowerCase(Locale.ROOT);
    String name = found.endsWith(".") ? found.substring(0, found.length() - 1) : found;
    return CertificateNames.parseAddress(name) == null
        && hosts.stream()
            .anyMatch(host ->
                host.startsWith("*.") ? name.endsWith(host.substring(1)) : name.equals(host));
  }
}
