// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.jspecify.annotations.Nullable;

/**
 * A certificate and its key.
 *
 * @param key the private key
 * @param chain the certificate, followed by its intermediate CAs
 */
public record KeyMaterial(PrivateKey key, List<X509Certificate> chain) {
  /** Copies the chain. */
  public KeyMaterial {
    chain = List.copyOf(chain);
  }

  /** Reads a certificate and a key, and checks that they match. */
  static KeyMaterial of(PemFile certificate, PemFile key, @Nullable PemFile password)
      throws IOException {
    var _ = certificate.certificates(); // If both files are wrong, report the certificate.
    return pair(certificate, key, key.privateKey(password));
  }

  /** Checks that {@code parsed}, the content of {@code key}, matches the certificate. */
  static KeyMaterial pair(PemFile certificate, PemFile key, PrivateKeyInfo parsed)
      throws IOException {
    List<X509Certificate> chain = certificate.certificates();
    PublicKey wanted = chain.getFirst().getPublicKey();
    try {
      PrivateKey read =
          KeyFactory.getInstance(wanted.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(parsed.getEncoded()));
      if (isPair(read, wanted)) {
        return new KeyMaterial(read, chain);
      }
    } catch (GeneralSecurityException e) {
      throw mismatch(certificate, key, e);
    }
    throw mismatch(certificate, key, null);
  }

  /** The leaf certificate. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /**
   * Writes the chain and the key as PEM files, each atomically. Only the owner can read the key.
   *
   * @throws IOException if a file cannot be written
   */
  public void write(Path certificateFile, Path keyFile) throws IOException {
    replace(keyFile, pem(List.of(key)), "rw-------");
    replace(certificateFile, pem(chain), "rw-r--r--");
  }

  private static String pem(List<?> objects) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      for (Object each : objects) {
        // Keys are written as PKCS#8, which all tools read.
        writer.writeObject(
            each instanceof PrivateKey key ? new JcaPKCS8Generator(key, null) : each);
      }
    }
    return text.toString();
  }

  private static void replace(Path file, String content, String permissions) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(next);
    Path created =
        next.getFileSystem().supportedFileAttributeViews().contains("posix")
            ? Files.createFile(
                next,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)))
            : Files.createFile(next);
    // The file is synced before the rename, so that a power failure cannot leave it empty.
    Files.writeString(created, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    Files.move(created, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }

  private static boolean isPair(PrivateKey key, PublicKey wanted) throws GeneralSecurityException {
    byte[] text = "cairn".getBytes(US_ASCII);
    Signature signature = Signature.getInstance(signatureOf(wanted));
    signature.initSign(key);
    signature.update(text);
    byte[] signed = signature.sign();
    signature.initVerify(wanted);
    signature.update(text);
    return signature.verify(signed);
  }

  /** The signature algorithm for this type of key. */
  static String signatureOf(Key key) {
    return switch (key.getAlgorithm()) {
      case "RSA" -> "SHA256withRSA";
      case "EC" -> "SHA256withECDSA";
      default -> key.getAlgorithm();
    };
  }

  private static IOException mismatch(
      PemFile certificate, PemFile key, @Nullable GeneralSecurityException cause) {
    return new IOException(
        "the key in '"
            + key.path()
            + "' does not match the certificate in '"
            + certificate.path()
            + "'",
        cause);
  }
}
