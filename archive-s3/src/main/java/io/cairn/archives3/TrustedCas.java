// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/** Reads the CA certificates that are used to verify a private S3 server. */
final class TrustedCas {
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

  private TrustedCas() {}

  /**
   * Returns trust managers that trust only the certificates in a PEM file. Other content in the
   * file is ignored.
   */
  static TrustManager[] read(Path file) {
    String option = "--" + S3ArchivePlugin.CA_FILE + " '" + file + "'";
    try (InputStream in = Files.newInputStream(file)) {
      Matcher block =
          CERTIFICATE.matcher(
              new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1));
      KeyStore cas = KeyStore.getInstance("PKCS12");
      cas.load(null, null);
      while (block.find()) {
        InputStream encoded =
            new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
        cas.setCertificateEntry(
            "ca-" + cas.size(),
            CertificateFactory.getInstance("X.509").generateCertificate(encoded));
      }
      if (cas.size() == 0) {
        throw new CertificateException("the file contains no certificate in PEM form");
      }
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(cas);
      return factory.getTrustManagers();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read "
              + option
              + " ("
              + e.getClass().getSimpleName()
              + "); check its path and permissions",
          e);
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid " + option + ": " + e.getMessage(), e);
    }
  }
}
