// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.PemFile;
import java.io.IOException;
import java.io.StringReader;
import java.security.Provider;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JceOpenSSLPKCS8DecryptorProviderBuilder;
import org.bouncycastle.openssl.jcajce.JcePEMDecryptorProviderBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;

/**
 * Decrypts private keys. This is a separate class so that only a member with an encrypted key loads
 * BouncyCastle's provider.
 */
final class EncryptedKeys {
  private EncryptedKeys() {}

  /**
   * Decrypts the first key of {@code file}. Errors refer to the password as {@code description}.
   */
  static PrivateKeyInfo decrypt(PemFile file, String password, String description)
      throws IOException {
    char[] secret = password.toCharArray();
    // Use BouncyCastle, because the JDK does not support all of OpenSSL's ciphers.
    Provider ciphers = new BouncyCastleProvider();
    try (var parser = new PEMParser(new StringReader(file.findEncryptedKey().orElseThrow()))) {
      Object encrypted = parser.readObject();
      return encrypted instanceof PEMEncryptedKeyPair pair
          ? pair.decryptKeyPair(
                  new JcePEMDecryptorProviderBuilder().setProvider(ciphers).build(secret))
              .getPrivateKeyInfo()
          : ((PKCS8EncryptedPrivateKeyInfo) encrypted)
              .decryptPrivateKeyInfo(
                  new JceOpenSSLPKCS8DecryptorProviderBuilder().setProvider(ciphers).build(secret));
    } catch (IOException | OperatorCreationException | PKCSException | RuntimeException e) {
      throw file.unusable("the key cannot be decrypted with " + description, e);
    }
  }
}
