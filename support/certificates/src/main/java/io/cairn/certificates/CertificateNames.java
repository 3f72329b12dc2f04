// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import io.cairn.certificates.AltName.Kind;
import io.cairn.spi.tls.TlsIdentity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1IA5String;
import org.bouncycastle.asn1.ASN1NumericString;
import org.bouncycastle.asn1.ASN1PrintableString;
import org.bouncycastle.asn1.ASN1T61String;
import org.bouncycastle.asn1.ASN1UTF8String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/**
 * Holds the names of a certificate's subject, and matches hosts against them.
 *
 * @param commonName the common name of the subject; empty if there is none
 * @param altNames the subject alternative names
 */
public record CertificateNames(String commonName, List<AltName> altNames) {
  /**
   * Matches one label of a host name. Underscores are allowed, because container names may contain
   * them.
   */
  private static final Pattern LABEL = Pattern.compile("[a-z0-9_][a-z0-9_-]*+");

  /** A strict IPv4 literal. The JDK would also accept shorter forms, such as {@code 127.1}. */
  private static final Pattern IPV4 =
      Pattern.compile("(N\\.){3}N".replace("N", "(25[0-5]|(2[0-4]|1[0-9]|[1-9]|)[0-9])"));

  /** The characters allowed in a {@code PrintableString}, plus two more that Go accepts. */
  private static final Pattern PRINTABLE = Pattern.compile("[A-Za-z0-9 '()+,./:=?*&-]*+");

  /**
   * Decodes the names. The JDK's decoder is not used, because it discards all names if it rejects
   * any of them.
   */
  public static CertificateNames of(X509Certificate certificate)
      throws CertificateParsingException {
    try {
      List<AltName> altNames = new ArrayList<>();
      for (ASN1Encodable each :
          ParsedCertificate.elements(certificate, Extension.subjectAlternativeName)) {
        AltName name = AltName.parse(each);
        if (name != null) {
          altNames.add(checked(name));
        }
      }
      return new CertificateNames(commonNameOf(certificate), List.copyOf(altNames));
    } catch (IOException | RuntimeException e) {
      throw ParsedCertificate.malformed(certificate, e);
    }
  }

  private static AltName checked(AltName name) throws IOException {
    int length = name.value().length();
    if (name.kind() == Kind.IP && length != 4 && length != 16) {
      throw new IOException("an IP address must have 4 or 16 bytes, not " + length);
    }
    if (name.kind() == Kind.URI && !AltName.isDomain(name.hostAndPort())) {
      throw new IOException("the " + name.describe() + " has an invalid host");
    }
    return name;
  }

  /**
   * Returns the last common name (CN) in the subject. The name is returned unescaped, because it
   * may be used as a user name.
   */
  private static String commonNameOf(X509Certificate certificate) throws IOException {
    String name = "";
    for (RDN part :
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()).getRDNs()) {
      for (AttributeTypeAndValue attribute : part.getTypesAndValues()) {
        String value = string(attribute.getValue());
        if (Objects.equals(attribute.getType(), BCStyle.CN)) {
          name = value;
        }
      }
    }
    return name;
  }

  private static String string(ASN1Encodable value) throws IOException {
    return switch (value) {
      case ASN1UTF8String text -> text.getString();
      case ASN1PrintableString text when PRINTABLE.matcher(text.getString()).matches() ->
          text.getString();
      case ASN1IA5String text when ASN1IA5String.isIA5String(text.getString()) -> text.getString();
      case ASN1NumericString text -> text.getString();
      case ASN1T61String text -> text.getString();
      case ASN1BMPString text -> text.getString();
      default -> throw new IOException("an attribute of the subject is not a valid string");
    };
  }

  /** The DNS names, in lower case. */
  public List<String> hosts() {
    return altNames.stream()
        .filter(name -> name.kind() == Kind.DNS)
        .map(name -> name.value().toLowerCase(Locale.ROOT))
        .toList();
  }

  public List<InetAddress> addresses() {
    return altNames.stream().filter(name -> name.kind() == Kind.IP).map(AltName::address).toList();
  }

  /** Whether the certificate is valid for {@code host}, a DNS name or an IP address. */
  public boolean matches(String host) {
    InetAddress address = parseAddress(host);
    if (address != null) {
      return addresses().contains(address);
    }
    if (host.isEmpty() || host.equals(".") || host.chars().anyMatch(c -> c > 0x7F)) {
      return false;
    }
    List<String> hosts = hosts();
    String given = host.toLowerCase(Locale.ROOT);
    if (hosts.contains(given)) {
      return true;
    }
    // Match wildcards and ignore a trailing dot, but only if the host name is well formed.
    String name = given.endsWith(".") ? given.substring(0, given.length() - 1) : given;
    List<String> labels = List.of(name.split("\\.", -1));
    return labels.stream().allMatch(LABEL.asMatchPredicate())
        && (hosts.contains(name)
            || (labels.size() > 1 && hosts.contains("*" + name.substring(name.indexOf('.')))));
  }

  /** Checks that the certificate is valid for {@code host}. */
  public void requireMatch(String host) throws CertificateException {
    if (matches(host)) {
      return;
    }
    String found =
        !all().isEmpty()
            ? "is valid for " + Refusals.list(all()) + ", not " + host
            : commonName.equalsIgnoreCase(host)
                ? "relies on legacy Common Name field"
                : "is not valid for any names, but wanted to match " + host;
    throw Refusals.of(
        "x509: certificate %s; reissue it with %s as a subject alternative name, unless the"
            + " address is wrong",
        found, host);
  }

  /**
   * Parses {@code host} as an IP literal, with or without brackets. Returns null if it is not an IP
   * literal.
   */
  public static @Nullable InetAddress parseAddress(String host) {
    String bare =
        host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    try {
      // The JDK looks up neither a valid IPv4 literal nor anything in brackets.
      return bare.contains(":")
          ? InetAddress.getByName("[" + bare + "]")
          : IPV4.matcher(bare).matches() ? InetAddress.getByName(bare) : null;
    } catch (UnknownHostException e) {
      return null; // The JDK has no method that only tests a literal.
    }
  }

  /** All DNS names and IP addresses, as strings. */
  public List<String> all() {
    List<String> all = new ArrayList<>(hosts());
    addresses().forEach(address -> all.add(address.getHostAddress()));
    return all;
  }

  public TlsIdentity identity() {
    return new TlsIdentity(commonName, all());
  }
}
