// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Date;
import org.assertj.core.api.Assertions;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys are read in the formats of the usual tools. Reading includes a signature with the key. */
final class PemFilesTest {
  @ParameterizedTest
  @CsvSource({
    "RSA, 1024, SHA256withRSA, BEGIN RSA PRIVATE",
    "EC, 256, SHA256withECDSA, BEGIN EC PRIVATE",
    "Ed25519, 255, Ed25519, BEGIN PRIVATE"
  })
  void keyAndCertificateMayShareAFile(
      String algorithm, int bits, String signature, String label, @TempDir Path directory)
      throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    KeyPair pair = generator.generateKeyPair();
    X500Name name = new X500Name("CN=test");
    Date date = Date.from(Instant.EPOCH);
    Path file = directory.resolve("both.pem");
    try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(file))) {
      out.writeObject(pair.getPrivate());
      out.writeObject(
          new JcaX509v3CertificateBuilder(name, BigInteger.ONE, date, date, name, pair.getPublic())
              .build(new JcaContentSignerBuilder(signature).build(pair.getPrivate())));
    }

    assertThat(file).content().contains(label);
    assertThatNoException()
        .isThrownBy(() -> new PemFiles(file, file, file).read("test", Assertions::fail));
  }
}
