// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import io.cairn.certificates.KeyPairs;
import io.cairn.certificates.PemFile;
import io.cairn.certificates.SingleKeyManager;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import javax.net.ssl.KeyManager;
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
    return pair(certificate, key, privateKey(key, password));
  }

  /**
   * Parses the first private key of a file, with the password in another file if it is encrypted.
   */
  static PrivateKeyInfo privateKey(PemFile key, @Nullable PemFile password) throws IOException {
    if (key.findEncryptedKey().isEmpty()) {
      return key.privateKey();
    }
    if (password == null) {
      throw key.unusable("the key is encrypted, but no password file is configured", null);
    }
    return EncryptedKeys.decrypt(
        key, password.password(), "the password in '" + password.path() + "'");
  }

  /** Checks that {@code parsed}, the content of {@code key}, matches the certificate. */
  static KeyMaterial pair(PemFile certificate, PemFile key, PrivateKeyInfo parsed)
      throws IOException {
    List<X509Certificate> chain = certificate.certificates();
    return new KeyMaterial(
        KeyPairs.keyOf(chain.getFirst(), certificate.path(), parsed, key.path()), chain);
  }

  KeyManager manager() {
    return new SingleKeyManager(key, chain);
  }

  /** The leaf certificate. */
  public X509Certificate certificate() {
    return chain.getFirst();
  }

  /** The earliest expiry time in the chain. */
  public Instant validUntil() {
    return chain.stream()
        .map(each -> each.getNotAfter().toInstant())
        .min(Comparator.naturalOrder())
        .orElseThrow();
  }

  /**
   * Writes the chain and the key as PEM files, each atomically. Only the owner can read a new key.
   * A file that is replaced keeps its owner, group and mode.
   *
   * @throws IOException if a file cannot be written
   */
  public void write(Path certificateFile, Path keyFile) throws IOException {
    replace(keyFile, pem(List.of(key)), "rw-------");
    replace(certificateFile, pem(chain), "rw-r--r--");
  }

  private static byte[] pem(List<?> objects) throws IOException {
    StringWriter text = new StringWriter();
    try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
      for (Object each : objects) {
        // Keys are written as PKCS#8, which all tools read.
        writer.writeObject(
            each instanceof PrivateKey key ? new JcaPKCS8Generator(key, null) : each);
      }
    }
    return text.toString().getBytes(StandardCharsets.US_ASCII);
  }

  static void replace(Path file, byte[] content, String permissions) throws IOException {
    Path next = file.resolveSibling(file.getFileName() + ".new");
    Files.deleteIfExists(next);
    Path created =
        next.getFileSystem().supportedFileAttributeViews().contains("posix")
            ? Files.createFile(
                next,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions)))
            : Files.createFile(next);
    // The file is synced before the rename, so that a power failure cannot leave it empty.
    Files.write(created, content, StandardOpenOption.WRITE, StandardOpenOption.SYNC);
    PosixFileAttributeView view =
        Files.getFileAttributeView(
            created, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
    if (view != null && Files.exists(file)) {
      PosixFileAttributes former = Files.readAttributes(file, PosixFileAttributes.class);
      view.setGroup(former.group());
      view.setPermissions(former.permissions());
      view.setOwner(former.owner());
    }
    Files.move(created, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
  }
}
