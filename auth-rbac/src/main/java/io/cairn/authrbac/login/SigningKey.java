// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac.login;

import io.cairn.internal.SecretFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.Key;
import java.security.interfaces.ECPublicKey;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.Ed25519PrivateKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;
import org.jspecify.annotations.Nullable;

/**
 * The key for signed tokens.
 *
 * @param method the signature algorithm, by its name in RFC 7518
 * @param signing the signing key; empty on a member that only verifies
 * @param verifying the verification key
 */
public record SigningKey(String method, Optional<Key> signing, Key verifying) {
  /** The signature algorithms that etcd supports. */
  public static final List<String> METHODS =
      List.of(
          "RS256", "RS384", "RS512", "PS256", "PS384", "PS512", "ES256", "ES384", "ES512", "HS256",
          "HS384", "HS512", "EdDSA");

  /**
   * Reads a key from PEM files. For the {@code HS...} methods, the file holds the secret itself.
   *
   * @param publicFile the public key file; may be empty if there is a private key file
   * @param privateFile the private key file; empty on a member that only verifies
   * @throws IllegalArgumentException if the keys do not match each other or the method; the message
   *     names the file
   * @throws IOException if a file cannot be read
   */
  public static SigningKey read(
      String method, Optional<Path> publicFile, Optional<Path> privateFile) throws IOException {
    if (!METHODS.contains(method)) {
      throw new IllegalArgumentException(
          "sign-method must be one of " + METHODS + ", not \"" + method + "\"");
    }
    if (method.startsWith("HS")) {
      Path file =
          privateFile.orElseThrow(
              () -> new IllegalArgumentException(method + " needs priv-key, a file with a secret"));
      byte[] secret = SecretFile.read(file).bytes(); // As in etcd, a final line break counts.
      if (secret.length == 0) {
        throw new IllegalArgumentException("the secret in " + file + " is empty");
      }
      Key key = new SecretKeySpec(secret, "HMAC");
      return new SigningKey(method, Optional.of(key), key);
    }
    PrivateKeyInfo secret =
        privateFile.isEmpty() ? null : pem(privateFile.get(), SigningKey::privateKey);
    SubjectPublicKeyInfo open =
        publicFile.isEmpty() ? null : pem(publicFile.get(), SigningKey::publicKey);
    if (secret == null && open == null) {
      throw new IllegalArgumentException(method + " needs priv-key or pub-key");
    }
    JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
    if (secret == null) {
      return new SigningKey(
          method, Optional.empty(), fitting(method, converter.getPublicKey(open)));
    }
    Key own = fitting(method, converter.getPublicKey(publicOf(secret)));
    if (open != null && !converter.getPublicKey(open).equals(own)) {
      throw new IllegalArgumentException("pub-key does not match priv-key");
    }
    return new SigningKey(method, Optional.of(converter.getPrivateKey(secret)), own);
  }

  private static Key fitting(String method, Key key) {
    String wanted =
        switch (method.charAt(0)) {
          case 'R', 'P' -> "RSA";
          default -> method.equals("EdDSA") ? "EdDSA" : "EC";
        };
    if (!key.getAlgorithm().equals(wanted) && !key.getAlgorithm().equals("Ed25519")) {
      throw new IllegalArgumentException(
          method + " needs a key of type " + wanted + ", not " + key.getAlgorithm());
    }
    // RFC 7518, section 3.4: each method requires a specific curve. With any other curve, every
    // login would fail.
    if (key instanceof ECPublicKey ec) {
      int bits = ec.getParams().getCurve().getField().getFieldSize();
      int needed = method.equals("ES512") ? 521 : Integer.parseInt(method.substring(2));
      if (bits != needed) {
        throw new IllegalArgumentException(
            "%s needs a key on the curve P-%d, not a key of %d bits"
                .formatted(method, needed, bits));
      }
    }
    return key;
  }

  /** Selects the wanted object among the entries of a PEM file. */
  private static <T> T pem(Path file, Function<Object, @Nullable T> wanted) throws IOException {
    String text = SecretFile.read(file).text();
    try (PEMParser parser = new PEMParser(new StringReader(text))) {
      for (Object entry = parser.readObject(); entry != null; entry = parser.readObject()) {
        T found = wanted.apply(entry);
        if (found != null) {
          return found;
        }
      }
    }
    throw new IllegalArgumentException(
        "no unencrypted PEM key of the required type was found in " + file);
  }

  private static @Nullable PrivateKeyInfo privateKey(Object entry) {
    return switch (entry) {
      case PrivateKeyInfo key -> key;
      case PEMKeyPair pair -> pair.getPrivateKeyInfo();
      default -> null;
    };
  }

  private static @Nullable SubjectPublicKeyInfo publicKey(Object entry) {
    return switch (entry) {
      case SubjectPublicKeyInfo key -> key;
      case X509CertificateHolder certificate -> certificate.getSubjectPublicKeyInfo();
      default -> null;
    };
  }

  private static SubjectPublicKeyInfo publicOf(PrivateKeyInfo secret) throws IOException {
    AsymmetricKeyParameter open =
        switch (PrivateKeyFactory.createKey(secret)) {
          case RSAPrivateCrtKeyParameters rsa ->
              new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
          case ECPrivateKeyParameters ec ->
              new ECPublicKeyParameters(
                  new FixedPointCombMultiplier().multiply(ec.getParameters().getG(), ec.getD()),
                  ec.getParameters());
          case Ed25519PrivateKeyParameters ed -> ed.generatePublicKey();
          default -> throw new IllegalArgumentException("the private key is of an unknown kind");
        };
    return SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(open);
  }

  /** Returns a description that omits the key material. */
  @Override
  public String toString() {
    return "SigningKey[method=" + method + ", signs=" + signing.isPresent() + "]";
  }
}
