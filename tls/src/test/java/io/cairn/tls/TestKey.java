// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Provider;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.NamedParameterSpec;
import java.security.spec.RSAKeyGenParameterSpec;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.jspecify.annotations.Nullable;

/**
 * A key that all generated certificates share, because generating keys is slow.
 *
 * @param pair the key pair
 * @param signature the algorithm with which it signs by default
 * @param provider the provider that signs; null for the JDK's
 */
record TestKey(KeyPair pair, String signature, @Nullable Provider provider) {
  static final Provider BOUNCY_CASTLE = new BouncyCastleProvider();

  static final TestKey ROOT = ec("secp256r1", null);
  static final TestKey INTERMEDIATE = ec("secp256r1", null);
  static final TestKey LEAF = ec("secp256r1", null);
  static final TestKey OTHER = ec("secp256r1", null);
  static final TestKey P224 = ec("secp224r1", BOUNCY_CASTLE);
  static final TestKey P384 = ec("secp384r1", null);
  static final TestKey P521 = ec("secp521r1", null);
  static final TestKey SECP256K1 = ec("secp256k1", BOUNCY_CASTLE);
  static final TestKey ED25519 = of("Ed25519", NamedParameterSpec.ED25519, "Ed25519", null);
  static final TestKey ED448 = of("Ed448", NamedParameterSpec.ED448, "Ed448", null);
  static final TestKey RSA_768 = rsa(768, 65_537);
  static final TestKey RSA_1024 = rsa(1024, 65_537);
  static final TestKey RSA_2048 = rsa(2048, 65_537);
  static final TestKey RSA_EXPONENT_3 = rsa(1024, 3);
  static final TestKey RSA_EXPONENT_33_BITS = rsa(1024, (1L << 32) + 15);

  private static TestKey ec(String curve, @Nullable Provider provider) {
    return of("EC", new ECGenParameterSpec(curve), "SHA256withECDSA", provider);
  }

  private static TestKey rsa(int bits, long exponent) {
    return of(
        "RSA",
        new RSAKeyGenParameterSpec(bits, BigInteger.valueOf(exponent)),
        "SHA256withRSA",
        null);
  }

  private static TestKey of(
      String type, AlgorithmParameterSpec spec, String signature, @Nullable Provider provider) {
    try {
      KeyPairGenerator generator =
          provider == null
              ? KeyPairGenerator.getInstance(type)
              : KeyPairGenerator.getInstance(type, provider);
      generator.initialize(spec);
      return new TestKey(generator.generateKeyPair(), signature, provider);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
