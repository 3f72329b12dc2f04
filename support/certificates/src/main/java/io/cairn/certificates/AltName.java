// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.jspecify.annotations.Nullable;

/**
 * A subject alternative name, or the base of a name constraint (RFC 5280, 4.2.1.6).
 *
 * @param kind whether it is a DNS name, an IP address, an email address or a URI
 * @param value the encoded name, one character per byte
 */
public record AltName(Kind kind, String value) {
  private static final Pattern URI_HOST =
      Pattern.compile("(?:[A-Za-z][A-Za-z0-9+.-]*+:)?//(?:[^/?#]*@)?([^/?#]*+)");

  /** The kinds of names that Go's X.509 library supports. */
  public enum Kind {
    EMAIL("email address"),
    DNS("DNS name"),
    URI("URI"),
    IP("IP address");

    private final String label;

    Kind(String label) {
      this.label = label;
    }
  }

  /**
   * Decodes a {@code GeneralName}. Returns null for an unsupported kind, such as a directory name.
   */
  static @Nullable AltName parse(ASN1Encodable generalName) throws IOException {
    Kind kind =
        switch (Byte.toUnsignedInt(generalName.toASN1Primitive().getEncoded()[0])) {
          case 0x81 -> Kind.EMAIL;
          case 0x82 -> Kind.DNS;
          case 0x86 -> Kind.URI;
          case 0x87 -> Kind.IP;
          default -> null;
        };
    if (kind == null) {
      return null;
    }
    byte[] octets =
        ASN1OctetString.getInstance(ASN1TaggedObject.getInstance(generalName), false).getOctets();
    AltName name = new AltName(kind, new String(octets, ISO_8859_1));
    if (kind != Kind.IP && name.value.chars().anyMatch(c -> c > 0x7F)) {
      throw new IOException("a " + kind.label + " is not ASCII");
    }
    return name;
  }

  /** Whether {@code name} is empty or consists of non-empty labels of visible ASCII characters. */
  static boolean isDomain(String name) {
    return !name.startsWith(".")
        && !name.endsWith(".")
        && !name.contains("..")
        && name.chars().allMatch(c -> c > ' ' && c <= '~');
  }

  /** The host and port of a URI; empty if it has none. */
  String hostAndPort() {
    Matcher uri = URI_HOST.matcher(value);
    return uri.lookingAt() ? uri.group(1) : "";
  }

  /** Decodes this name as an IP address. The name's kind must be {@link Kind#IP}. */
  InetAddress address() {
    try {
      return InetAddress.getByAddress(value.getBytes(ISO_8859_1));
    } catch (UnknownHostException e) {
      throw new IllegalStateException(
          "an IP address must have 4 or 16 bytes, not " + value.length(), e);
    }
  }

  /** Formats this name's kind and value for error messages. */
  String describe() {
    return kind.label + " " + Refusals.quote(kind == Kind.IP ? address().getHostAddress() : value);
  }
}
