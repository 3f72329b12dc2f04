// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.certificates.AltName.Kind;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.security.cert.CertificateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Primitive;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;

/**
 * The names that a CA may certify (RFC 5280, 4.2.1.10). As in Go, the constraints apply to every
 * certificate below the CA in the chain. Only subject alternative names are checked, not subjects
 * or common names.
 *
 * @param permitted the permitted subtrees. Each kind of name is checked separately: for example, if
 *     the list has DNS subtrees, every DNS name must lie in one of them
 * @param excluded the excluded subtrees. A name must lie outside all of them
 * @param isComplete false if constraints of other kinds, such as directory names, were dropped
 */
record NameConstraints(List<AltName> permitted, List<AltName> excluded, boolean isComplete) {

  static NameConstraints parse(ASN1Primitive extension) throws IOException {
    List<AltName> permitted = new ArrayList<>();
    List<AltName> excluded = new ArrayList<>();
    int count = 0;
    for (ASN1Encodable field : ASN1Sequence.getInstance(extension)) {
      ASN1TaggedObject subtrees = ASN1TaggedObject.getInstance(field);
      if (!subtrees.hasContextTag(0) && !subtrees.hasContextTag(1)) {
        throw new IOException("invalid name constraints");
      }
      for (ASN1Encodable subtree : ASN1Sequence.getInstance(subtrees, false)) {
        count++;
        AltName base = AltName.parse(ASN1Sequence.getInstance(subtree).getObjectAt(0));
        if (base != null) {
          if (!isValidConstraint(base)) {
            throw new IOException("invalid name constraint of kind " + base.kind());
          }
          (subtrees.hasContextTag(0) ? permitted : excluded).add(base);
        }
      }
    }
    if (count == 0) {
      throw new IOException("empty name constraints");
    }
    return new NameConstraints(
        List.copyOf(permitted), List.copyOf(excluded), count == permitted.size() + excluded.size());
  }

  private static boolean isValidConstraint(AltName base) {
    String value = base.value();
    boolean isDomain =
        !value.equals(".") && AltName.isDomain(value.startsWith(".") ? value.substring(1) : value);
    return switch (base.kind()) {
      case DNS -> isDomain;
      case EMAIL -> value.contains("@") ? isMailbox(value) : isDomain;
      case URI -> isDomain && CertificateNames.parseAddress(value) == null;
      case IP ->
          (value.length() == 8 || value.length() == 32)
              && isPrefixMask(value.substring(value.length() / 2));
    };
  }

  private static boolean isPrefixMask(String mask) {
    BigInteger bits = new BigInteger(1, mask.getBytes(ISO_8859_1));
    return bits.signum() == 0
        || bits.getLowestSetBit() + bits.bitCount() == mask.length() * Byte.SIZE;
  }

  private static boolean isMailbox(String address) {
    int at = address.lastIndexOf('@');
    if (at <= 0 || !AltName.isDomain(address.substring(at + 1))) {
      return false;
    }
    String local = address.substring(0, at);
    return (local.length() > 1 && local.startsWith("\"") && local.endsWith("\""))
        || (AltName.isDomain(local)
            && local.chars().noneMatch(c -> "\"(),:;<>@[]".indexOf(c) >= 0));
  }

  int size() {
    return permitted.size() + excluded.size();
  }

  /**
   * Checks that every name in {@code certificate} satisfies these constraints, which belong to
   * {@code ca}.
   */
  void check(ParsedCertificate certificate, ParsedCertificate ca) throws CertificateException {
    for (AltName name : certificate.names().altNames()) {
      String violation = violation(name);
      if (!violation.isEmpty()) {
        throw Refusals.of(
            "x509: a root or intermediate certificate is not authorized to sign for this name: %s"
                + " of %s %s the name constraints of %s; reissue the certificate without that name",
            name.describe(), certificate, violation, ca);
      }
    }
  }

  /**
   * Describes how {@code name} violates the constraints. Returns an empty string if the name is
   * allowed.
   */
  private String violation(AltName name) {
    String domain = domainOf(name);
    boolean isComparable =
        switch (name.kind()) {
          case IP -> true;
          case DNS -> AltName.isDomain(domain);
          case EMAIL -> isMailbox(name.value());
          case URI ->
              !domain.isEmpty()
                  && AltName.isDomain(domain)
                  && CertificateNames.parseAddress(domain) == null;
        };
    if (!isComparable) {
      return "cannot be matched against";
    }
    List<AltName> required = ofKind(permitted, name.kind());
    if (!required.isEmpty() && required.stream().noneMatch(base -> contains(base, name, domain))) {
      return "is not permitted by";
    }
    boolean isExcluded =
        ofKind(excluded, name.kind()).stream()
            .anyMatch(base -> contains(base, name, domain) || wildcardMatches(domain, base));
    return isExcluded ? "is excluded by" : "";
  }

  private static List<AltName> ofKind(List<AltName> bases, Kind kind) {
    return bases.stream().filter(base -> base.kind() == kind).toList();
  }

  /** The domain of a name in lower case; empty for an IP address. */
  private static String domainOf(AltName name) {
    String domain =
        switch (name.kind()) {
          case IP -> "";
          case DNS -> name.value();
          case EMAIL -> name.value().substring(name.value().lastIndexOf('@') + 1);
          case URI -> name.hostAndPort().replaceFirst(":[0-9]*+$", "");
        };
    return domain.toLowerCase(Locale.ROOT);
  }

  private static boolean contains(AltName base, AltName name, String domain) {
    if (base.kind() == Kind.IP) {
      return networkContains(base.value(), name.value());
    }
    String parent = domainOf(base.kind() == Kind.URI ? new AltName(Kind.DNS, base.value()) : base);
    int at = base.value().lastIndexOf('@');
    if (base.kind() == Kind.EMAIL && at >= 0) {
      // Only the local part of an email address is case-sensitive.
      return domain.equals(parent)
          && name.value().length() == base.value().length()
          && name.value().regionMatches(0, base.value(), 0, at);
    }
    return parent.isEmpty()
        || domain.equals(parent)
        || domain.endsWith(parent.startsWith(".") ? parent : "." + parent);
  }

  /**
   * Returns whether {@code domain} is a wildcard that covers the excluded host {@code base}. For
   * example, excluding {@code a.example.com} also excludes {@code *.example.com}.
   */
  private static boolean wildcardMatches(String domain, AltName base) {
    int dot = domain.indexOf('.');
    int baseDot = base.value().indexOf('.');
    return domain.startsWith("*")
        && dot >= 0
        && baseDot >= 0
        && domain.substring(dot).equalsIgnoreCase(base.value().substring(baseDot));
  }

  /**
   * Returns whether {@code network} contains {@code address}. The network is encoded as an address
   * followed by a mask.
   */
  private static boolean networkContains(String network, String address) {
    int length = address.length();
    if (network.length() != 2 * length) {
      return false;
    }
    for (int i = 0; i < length; i++) {
      if (((network.charAt(i) ^ address.charAt(i)) & network.charAt(length + i)) != 0) {
        return false;
      }
    }
    return true;
  }
}
