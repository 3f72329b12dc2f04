// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.interfaces.ECPublicKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * Reads TLS settings from PEM files with only the JDK. The server's reader needs Bouncy Castle,
 * which is too large for a client.
 */
public record PemFiles(@Nullable Path cas, @Nullable Path certificate, @Nullable Path key) {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC |)PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([A-Za-z0-9+/=\\s]+)-----END");

  // These are DER encodings. The algorithms are rsaEncryption, with null parameters, and
  // ecPublicKey.
  private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
  private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
  private static final int OCTET_STRING = 0x04;
  private static final int SEQUENCE = 0x30;

  /**
   * Builds a context. Without {@code cas}, it trusts the JVM's CAs.
   *
   * @throws IllegalArgumentException if a file cannot be used
   */
  public SSLContext read() {
    try {
      if (cas == null && certificate == null) {
        return SSLContext.getDefault();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          certificate == null || key == null ? null : identity(certificate, key),
          cas == null ? null : trust(cas),
          null);
      return context;
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalArgumentException("cannot set up TLS: " + e.getMessage(), e);
    }
  }

  private static TrustManager[] trust(Path file) throws GeneralSecurityException, IOException {
    KeyStore store = emptyStore();
    for (Certificate ca : certificates(file)) {
      store.setCertificateEntry("ca" + store.size(), ca);
    }
    var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static KeyManager[] identity(Path certificate, Path key)
      throws GeneralSecurityException, IOException {
    Certificate[] chain = certificates(certificate);
    KeyStore store = emptyStore();
    store.setKeyEntry("client", privateKey(key, chain[0].getPublicKey()), new char[0], chain);
    var factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    factory.init(store, new char[0]);
    return factory.getKeyManagers();
  }

  /** The store stays in memory. PKCS #12 would spend time on encrypting the key. */
  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  private static Certificate[] certificates(Path file) {
    List<Certificate> all = new ArrayList<>();
    Matcher block = CERTIFICATE.matcher(text(file));
    try {
      while (block.find()) {
        var der = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
        all.add(CertificateFactory.getInstance("X.509").generateCertificate(der));
      }
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IllegalArgumentException("'" + file + "' has a malformed certificate", e);
    }
    if (all.isEmpty()) {
      throw new IllegalArgumentException("'" + file + "' has no PEM certificate");
    }
    return all.toArray(Certificate[]::new);
  }

  private static PrivateKey privateKey(Path file, PublicKey certified) {
    Matcher block = KEY.matcher(text(file));
    if (!block.find()) {
      throw new IllegalArgumentException("'" + file + "' has no unencrypted PEM private key");
    }
    try {
      byte[] der = Base64.getMimeDecoder().decode(block.group(2));
      var spec = new PKCS8EncodedKeySpec(block.group(1).isEmpty() ? der : pkcs8(der, certified));
      PrivateKey key = KeyFactory.getInstance(certified.getAlgorithm()).generatePrivate(spec);
      requirePair(key, certified);
      return key;
    } catch (GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "'" + file + "' is not the key of the client certificate", e);
    }
  }

  private static void requirePair(PrivateKey key, PublicKey certified)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (key.getAlgorithm()) {
              case "RSA", "RSASSA-PSS" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default -> key.getAlgorithm();
            });
    signature.initSign(key);
    signature.update((byte) 0);
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update((byte) 0);
    if (!signature.verify(signed)) {
      throw new GeneralSecurityException("the certificate has another public key");
    }
  }

  /** Wraps a key in PKCS #1 or SEC 1, as cfssl and kubeadm write them, for the JDK (RFC 5208). */
  private static byte[] pkcs8(byte[] key, PublicKey certified)
      throws GeneralSecurityException, IOException {
    byte[] algorithm = der(SEQUENCE, RSA);
    if (certified instanceof ECPublicKey ec) {
      AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
      curve.init(ec.getParams());
      algorithm = der(SEQUENCE, EC, curve.getEncoded());
    }
    return der(SEQUENCE, VERSION_0, algorithm, der(OCTET_STRING, key));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      String why =
          switch (e) {
            case NoSuchFileException missing -> "the file does not exist";
            case AccessDeniedException denied -> "permission denied";
            default -> e.getMessage();
          };
      throw new IllegalArgumentException("cannot read '" + file + "': " + why, e);
    }
  }
}
