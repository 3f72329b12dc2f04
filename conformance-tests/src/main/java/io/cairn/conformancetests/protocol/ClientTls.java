// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import io.cairn.conformancetests.report.CannotRunException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The TLS settings of the kit's client, corresponding to etcdctl's options. All files are PEM.
 *
 * @param caFile the CAs that are trusted; null for those of the JDK
 * @param certFile the client's certificate chain, or null
 * @param keyFile the client's unencrypted private key in PKCS #8, PKCS #1 or SEC 1, or null
 * @param skipVerify whether every server certificate is accepted
 */
public record ClientTls(
    @Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile, boolean skipVerify) {
  /** Uses TLS only for {@code https} endpoints, and trusts the CAs of the JDK. */
  public static final ClientTls DEFAULT = new ClientTls(null, null, null, false);

  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");
  private static final int SEQUENCE = 0x30;
  private static final int OCTET_STRING = 0x04;

  SslContext context() throws CannotRunException {
    if ((certFile == null) != (keyFile == null)) {
      throw new CannotRunException("options '--cert' and '--key' must be given together");
    }
    try {
      SslContextBuilder builder = GrpcSslContexts.forClient();
      if (skipVerify) {
        builder
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .endpointIdentificationAlgorithm(null);
      } else if (caFile != null) {
        builder.trustManager(certificates(caFile));
      }
      if (certFile != null && keyFile != null) {
        X509Certificate[] chain = certificates(certFile);
        builder.keyManager(privateKey(keyFile, chain[0].getPublicKey()), chain);
      }
      return builder.build();
    } catch (IOException e) {
      throw new CannotRunException("cannot set up TLS: " + e, e);
    }
  }

  private static X509Certificate[] certificates(Path file) throws CannotRunException {
    try (InputStream in = Files.newInputStream(file)) {
      X509Certificate[] found =
          CertificateFactory.getInstance("X.509")
              .generateCertificates(in)
              .toArray(X509Certificate[]::new);
      if (found.length == 0) {
        throw new CannotRunException("'" + file + "' holds no certificate");
      }
      return found;
    } catch (IOException | GeneralSecurityException e) {
      throw new CannotRunException("cannot read certificates from '" + file + "': " + e, e);
    }
  }

  static PrivateKey privateKey(Path file, PublicKey publicKey) throws CannotRunException {
    try {
      Matcher pem = KEY.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
      if (!pem.find()) {
        throw new CannotRunException("'" + file + "' holds no unencrypted private key");
      }
      byte[] der = Base64.getMimeDecoder().decode(pem.group(2));
      byte[] pkcs8 = pem.group(1) == null ? der : toPkcs8(der, publicKey.getEncoded());
      return KeyFactory.getInstance(publicKey.getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new CannotRunException("cannot read a private key from '" + file + "': " + e, e);
    }
  }

  /**
   * Converts a private key to PKCS #8, the only format that the JDK reads. PKCS #8 wraps the key
   * together with a version and an algorithm identifier. The identifier is copied from the first
   * element of the encoded public key.
   */
  private static byte[] toPkcs8(byte[] key, byte[] publicKey) {
    int from = 2 + (publicKey[1] < 0 ? publicKey[1] & 0x7f : 0);
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    content.writeBytes(new byte[] {2, 1, 0}); // The version: INTEGER 0.
    content.writeBytes(Arrays.copyOfRange(publicKey, from, from + 2 + publicKey[from + 1]));
    content.writeBytes(element(OCTET_STRING, key));
    return element(SEQUENCE, content.toByteArray());
  }

  /** Encodes a DER element. DER requires the shortest possible encoding of the length. */
  private static byte[] element(int tag, byte[] content) {
    ByteBuffer out = ByteBuffer.allocate(content.length + 4).put((byte) tag);
    if (content.length > 0xff) {
      out.put((byte) 0x82).put((byte) (content.length >> 8));
    } else if (content.length > 0x7f) {
      out.put((byte) 0x81);
    }
    out.put((byte) content.length).put(content);
    return Arrays.copyOf(out.array(), out.position());
  }
}
