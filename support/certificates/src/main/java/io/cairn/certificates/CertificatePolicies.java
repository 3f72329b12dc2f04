// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.x509.Extension;
import org.jspecify.annotations.Nullable;

/**
 * The policy extensions of a certificate, and their validation (RFC 5280, 6.1).
 *
 * <p>A member accepts any policy, so validation fails in only one case: the chain requires an
 * explicit policy, but its certificates have no policy in common. The outcome depends only on the
 * lowest level of the RFC's policy tree, so only that level is stored, as a set. The last three
 * parameters are countdowns. For example, 2 means that the restriction takes effect after two more
 * certificates in the chain.
 *
 * @param asserted the policies of the certificate
 * @param mappings the policy mappings that apply below this CA
 * @param requireExplicit when a policy becomes mandatory
 * @param inhibitMapping when mappings cease to apply
 * @param inhibitAny when {@code anyPolicy} ceases to match
 */
record CertificatePolicies(
    Set<String> asserted,
    List<Mapping> mappings,
    long requireExplicit,
    long inhibitMapping,
    long inhibitAny) {
  private static final String ANY = "2.5.29.32.0";
  private static final long NEVER = Long.MAX_VALUE;

  /**
   * Declares two policies equivalent: the issuer's policy {@code from} is called {@code to} in the
   * certificates below this CA.
   */
  record Mapping(String from, String to) {}

  static CertificatePolicies parse(X509Certificate x509) throws IOException {
    Set<String> asserted = new LinkedHashSet<>();
    for (ASN1Encodable each : ParsedCertificate.elements(x509, Extension.certificatePolicies)) {
      if (!asserted.add(identifier(each, 0))) {
        throw new IOException("a certificate policy is listed twice");
      }
    }
    List<Mapping> mappings = new ArrayList<>();
    for (ASN1Encodable each : ParsedCertificate.elements(x509, Extension.policyMappings)) {
      mappings.add(new Mapping(identifier(each, 0), identifier(each, 1)));
    }
    List<ASN1Encodable> constraints = ParsedCertificate.elements(x509, Extension.policyConstraints);
    return new CertificatePolicies(
        asserted,
        mappings,
        counter(constraints, 0),
        counter(constraints, 1),
        counter(
            ASN1Integer.getInstance(
                ParsedCertificate.extension(x509, Extension.inhibitAnyPolicy))));
  }

  private static String identifier(ASN1Encodable sequence, int index) {
    return ASN1ObjectIdentifier.getInstance(ASN1Sequence.getInstance(sequence).getObjectAt(index))
        .getId();
  }

  private static long counter(List<ASN1Encodable> fields, int tag) {
    for (ASN1Encodable field : fields) {
      if (field instanceof ASN1TaggedObject tagged && tagged.hasContextTag(tag)) {
        return counter(ASN1Integer.getInstance(tagged, false));
      }
    }
    return NEVER;
  }

  private static long counter(@Nullable ASN1Integer value) {
    return value == null || value.longValueExact() < 0 ? NEVER : value.longValueExact();
  }

  /**
   * Whether the policies of a chain are valid. The chain must begin with the leaf. The root's
   * policies are ignored.
   */
  static boolean areValid(List<ParsedCertificate> chain) {
    if (chain.size() == 1) {
      return true;
    }
    Set<String> expected = Set.of(ANY);
    boolean hasPolicies = true;
    long untilExplicit = NEVER;
    long untilNoMapping = NEVER;
    long untilNoAny = NEVER;
    for (ParsedCertificate ca : chain.subList(1, chain.size() - 1).reversed()) {
      CertificatePolicies policies = ca.policies();
      boolean isSelfIssued = ca.subject().equals(ca.issuer());
      Set<String> valid = policies.matching(expected, untilNoAny > 0 || isSelfIssued);
      hasPolicies &= !policies.asserted.isEmpty();
      if (hasPolicies && untilNoMapping > 0 && policies.mapsAnyPolicy()) {
        return false;
      }
      expected = policies.mapped(valid, untilNoMapping > 0);
      int step = isSelfIssued ? 0 : 1;
      untilExplicit = Math.min(untilExplicit - step, policies.requireExplicit);
      untilNoMapping = Math.min(untilNoMapping - step, policies.inhibitMapping);
      untilNoAny = Math.min(untilNoAny - step, policies.inhibitAny);
    }
    CertificatePolicies leaf = chain.getFirst().policies();
    boolean needsPolicy = untilExplicit <= 1 || leaf.requireExplicit == 0;
    return !needsPolicy || !leaf.matching(expected, untilNoAny > 0).isEmpty();
  }

  /** Returns the policies that this certificate asserts and that its issuers also allow. */
  private Set<String> matching(Set<String> expected, boolean honorsAny) {
    Set<String> valid = new LinkedHashSet<>(asserted);
    boolean assertsAny = valid.remove(ANY);
    if (!expected.contains(ANY)) {
      valid.retainAll(expected);
    }
    if (assertsAny && honorsAny) {
      valid.addAll(expected);
    }
    return valid;
  }

  private boolean mapsAnyPolicy() {
    return mappings.stream().anyMatch(each -> each.from().equals(ANY) || each.to().equals(ANY));
  }

  /**
   * Applies this CA's policy mappings, and returns the policies that the next certificate in the
   * chain may assert.
   */
  private Set<String> mapped(Set<String> valid, boolean honorsMappings) {
    Set<String> next = new LinkedHashSet<>(valid);
    mappings.forEach(each -> next.remove(each.from()));
    for (Mapping each : mappings) {
      if (honorsMappings && valid.contains(each.from())) {
        next.add(each.to());
      }
    }
    return next;
  }
}
