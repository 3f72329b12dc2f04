// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProtectionTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "archive-keyfile: /k",
        "archiveKeyFile: /k",
        "archive_key_file: /k",
        "achive-key-fle: /k",
        "archive-key: /k",
        "--archive-key-file: /k",
        "archive-encryption-key-file: /k",
        "archive: {key-file: /k}",
        "peer-transport-security: {archive-key-file: /k}",
        "---\narchive-key-file: /k"
      })
  void misspeltOrMisplacedArchiveKeyIsRefused(String line) {
    assertThatThrownBy(() -> readFile(line, Map.of())).hasMessageContaining("'archive-key-file'");
  }

  @ParameterizedTest
  @CsvSource({
    "ETCD_BACKUP_KEY_FILE, archive-key-file",
    "ETCD_BACKUP_ENCRYPTION_SECRET, archive-key-file",
    "ARCHIVE_KEY_FILE, archive-key-file",
    "ETCD_ARCHIVE_KEY, archive-key-file",
    "CAIRN_ARCHIVE_KEY_FILE, archive-key-file",
    "ETCD_CLIENT_CERT_AUHT, client-cert-auth",
    "ETCD_TRUSTED_PEER_CA_FILE, peer-trusted-ca-file",
    "ETCD_ROOT_PASWORD, root-password",
    "ETCD_ROOT_PASSWORD_FLIE, root-password-file",
    "ETCD_INITIAL_USER_FILE, initial-users-file",
    "ETCD_AUDITLOG, audit-log",
    "ETCD_POSTGRESQL_SCHEMA, postgres-schema"
  })
  void misspeltVariableIsRefusedUnlessItsOptionIsSet(String variable, String option) {
    Map<String, String> environment = Map.of("ETCD_ARCHIVE_URL", "/a", variable, "true");

    assertThatThrownBy(() -> read(environment)).hasMessageContainingAll(variable, option);
    assertThat(read(environment, "--" + option + "=true").isGiven(option)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "ETCD_ROOT_PASWORD, root-password",
    "ETCD_CLIENT_CERT_AUTH, client-cert-auth",
    "ETCD_AUDIT_LOG, audit-log"
  })
  void protectingVariableBesideAFileIsRefused(String variable, String option) throws IOException {
    Map<String, String> environment = Map.of(variable, "true");

    assertThatThrownBy(() -> readFile("", environment)).hasMessageContaining("'" + option + "'");
    assertThatThrownBy(() -> readFile(option + ": false", environment))
        .hasMessageContaining("'" + option + "'");
    assertThat(readFile(option + ": true", environment).isGiven(option)).isTrue();
  }

  @Test
  void variableWithItsDefaultMayStandBesideAFile() throws IOException {
    Map<String, String> environment = Map.of("ETCD_CLIENT_CERT_AUTH", "0", "ETCD_NAME", "a");

    assertThat(readFile("", environment).isGiven("name")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"auth: {root-password: x}", "auth: {root-pasword: x}", "---\nroot-password: x"})
  void misplacedRootPasswordIsRefused(String line) {
    assertThatThrownBy(() -> readFile(line, Map.of())).hasMessageContaining("'root-password'");
  }

  @Test
  void emptyRootPasswordIsRefused() throws IOException {
    for (Configuration empty :
        List.of(
            read(Map.of("ETCD_ROOT_PASSWORD", "")),
            read(Map.of(), "--root-password="),
            readFile("root-password:", Map.of()))) {
      assertThatThrownBy(empty::resolve).hasMessageContaining("--root-password is empty");
    }
  }

  @Test
  void keyThatTheFileWouldOverrideIsRefused() {
    assertThatThrownBy(() -> readFile("", Map.of("ETCD_ARCHIVE_KEY_FILE", "/k")))
        .hasMessageContainingAll("--config-file", "archive-key-file");
    assertThatThrownBy(() -> readFile("", Map.of("ETCD_INITIAL_USERS_FILE", "/u")))
        .hasMessageContainingAll("--config-file", "initial-users-file");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ETCD_BACKUP_SSH_KEY",
        "ETCD_BACKUP_PASSWORD",
        "ETCD_BACKUP_SECRET_NAME",
        "ETCD_PORT",
        "ETCD_CLIENT_SERVICE_HOST",
        "ETCD_PEER_PORT_2380_TCP_ADDR",
        "ETCD_ARCHIVE_KEYS_SERVICE_PORT_HTTP",
        "ETCD_PEER_CA_FILE",
        "ETCD_CA_CERT_FILE",
        "ETCD_CONF_FILE",
        "ETCD_ENV_FILE",
        "ETCD_CERTFILE",
        "ETCD_KEY",
        "ETCD_ENABLE_V2",
        "ETCD_ADMIN_PASSWORD",
        "ETCD_DATA_DRI"
      })
  void variableOfAnotherProgramIsOnlyNamed(String variable) {
    assertThat(read(Map.of(variable, "x"), "--archive-url=/a").notices())
        .extracting(Configuration.Notice::value)
        .containsExactly(variable);
  }

  private Configuration readFile(String more, Map<String, String> environment) throws IOException {
    return read(
        environment,
        "--config-file="
            + Files.writeString(folder.resolve("conf.yml"), "archive-url: /a\n" + more));
  }

  private static Configuration read(Map<String, String> environment, String... flags) {
    return Configuration.read(List.of(flags), environment, _ -> Standard.TABLE.plugins());
  }
}
