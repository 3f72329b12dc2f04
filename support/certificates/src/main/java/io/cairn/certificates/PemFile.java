// SPDX-License-Identifier: Apache-2.0
package io.cairn.certificates;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.cairn.internal.SecretFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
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
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.bouncycastle.asn1.ASN1InputStream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file that holds certificates, keys or revocation lists. As in Go, blocks of
 * other kinds and the text between blocks are ignored.
 *
 * @param path the file that was read
 * @param content its bytes, one character per byte, so that contents can be compared
 */
public record PemFile(Path path, String content) {
  /**
   * A marker need not begin its line: {@code cat} joins two files if the first lacks a final line
   * break.
   */
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([^-\\n]++)-----((?:[^-]++|-(?!----))*+)(-----END \\1)?");

  private static final Pattern CUT_BEGIN =
      Pattern.compile("-----B(E|EG|EGI|EGIN[^-\\n]*+-{0,4})?\\z");
  private static final Pattern CERTIFICATE = Pattern.compile("(X509 )?CERTIFICATE");

  /** A tag that every list in DER has, and no text. */
  private static final char DER_OBJECT_IDENTIFIER = 6;

  public static PemFile read(Path path) throws IOException {
    return read(path, "'" + path + "'");
  }

  /** Reads the file of a key's password. An error omits the path, which may be the password. */
  public static PemFile readPassword(Path path) throws IOException {
    return read(path, "the password file of the key");
  }

  private static PemFile read(Path path, String name) throws IOException {
    try {
      return new PemFile(path, new String(SecretFile.read(path).bytes(), ISO_8859_1));
    } catch (IOException e) {
      throw new IOException("cannot read " + name + ": " + e.getMessage(), e);
    }
  }

