// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.List;

/**
 * Checks that a member connects from an address that its certificate is for, as etcd does: by the
 * addresses in the certificate, or by name look-ups.
 */
final class AddressCheck {
  private final Names names;

  /** Name look-ups. May block. */
  interface Names {
    /** The operating system's look-ups. */
    Names SYSTEM =
        new Names() {
          @Override
          public List<InetAddress> addressesOf(String host) {
            try {
              return List.of(InetAddress.getAllByName(host));
            } catch (UnknownHostException e) {
              return List.of(); // Such a host does not cover the address.
            }
          }

          @Override
          public String nameOf(InetAddress address) {
            return address.getCanonicalHostName();
          }
        };

    /** The addresses of a host; none if it is not known. */
    List<InetAddress> addressesOf(String host);

    /** The name of an address; the address itself if it has none. */
    String nameOf(InetAddress address);
  }

  AddressCheck(Names names) {
    this.names = names;
  }

  /** Refuses {@code certificate} unless it is for {@code remote}, or names no host at all. */
  void verify(CertificateNames certificate, String remote) throws CertificateException {
    InetAddress address = CertificateNames.literal(remote);
    if (address == null) {
      throw new CertificateException("the connection has no IP address, but '" + remote + "'");
    }
    if (certificate.all().isEmpty() || certificate.addresses().contains(address)) {
      return;
    }
    if (certificate.hosts().isEmpty()) {
      throw PeerTrustManager.validForOthers(certificate, remote);
    }
    if (!isNamed(certificate, address)) {
      throw new CertificateException(
          "tls: \"%s\" does not match any of DNSNames %s".formatted(remote, certificate.hosts()));
    }
  }

  private boolean isNamed(CertificateNames certificate, InetAddress address) {
    for (String host : certificate.hosts()) {
      if (!host.startsWith("*.") && names.addressesOf(host).contains(address)) {
        return true;
      }
    }
    return certificate.cover(names.nameOf(address));
  }
}
