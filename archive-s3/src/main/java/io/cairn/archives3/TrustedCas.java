// SPDX-License-Identifier: Apache-2.0
package io.cairn.archives3;

import io.cairn.spi.tls.TlsProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSocketFactory;

/** Reads the CA certificates that are used to verify an S3 server. */
final class TrustedCas {
  private static final int FILE_BYTES_MAX = 4 << 20;
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----");

  private TrustedCas() {}

  /**
   * Returns a factory that trusts the CAs in {@code file}. If no file is given, the factory trusts
   * the system's CAs.
   */
  static SSLSocketFactory sockets(Optional<Path> file, TlsProvider tls) {
    try {
      return tls.clientContext(file.map(TrustedCas::read).orElse(List.of())).getSocketFactory();
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Returns the certificates in a PEM file. Other content in the file is ignored. */
  private static List<X509Certificate> read(Path file) {
    String option = "--" + S3ArchivePlugin.CA_FILE + " '" + file + "'";
    try (InputStream in = Files.newInputStream(file)) {
      Matcher block =
          CERTIFICATE.matcher(
              new String(in.readNBytes(FILE_BYTES_MAX), StandardCharsets.ISO_8859_1));
      List<X509Certificate> cas = new ArrayList<>();
      while (block.find()) {
        InputStream encoded =
            new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
        cas.add(
            (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(encoded));
      }
      if (cas.isEmpty()) {
        throw new CertificateException("the file contains no certificate in PEM form");
      }
      return cas;
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "cannot read "
              + option
              + " ("
              + e.getClass().getSimpleName()
              + "); check its path and permissions",
          e);
    } catch (CertificateException | IllegalArgumentException e) {
      throw new IllegalArgumentException("invalid " + option + ": " + e.getMessage(), e);
    }
  }
}
