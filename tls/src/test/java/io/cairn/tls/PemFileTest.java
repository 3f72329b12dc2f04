// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.certificates.KeyPairs;
import io.cairn.certificates.PemFile;
import io.cairn.conformancetests.tls.EnginePair;
import io.cairn.spi.tls.TlsProvider.Role;
import io.cairn.tls.TlsOptions.Credentials;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests certificates and keys written by openssl. Each file's name describes its content. */
final class PemFileTest {
  private static Path resource(String name) throws URISyntaxException {
    return Path.of(Objects.requireNonNull(PemFileTest.class.getResource(name)).toURI());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "rsa-pkcs1",
        "rsa-pkcs8",
        "rsa-three-primes",
        "ec-p256-sec1",
        "ec-p384-pkcs8",
        "ed25519"
      })
  void everyKindOfKeySecuresConnections(String kind) throws Exception {
    Optional<Credentials> own =
        Optional.of(new Credentials.Files(resource(kind + ".crt"), resource(kind + ".key")));
    TlsOptions.Port port =
        new TlsOptions.Port(
            own,
            own,
            Optional.of(resource(kind + ".crt")),
            Optional.empty(),
            CertificateFolder.IDENTIFYING);
    PemTlsProvider provider =
        new PemTlsProvider(
            new TlsOptions(port, port, Protocols.DEFAULT),
            new SteppedScheduler(),
            VirtualLog.SILENT);

    String come =
        new EnginePair(
                provider.open(Role.PEER_CONNECTION).engine("localhost", 1),
                provider.open(Role.PEER_LISTENER).engine("127.0.0.1", 1))
            .exchange("hello");

    assertThat(come).isEqualTo("hello");
  }

  /**
   * Covers openssl's current encryption (PKCS#8) and its legacy encryption (a header in PKCS#1).
   */
  @ParameterizedTest
  @ValueSource(strings = {"encrypted", "encrypted-pkcs1"})
  void encryptedKeyNeedsItsPassword(String name, @TempDir Path folder) throws Exception {
    PemFile key = PemFile.read(resource(name + ".key"));
    PemFile password = new PemFile(folder.resolve("password"), "secret\n");
    PemFile wrong = new PemFile(folder.resolve("wrong"), "Secret\n");

    assertThat(KeyMaterial.privateKey(key, password).getEncoded()).isNotEmpty();
    assertThatThrownBy(() -> KeyMaterial.privateKey(key, wrong))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(name + ".key")
        .hasMessageContaining("cannot be decrypted with the password in");
    assertThatThrownBy(() -> KeyMaterial.privateKey(key, null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining(name + ".key")
        .hasMessageContaining("no password file is configured");
  }

  /**
   * The password file has a byte-order mark and a CRLF line ending, as if saved by a Windows
   * editor.
   */
  @Test
  void passwordNeedNotBeAscii(@TempDir Path folder) throws Exception {
    PemFile key = PemFile.read(resource("encrypted-utf8.key"));
    Path password = Files.writeString(folder.resolve("password"), "\uFEFFpässwörd\r\n");

    assertThat(KeyMaterial.privateKey(key, PemFile.read(password)).getEncoded()).isNotEmpty();
  }

  /** A skipped CA would go unnoticed until a member with a certificate from that CA was refused. */
  @Test
  void everyCertificateOfAJoinedFileIsFound(@TempDir Path folder) throws Exception {
    String one = Files.readString(resource("rsa-pkcs1.crt")).strip();
    String parameters = "-----BEGIN DH PARAMETERS-----\nMAYCAQsCAQI=\n-----END DH PARAMETERS-----";
    String other = Files.readString(resource("ed25519.crt"));
    Path bundle = Files.writeString(folder.resolve("ca.crt"), "\uFEFF" + one + parameters + other);

    assertThat(PemFile.read(bundle).certificates())
        .extracting(certificate -> certificate.getPublicKey().getAlgorithm())
        .containsExactly("RSA", "EdDSA");
  }

  @ParameterizedTest
  @ValueSource(strings = {"rsa-pkcs1", "rsa-pkcs8", "ec-p256-sec1", "ec-p384-pkcs8", "ed25519"})
  void labelAndEncodingOfAKeyDoNotMatter(String kind, @TempDir Path folder) throws Exception {
    PemFile certificate = PemFile.read(resource(kind + ".crt"));
    PemFile key = PemFile.read(resource(kind + ".key"));

    for (String label : List.of("", "RSA ", "EC ", "ECDSA ", "ED25519 ")) {
      String text = key.content().replaceAll("(RSA |EC )?PRIVATE KEY", label + "PRIVATE KEY");
      Path other = Files.writeString(folder.resolve("key"), text, StandardCharsets.UTF_16);

      assertThat(KeyMaterial.of(certificate, PemFile.read(other), null))
          .isEqualTo(KeyMaterial.of(certificate, key, null));
    }
  }

  @Test
  void certificateThatIsCommentedOutIsNotTrusted() throws Exception {
    String retired = Files.readString(resource("rsa-pkcs1.crt")).replaceAll("(?m)^", "# ");
    PemFile used = PemFile.read(resource("ed25519.crt"));

    assertThat(new PemFile(used.path(), retired + used.content()).certificates())
        .isEqualTo(used.certificates());
  }

  @Test
  void lineBreaksThatAreWrittenOutAreNamed() throws Exception {
    PemFile whole = PemFile.read(resource("ed25519.crt"));

    assertThatThrownBy(
            new PemFile(whole.path(), whole.content().replace("\n", "\\n"))::certificates)
        .hasMessageContaining("\\n");
  }

  @Test
  void keyOfAnotherCertificateIsRefused() throws Exception {
    PemFile certificate = PemFile.read(resource("rsa-pkcs1.crt"));

    for (String other : new String[] {"rsa-pkcs8.key", "ed25519.key"}) {
      PemFile key = PemFile.read(resource(other));
      assertThatThrownBy(() -> KeyMaterial.of(certificate, key, null))
          .isInstanceOf(IOException.class)
          .hasMessageContaining("does not match the certificate in");
    }
  }

  /** The positions are those of PKCS #1. No signature uses the third, the private exponent. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 4, 5, 6, 7, 8})
  void rsaKeyWithADamagedNumberIsRefused(int position) throws Exception {
    PemFile certificate = PemFile.read(resource("rsa-pkcs1.crt"));
    PrivateKeyInfo key = PemFile.read(resource("rsa-pkcs1.key")).privateKey();
    ASN1Encodable[] numbers = ASN1Sequence.getInstance(key.parsePrivateKey()).toArray();
    numbers[position] =
        new ASN1Integer(ASN1Integer.getInstance(numbers[position]).getValue().flipBit(5));
    var damaged = new PrivateKeyInfo(key.getPrivateKeyAlgorithm(), new DERSequence(numbers));

    assertThatThrownBy(() ->
            KeyPairs.keyOf(
                certificate.certificates().getFirst(), certificate.path(), damaged, Path.of("key")))
        .hasMessageContaining("does not match the certificate in");
  }

  @Test
  void damagedAndMissingFilesAreRefusedByName(@TempDir Path folder) throws Exception {
    Path half = folder.resolve("half.crt");
    String whole = Files.readString(resource("rsa-pkcs1.crt"));
    Files.writeString(half, whole.substring(0, whole.length() / 2));

    assertThatThrownBy(() -> PemFile.read(half).certificates())
        .isInstanceOf(IOException.class)
        .hasMessageContaining("half.crt");
    assertThatThrownBy(() -> PemFile.read(folder.resolve("none.crt")))
        .hasMessageContaining("none.crt': no such file or directory");
  }
}
