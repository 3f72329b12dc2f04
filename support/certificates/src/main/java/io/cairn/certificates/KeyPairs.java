// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import static java.math.BigInteger.ONE;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPrivateCrtKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.KeySpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.RSAPrivateKeySpec;
import java.util.Objects;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.RSAPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;

/** Matches private keys with their certificates. */
public final class KeyPairs {
  private KeyPairs() {}

  /**
   * Converts {@code parsed} for the JDK, and checks that it is the key of {@code certificate}. The
   * paths serve the error message.
   */
  public static PrivateKey keyOf(
      X509Certificate certificate, Path certificateFile, PrivateKeyInfo parsed, Path keyFile)
      throws IOException {
    PublicKey wanted = certificate.getPublicKey();
    try {
      PrivateKey key =
          KeyFactory.getInstance(wanted.getAlgorithm()).generatePrivate(specOf(parsed, wanted));
      if (!isPair(key, wanted)) {
        throw new SignatureException("the certificate has another public key");
      }
      return key;
    } catch (GeneralSecurityException | RuntimeException e) {
      throw new IOException(
          "the key in '%s' does not match the certificate in '%s'"
              .formatted(keyFile, certificateFile),
          e);
    }
  }

  /** The signature algorithm for this type of key. */
  public static String signatureOf(Key key) {
    return switch (key.getAlgorithm()) {
      case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> key.getAlgorithm();
    };
  }

  private static KeySpec specOf(PrivateKeyInfo parsed, PublicKey wanted) throws IOException {
    byte[] key = parsed.getPrivateKey().getOctets();
    if (Objects.equals(
        parsed.getPrivateKeyAlgorithm().getAlgorithm(), PKCSObjectIdentifiers.rsaEncryption)) {
      RSAPrivateKey rsa = RSAPrivateKey.getInstance(key);
      if (rsa.getVersion().signum()
          > 0) { // It has more than two primes, which the JDK cannot parse.
        return new RSAPrivateKeySpec(rsa.getModulus(), rsa.getPrivateExponent());
      }
    }
    // A key in SEC 1 need not name its curve.
    AlgorithmIdentifier type = SubjectPublicKeyInfo.getInstance(wanted.getEncoded()).getAlgorithm();
    return new PKCS8EncodedKeySpec(new PrivateKeyInfo(type, key).getEncoded());
  }

  /** Checks each number that a signature uses. A trial signature with RSA is slow in a new JVM. */
  private static boolean isRsaPair(RSAPrivateCrtKey own, RSAPublicKey other) {
    BigInteger p = own.getPrimeP();
    BigInteger q = own.getPrimeQ();
    BigInteger e = other.getPublicExponent();
    return own.getModulus().equals(other.getModulus())
        && own.getPublicExponent().equals(e)
        && p.multiply(q).equals(own.getModulus())
        && e.multiply(own.getPrimeExponentP()).mod(p.subtract(ONE)).equals(ONE)
        && e.multiply(own.getPrimeExponentQ()).mod(q.subtract(ONE)).equals(ONE)
        && q.multiply(own.getCrtCoefficient()).mod(p).equals(ONE);
  }

  private static boolean isPair(PrivateKey key, PublicKey wanted) throws GeneralSecurityException {
    if (key instanceof RSAPrivateCrtKey own && wanted instanceof RSAPublicKey other) {
      return isRsaPair(own, other);
    }
    Signature signature = Signature.getInstance(signatureOf(wanted));
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(wanted);
    signature.update((byte) 0);
    return signature.verify(signed);
  }
}
