// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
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
    // A key in SEC 1 need not name its curve.
    AlgorithmIdentifier type = SubjectPublicKeyInfo.getInstance(wanted.getEncoded()).getAlgorithm();
    try {
      byte[] pkcs8 = new PrivateKeyInfo(type, parsed.getPrivateKey().getOctets()).getEncoded();
      PrivateKey key =
          KeyFactory.getInstance(wanted.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      requirePair(key, wanted);
      return key;
    } catch (GeneralSecurityException e) {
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

  private static void requirePair(PrivateKey key, PublicKey wanted)
      throws GeneralSecurityException {
    Signature signature = Signature.getInstance(signatureOf(wanted));
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(wanted);
    signature.update((byte) 0);
    if (!signature.verify(signed)) {
      throw new SignatureException("the certificate has another public key");
    }
  }
}
