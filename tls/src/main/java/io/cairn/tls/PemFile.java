// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringReader;
import java.math.BigInteger;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CRL;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.util.io.pem.PemObject;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file that holds certificates, keys or revocation lists.
 *
 * @param path the file that was read
 * @param content its bytes, one character per byte, so that contents can be compared
 */
record PemFile(Path path, String content) {
  private static final long BYTES_MAX = 16 << 20;

  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*+)-----END CERTIFICATE-----");

  /**
   * The three bytes of the UTF-8 byte order mark, decoded as ISO 8859-1 like the rest of the file.
   */
  private static final String BYTE_ORDER_MARK = "\u00EF\u00BB\u00BF";

  static PemFile read(Path path) throws IOException {
    try {
      if (Files.size(path) > BYTES_MAX) {
        throw new IOException("it is larger than " + BYTES_MAX + " bytes");
      }
      return new PemFile(path, Files.readString(path, ISO_8859_1));
    } catch (IOException e) {
      throw new IOException("cannot read '" + path + "': " + reason(e), e);
    }
  }

  private static String reason(IOException e) {
    return e instanceof NoSuchFileException
        ? "no such file or directory"
        : e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
  }

  /** Parses the certificates in file order. The result is never empty. */
  List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Object each : objects()) {
      if (each instanceof X509CertificateHolder holder) {
        try {
          certificates.add(new JcaX509CertificateConverter().getCertificate(holder));
        } catch (CertificateException e) {
          throw unusable("a certificate is invalid: " + e.getMessage(), e);
        }
      }
    }
    if (certificates.isEmpty()) {
      throw unusable("it contains no certificate", null);
    }
    return certificates;
  }

  /** Parses the certificates in the file as a set of trusted CAs. */
  TrustedCas trustedCas() throws IOException {
    return TrustedCas.of(certificates(), "'" + path + "'");
  }

  /** Returns the Base64 of each certificate in the file, and ignores all other content. */
  List<String> certificateBlocks() {
    return CERTIFICATE.matcher(content).results().map(block -> block.group(1)).toList();
  }

  /** Decodes one of the {@link #certificateBlocks}; empty if it is malformed. */
  static Optional<X509Certificate> decodeCertificate(String block) {
    try {
      return Optional.of(
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(
                      new ByteArrayInputStream(Base64.getMimeDecoder().decode(block))));
    } catch (CertificateException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Parses the first private key in the file. The format may be PKCS#1, PKCS#8 or SEC1.
   *
   * @param password the file with the password, for an encrypted key
   */
  PrivateKeyInfo privateKey(@Nullable PemFile password) throws IOException {
    if (password == null) {
      return privateKey(null, "");
    }
    // Decode the password as UTF-8, because a password typed at openssl's prompt has that encoding.
    String text = new String(withoutMark(password.content()).getBytes(ISO_8859_1), UTF_8);
    return privateKey(
        text.lines().findFirst().orElse(""), "the password in '" + password.path() + "'");
  }

  /** Parses the first private key. Errors refer to the password as {@code description}. */
  PrivateKeyInfo privateKey(@Nullable String password, String description) throws IOException {
    for (Object each : objects()) {
      switch (each) {
        case PrivateKeyInfo key -> {
          return key;
        }
        case PEMKeyPair pair -> {
          return pair.getPrivateKeyInfo();
        }
        case PEMEncryptedKeyPair _, PKCS8EncryptedPrivateKeyInfo _ -> {
          if (password == null) {
            throw unusable("the key is encrypted, but no password file is configured", null);
          }
          try {
            return EncryptedKeys.decrypt(each, password.toCharArray());
          } catch (IOException e) {
            throw unusable("the key cannot be decrypted with " + description, e);
          }
        }
        default -> {
          // Skip other objects. Certificates may follow or precede the key, and curve parameters
          // may precede the key.
        }
      }
    }
    throw unusable("it contains no private key", null);
  }

  private List<Object> objects() throws IOException {
    List<Object> objects = new ArrayList<>();
    try (Parser parser = new Parser(withLineBreaks(content))) {
      for (Object next = parser.readObject(); next != null; next = parser.readObject()) {
        objects.add(next);
      }
    } catch (IOException | RuntimeException e) {
      // The parser throws exceptions of many kinds for unexpected bytes.
      throw unusable("it is damaged or incomplete", e);
    }
    return objects;
  }

  /**
   * Moves each BEGIN marker to the start of a line. The parser silently skips an object whose
   * marker is anywhere else. A marker can be misplaced in two ways. Some editors write a byte order
   * mark before the first marker. Also, {@code cat} puts END and BEGIN on one line if the first
   * file lacks a final line break.
   */
  private static String withLineBreaks(String content) {
    return withoutMark(content).replace("----------BEGIN ", "-----\n-----BEGIN ");
  }

  private static String withoutMark(String content) {
    return content.startsWith(BYTE_ORDER_MARK)
        ? content.substring(BYTE_ORDER_MARK.length())
        : content;
  }

  /**
   * A PEM parser that skips Diffie-Hellman parameters. Certificate files made for other servers may
   * contain such parameters.
   */
  private static final class Parser extends PEMParser {
    Parser(String content) {
      super(new StringReader(content));
    }

    @Override
    public @Nullable PemObject readPemObject() throws IOException {
      PemObject next = super.readPemObject();
      while (next != null && next.getType().endsWith("DH PARAMETERS")) {
        next = super.readPemObject();
      }
      return next;
    }
  }

  /** The serial numbers in the file's revocation lists, which may be DER or PEM. */
  Set<BigInteger> revokedSerials() throws IOException {
    try {
      Collection<? extends CRL> lists =
          CertificateFactory.getInstance("X.509")
              .generateCRLs(new ByteArrayInputStream(content.getBytes(ISO_8859_1)));
      if (lists.isEmpty()) {
        throw unusable("it contains no revocation list", null);
      }
      Set<BigInteger> serials = new LinkedHashSet<>();
      for (CRL list : lists) {
        Set<? extends X509CRLEntry> entries = ((X509CRL) list).getRevokedCertificates();
        if (entries != null) {
          entries.forEach(entry -> serials.add(entry.getSerialNumber()));
        }
      }
      return serials;
    } catch (GeneralSecurityException e) {
      throw unusable("it is not a revocation list", e);
    }
  }

  private IOException unusable(String reason, @Nullable Exception cause) {
    return new IOException("cannot use '" + path + "': " + reason, cause);
  }
}
