// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ClientTlsTest {
  @TempDir Path directory;

  /** cfssl, which etcd's manual uses, writes keys in these formats. */
  @ParameterizedTest
  @ValueSource(strings = {"RSA", "EC"})
  void keysInPkcs1AndSec1AreRead(String algorithm) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(algorithm.equals("RSA") ? 1024 : 256);
    KeyPair keys = generator.generateKeyPair();
    byte[] pkcs8 = keys.getPrivate().getEncoded();
    int identifier = contentAt(pkcs8, 0) + 3;
    int octets = contentAt(pkcs8, identifier + 2 + pkcs8[identifier + 1]);
    String text =
        Base64.getMimeEncoder().encodeToString(Arrays.copyOfRange(pkcs8, octets, pkcs8.length));
    String label = algorithm + " PRIVATE KEY-----\n";
    Path file =
        Files.writeString(
            directory.resolve("key.pem"), "-----BEGIN " + label + text + "\n-----END " + label);

    assertThat(ClientTls.privateKey(file, keys.getPublic())).isEqualTo(keys.getPrivate());
  }

  /** Where the content of the DER element at {@code at} starts. */
  private static int contentAt(byte[] der, int at) {
    return at + 2 + (der[at + 1] < 0 ? der[at + 1] & 0x7f : 0);
  }
}
