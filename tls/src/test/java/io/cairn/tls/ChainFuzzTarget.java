// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.certificates.ChainVerifier;
import io.cairn.certificates.ParsedCertificate;
import io.cairn.certificates.TrustedCas;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The input is a series of certificates: those of a handshake, then a trusted one. The verifier
 * must throw {@link CertificateException}, or return a chain that is sound as the JDK reads it.
 *
 * <p>A mutation breaks a signature, which would hide all later checks. So each input is verified a
 * second time with new signatures.
 */
final class ChainFuzzTarget {
  private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");
  private static final int KEY_CERT_SIGN = 5;

  /** The key of all seeds. RSA signatures are not randomized, so every run has the same inputs. */
  private static final TestKey KEY = fixedKey();

  private ChainFuzzTarget() {}

  /**
   * Returns the chains whose verdicts are compared with etcd's, with a fixed key and fixed dates.
   */
  static List<byte[]> seeds() throws CertificateException {
    List<byte[]> seeds = new ArrayList<>();
    for (TestChain chain : ChainCases.generate().values()) {
      ByteArrayOutputStream seed = new ByteArrayOutputStream();
      for (Draft draft :
          Stream.of(List.of(chain.leaf), chain.sent, chain.trusted)
              .flatMap(List::stream)
              .toList()) {
        draft.key = KEY;
        draft.signingKey = KEY;
        draft.publicKey = null;
        draft.algorithm = null;
        draft.notBefore = NOW.minusSeconds(1);
        draft.notAfter = NOW.plusSeconds(1);
        seed.writeBytes(draft.certificate().getEncoded());
      }
      seeds.add(seed.toByteArray());
    }
    return seeds;
  }

  static void check(byte[] input) throws GeneralSecurityException {
    List<X509Certificate> certificates = decode(input);
    verify(certificates);
    ByteArrayOutputStream signed = new ByteArrayOutputStream();
    for (X509Certificate each : certificates) {
      signed.writeBytes(signedAgain(each));
    }
    verify(decode(signed.toByteArray()));
  }

  private static void verify(List<X509Certificate> all) throws GeneralSecurityException {
    if (all.size() < 2) {
      return;
    }
    List<X509Certificate> chain;
    try {
      List<ParsedCertificate> parsed =
          ChainVerifier.verify(
              all.subList(0, all.size() - 1),
              TrustedCas.of(List.of(all.getLast()), "the input"),
              ChainVerifier.Usage.CLIENT,
              NOW);
      var _ = parsed.getFirst().names().identity();
      chain = parsed.stream().map(ParsedCertificate::x509).toList();
    } catch (CertificateException refused) {
      return;
    }
    assertThat(chain).startsWith(all.getFirst()).endsWith(all.getLast()).doesNotHaveDuplicates();
    for (X509Certificate each : chain) {
      assertThat(NOW).isBetween(each.getNotBefore().toInstant(), each.getNotAfter().toInstant());
    }
    for (int i = 1; i < chain.size(); i++) {
      X509Certificate issuer = chain.get(i);
      chain.get(i - 1).verify(issuer.getPublicKey());
      assertThat(chain.get(i - 1).getIssuerX500Principal())
          .isEqualTo(issuer.getSubjectX500Principal());
      if (issuer.getVersion() >= 3 || i < chain.size() - 1) {
        assertThat(issuer.getBasicConstraints())
            .as("permitted intermediates")
            .isGreaterThanOrEqualTo(i - 1);
      }
      boolean[] usages = issuer.getKeyUsage();
      if (usages != null && !usages[KEY_CERT_SIGN]) {
        assertThat(Arrays.copyOf(usages, 9))
            .as("usages of a CA without keyCertSign")
            .containsOnly(false);
      }
    }
  }

  /** Returns the certificates before the first one that the JDK would refuse in a handshake. */
  private static List<X509Certificate> decode(byte[] input) {
    List<X509Certificate> certificates = new ArrayList<>();
    ByteArrayInputStream in = new ByteArrayInputStream(input);
    try {
      while (in.available() > 0) {
        certificates.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in));
      }
      return certificates;
    } catch (CertificateException | RuntimeException e) {
      return certificates;
    }
  }

  /** Overwrites the signature, which is the last field of a certificate. */
  private static byte[] signedAgain(X509Certificate certificate) throws GeneralSecurityException {
    Signature signer = Signature.getInstance(KEY.signature());
    signer.initSign(KEY.pair().getPrivate());
    signer.update(certificate.getTBSCertificate());
    byte[] signature = signer.sign();
    byte[] encoded = certificate.getEncoded();
    if (certificate.getSignature().length == signature.length) {
      System.arraycopy(signature, 0, encoded, encoded.length - signature.length, signature.length);
    }
    return encoded;
  }

  private static TestKey fixedKey() {
    try {
      SecureRandom random = SecureRandom.getInstance("SHA1PRNG");
      random.setSeed(1);
      KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
      generator.initialize(1024, random);
      return new TestKey(generator.generateKeyPair(), "SHA256withRSA", null);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
