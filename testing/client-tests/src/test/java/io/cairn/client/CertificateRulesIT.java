// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.EmbeddedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Server certificates on which Go and the JDK disagree. */
@Tag("soak")
final class CertificateRulesIT {
  @TempDir Path directory;

  @Test
  void keyUsageAndUnderscoresAreJudgedAsByEtcdctl() throws Exception {
    try (EmbeddedServer member =
            start("subjectAltName=DNS:db_1.example\nkeyUsage=keyEncipherment");
        CairnClient cairn = builder(member, "db_1.example").connect()) {
      assertThat(cairn.put("k", "v")).isPositive();
      for (String other : List.of("db_2.example", "db.example", "127.0.0.1")) {
        assertThatThrownBy(builder(member, other)::connect)
            .hasMessageContainingAll("db_1.example", other);
      }
    }
  }

  @Test
  void commonNameAloneIsRefusedAsByEtcdctl() throws Exception {
    try (EmbeddedServer member = start("keyUsage=digitalSignature")) {
      assertThatThrownBy(builder(member, "db.example")::connect)
          .hasMessageContaining("Common Name");
    }
  }

  private ClientBuilder builder(EmbeddedServer member, String name) {
    return CairnClient.builder()
        .endpoints(member.clientUrl().getAuthority())
        .serverName(name)
        .caCertificates(directory.resolve("ca.crt"))
        .timeout(Duration.ofMinutes(1));
  }

  private EmbeddedServer start(String extensions) throws Exception {
    Files.writeString(directory.resolve("extensions"), extensions);
    openssl("req -x509 -newkey ed25519 -nodes -subj /CN=ca -keyout ca.key -out ca.crt");
    openssl("req -newkey rsa:2048 -nodes -subj /CN=db.example -keyout db.key -out db.csr");
    openssl("x509 -req -in db.csr -CA ca.crt -CAkey ca.key -extfile extensions -out db.crt");
    return Members.start(
        directory.resolve("member"),
        "--listen-client-urls=https://127.0.0.1:0",
        "--advertise-client-urls=https://127.0.0.1:0",
        "--cert-file=" + directory.resolve("db.crt"),
        "--key-file=" + directory.resolve("db.key"));
  }

  private void openssl(String arguments) throws Exception {
    Process run =
        new ProcessBuilder(("openssl " + arguments).split(" "))
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(run.getInputStream().readAllBytes(), UTF_8);
    assertThat(run.waitFor()).as(output).isZero();
  }
}
