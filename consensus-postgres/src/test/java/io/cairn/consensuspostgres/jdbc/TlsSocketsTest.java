// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TlsSocketsTest {
  @TempDir Path home;

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1, dbname=s, verify-full, system",
    "192.0.2.1, sslrootcert=ca.crt, verify-full, ca.crt",
    "192.0.2.1, sslmode=disable, disable,",
    "127.0.0.1, dbname=s,,"
  })
  void serverOnAnotherHostIsVerifiedByDefault(
      String address, String given, @Nullable String mode, @Nullable String root) {
    DatabaseUrl url = DatabaseUrl.parse("host=db user=u " + given, Map.of("HOME", home.toString()));
    Properties parameters = new Properties();
    parameters.putAll(url.properties());

    TlsSockets.configure(parameters, url.files(), InetAddress.ofLiteral(address));

    assertThat(parameters.getProperty("sslmode")).isEqualTo(mode);
    assertThat(parameters.getProperty("sslrootcert")).isEqualTo(root);
    assertThat(parameters.getProperty("requireAuth")).isEqualTo(mode == null ? "!password" : null);
  }
}