  /** Parses the certificates in file order. The result is never empty. */
  public List<X509Certificate> certificates() throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (MatchResult block : wholeBlocks()) {
      if (isCertificate(block)) {
        try {
          certificates.add(parse(decode(block)));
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

  /**
   * Parses the certificates that are intact, as etcdctl does. A member uses {@link #certificates},
   * because it must not reload a file that is half written.
   *
   * @param warnings is told if a certificate is left out
   * @throws IOException if none is intact
   */
  public List<X509Certificate> intactCertificates(Consumer<String> warnings) throws IOException {
    try {
      return certificates();
    } catch (IOException damage) {
      List<X509Certificate> intact =
          certificateBlocks().stream().flatMap(block -> decodeCertificate(block).stream()).toList();
      if (intact.isEmpty()) {
        throw damage;
      }
      warnings.accept("a damaged certificate in '" + path + "' is ignored; replace the file");
      return intact;
    }
  }

  /** Parses the certificates in the file as a set of trusted CAs. */
  public TrustedCas trustedCas() throws IOException {
    return TrustedCas.of(certificates(), "'" + path + "'");
  }

  /** Returns the Base64 of each certificate in the file. */
  List<String> certificateBlocks() {
    return blocks().stream().filter(PemFile::isCertificate).map(block -> block.group(2)).toList();
  }

  /** Decodes one of the {@link #certificateBlocks}; empty if it is malformed. */
  static Optional<X509Certificate> decodeCertificate(String block) {
    try {
      return Optional.of(parse(base64(block)));
    } catch (CertificateException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  /**
   * Parses the first private key. As in Go, its structure tells PKCS #8, PKCS #1 and SEC 1 apart,
   * whatever its label says.
   */
  public PrivateKeyInfo privateKey() throws IOException {
    if (findEncryptedKey().isPresent()) {
      throw unusable("the key is encrypted; decrypt it with 'openssl pkey'", null);
    }
    byte[] der = decode(keyBlock());
    try (var in = new KeyReader(der)) {
      return in.readKey();
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle reports unexpected structures by exceptions of many kinds.
      throw unusable("the key is damaged, or is not in PKCS #8, PKCS #1 or SEC 1", e);
    }
  }

  /** Returns the block of the first private key, if that key is encrypted. */
  public Optional<String> findEncryptedKey() throws IOException {
    return Optional.of(keyBlock().group() + "-----\n")
        .filter(block -> block.contains("ENCRYPTED ") || block.contains(",ENCRYPTED"));
  }

  /** Reads the file as a password. */
  public String password() throws IOException {
    try {
      return secret().password();
    } catch (IOException e) {
      throw unusable(String.valueOf(e.getMessage()), e);
    }
  }

  /** The serial numbers in the file's revocation lists, which may be DER or PEM. */
  public Set<BigInteger> revokedSerials() throws IOException {
    try {
      CertificateFactory x509 = CertificateFactory.getInstance("X.509");
      List<CRL> lists = new ArrayList<>();
      // The JDK would read PEM too, but takes a list that is cut off for the end of the file.
      List<MatchResult> blocks = wholeBlocks();
      if (!blocks.isEmpty() && secret().text().indexOf(DER_OBJECT_IDENTIFIER) >= 0) {
        throw unusable("it mixes PEM and DER; convert all lists to one form", null);
      }
      for (MatchResult block : blocks) {
        byte[] der = decode(block);
        if (block.group(1).matches("X509 CRL|PKCS7")) {
          lists.addAll(x509.generateCRLs(new ByteArrayInputStream(der)));
        }
      }
      if (blocks.isEmpty()) {
        lists.addAll(x509.generateCRLs(new ByteArrayInputStream(content.getBytes(ISO_8859_1))));
      }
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

  public IOException unusable(String reason, @Nullable Exception cause) {
    return new IOException("cannot use '" + path + "': " + reason, cause);
  }

  private SecretFile secret() {
    return SecretFile.of(content.getBytes(ISO_8859_1));
  }

  /** A block that has been commented out line by line does not count. */
  private List<MatchResult> blocks() {
    return BLOCK.matcher(secret().text().replaceAll("(?m)^[ \\t]*+#.*", "")).results().toList();
  }

  /** A file that is cut off within a BEGIN line has only whole blocks, so that needs a check. */
  private List<MatchResult> wholeBlocks() throws IOException {
    if (CUT_BEGIN.matcher(secret().text()).find()) {
      throw unusable("it is damaged or incomplete: it ends in a BEGIN line", null);
    }
    return blocks();
  }

  private MatchResult keyBlock() throws IOException {
    return blocks().stream()
        .filter(block -> block.group(1).endsWith("PRIVATE KEY"))
        .findFirst()
        .orElseThrow(() -> unusable("it contains no private key", null));
  }

  private byte[] decode(MatchResult block) throws IOException {
    if (block.group(3) == null) {
      throw unusable("it is damaged or incomplete: a block has no END line", null);
    }
    try {
      return base64(block.group(2));
    } catch (IllegalArgumentException e) {
      throw unusable(
          block.group(2).contains("\\n")
              ? "its line breaks are written as \\n; replace them with real ones"
              : "it is damaged or incomplete: a block is not Base64",
          e);
    }
  }

  private static boolean isCertificate(MatchResult block) {
    return CERTIFICATE.matcher(block.group(1)).matches();
  }

  /** Decodes the body of a block, which may begin with header lines. */
  private static byte[] base64(String body) {
    return Base64.getDecoder().decode(body.replaceAll("(?m)^.*:.*|\\s", ""));
  }

  private static X509Certificate parse(byte[] der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }

  /**
   * As a subclass, this stays out of the start-up cache. There, its verification would make each
   * start open Bouncy Castle's signed jar.
   */
  private static final class KeyReader extends ASN1InputStream {
    KeyReader(byte[] der) {
      super(der);
    }

    PrivateKeyInfo readKey() throws IOException {
      ASN1Sequence key = ASN1Sequence.getInstance(readObject());
      return switch (key.getObjectAt(1)) {
        case ASN1Integer modulus ->
            new PrivateKeyInfo(
                new AlgorithmIdentifier(PKCSObjectIdentifiers.rsaEncryption, DERNull.INSTANCE),
                key);
        case ASN1OctetString scalar ->
            new PrivateKeyInfo(
                new AlgorithmIdentifier(
                    X9ObjectIdentifiers.id_ecPublicKey,
                    ECPrivateKey.getInstance(key).getParametersObject()),
                key);
        default -> PrivateKeyInfo.getInstance(key);
      };
    }
  }
}
