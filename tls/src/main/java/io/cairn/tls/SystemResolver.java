// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.certificates.CertificateNames;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Hashtable;
import java.util.List;
import javax.naming.Context;
import javax.naming.NameNotFoundException;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.directory.DirContext;
import javax.naming.directory.InitialDirContext;

/**
 * Looks up names in the hosts file and in DNS.
 *
 * <p>An address can have several names, such as one for each Kubernetes service that selects a pod.
 * The JDK's reverse look-up returns only one of them, so this class also reads both sources itself.
 *
 * @param hostsFile the file that takes precedence over DNS
 * @param dnsUrl the name servers as a JNDI URL; {@code dns:} stands for those of the system
 */
record SystemResolver(Path hostsFile, String dnsUrl) implements AddressCheck.Resolver {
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

  @Override
  public List<String> allNamesOf(InetAddress address) throws IOException {
    List<String> names = Files.isReadable(hostsFile) ? namesInHostsFile(address) : List.of();
    try {
      return names.isEmpty() ? namesInDns(address) : names;
    } catch (NameNotFoundException e) {
      return List.of();
    } catch (NamingException e) {
      throw new IOException(e);
    }
  }

  private List<String> namesInHostsFile(InetAddress address) throws IOException {
    return Files.readAllLines(hostsFile, ISO_8859_1).stream()
        .map(line -> List.of(line.split("#", 2)[0].strip().split("\\s+", -1)))
        .filter(fields -> address.equals(CertificateNames.parseAddress(fields.getFirst())))
        .flatMap(fields -> fields.stream().skip(1))
        .toList();
  }

  // JNDI requires a Hashtable. Its DNS provider returns attributes as strings, and loads no object.
  @SuppressWarnings({"BanJNDI", "JdkObsolete"})
  private List<String> namesInDns(InetAddress address) throws NamingException {
    Hashtable<String, String> settings = new Hashtable<>();
    settings.put(Context.INITIAL_CONTEXT_FACTORY, "com.sun.jndi.dns.DnsContextFactory");
    settings.put(Context.PROVIDER_URL, dnsUrl);
    // Two attempts wait three seconds for each server, which fits into the time of a handshake.
    settings.put("com.sun.jndi.dns.timeout.retries", "2");
    DirContext dns = new InitialDirContext(settings);
    try {
      Attribute found = dns.getAttributes(reverseName(address), new String[] {"PTR"}).get("PTR");
      return found == null
          ? List.of()
          : Collections.list(found.getAll()).stream().map(Object::toString).toList();
    } finally {
      dns.close();
    }
  }

  /** Returns the name of the address's PTR records (RFC 1035 3.5, RFC 3596 2.5). */
  private static String reverseName(InetAddress address) {
    byte[] bytes = address.getAddress();
    boolean isV4 = bytes.length == 4;
    StringBuilder name = new StringBuilder(isV4 ? "in-addr.arpa" : "ip6.arpa");
    for (byte each : bytes) {
      int value = Byte.toUnsignedInt(each);
      name.insert(0, isV4 ? value + "." : "%x.%x.".formatted(value & 15, value >> 4));
    }
    return name.toString();
  }
}
