// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.member.MemberSettings.OtherDirectory;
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

  @Test
  void blankValueCountsAsEmpty() {
    assertThatThrownBy(() -> readFile("audit-log: ' '", Map.of()))
        .hasMessageContaining("'audit-log' is empty");
  }

  @Test
  void settingOfAMissingPluginIsRefused() {
    assertThatThrownBy(() -> readFile("plugin-policy-prefix: /f/", Map.of()))
        .hasMessageContainingAll("plugin-policy-prefix", "--plugins-dir");
    assertThatThrownBy(() -> readFile("name: m1", Map.of("ETCD_PLUGIN_POLICY_PREFIX", "/f/")))
        .hasMessageContainingAll("ETCD_PLUGIN_POLICY_PREFIX", "--plugins-dir");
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
    "ETCD_AUDIT_LOG_PATH, audit-log",
    "ETCD_ROOT_PASS, root-password",
    "ETCD_OIDC_ISSUER, oidc-issuer-url",
    "ETCD_OIDC_ROLE_PREFIX, oidc-roles-prefix",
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

    assertThatThrownBy(() -> readFile("", environment)).hasMessageContaining(option + "'");
    assertThatThrownBy(() -> readFile(option + ": false", environment))
        .hasMessageContaining(option + "'");
    assertThat(readFile(option + ": true", environment).isGiven(option)).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "ETCD_CA_FILE, ''",
    "ETCD_CLIENT_CA_FILE, ''",
    "ETCD_TRUSTED_CA, ''",
    "ETCD_CLIENT_AUTH, ''",
    "ETCD_PEER_CA_FILE, peer-"
  })
  void otherNameForTheAuthoritiesIsRefusedUntilThePortIsDecided(String variable, String side) {
    Map<String, String> environment = Map.of(variable, "x");
    String certificate = "--" + side + "cert-file=a";
    assertThatThrownBy(() -> read(environment, certificate))
        .hasMessageContainingAll(
            variable, "'" + side + "trusted-ca-file'", "'" + side + "client-cert-auth' to false");
    for (String decision : List.of("trusted-ca-file=b", "client-cert-auth=false")) {
      assertThat(read(environment, certificate, "--" + side + decision).notices())
          .extracting(Configuration.Notice::value)
          .containsExactly(variable);
    }
  }

  @Test
  void emptySwitchDoesNotExcuseAnEmptyFileOfAuthorities() {
    Map<String, String> empty = Map.of("ETCD_CLIENT_CERT_AUTH", "", "ETCD_TRUSTED_CA_FILE", "");

    assertThatThrownBy(() -> read(empty, "--cert-file=a"))
        .hasMessageContaining("'trusted-ca-file' is empty");
  }

  @ParameterizedTest
  @CsvSource({
    "--client-cert-auth, --client-cert-auth=false, client-cert-auth",
    "--audit-log-writes=/a, --audit-log-writes=/b, audit-log-writes",
    "--client-crl-file=a, --client-crl-file=, client-crl-file"
  })
  void laterFlagMayNotDropAProtection(String first, String second, String option) {
    assertThatThrownBy(() -> read(Map.of(), first, second))
        .hasMessageContainingAll("has no effect", "'" + option + "'");
    assertThat(read(Map.of(), first, first).isGiven(option)).isTrue();
  }

  /** The second value is what systemd makes of a quoted one. */
  @ParameterizedTest
  @ValueSource(strings = {"tulip  # checked", "tulip# checked"})
  void commentIsNotTakenForAPartOfAProtection(String value) {
    assertThatThrownBy(() -> read(Map.of("ETCD_ROOT_PASSWORD", value)))
        .hasMessageContainingAll("ETCD_ROOT_PASSWORD", "comment")
        .hasMessageNotContaining("tulip");
    assertThat(read(Map.of("ETCD_NAME", value)).notices())
        .allMatch(Configuration.Notice::warning)
        .hasSize(1);
    assertThat(read(Map.of("ETCD_ROOT_PASSWORD", "tu#lip")).text("root-password"))
        .isEqualTo("tu#lip");
    assertThat(read(Map.of(), "--root-password=" + value).text("root-password")).isEqualTo(value);
  }

  @Test
  void settingsThatNameADataDirectoryInVainAreKnown() throws IOException {
    assertThat(
            readFile(
                    "data_dir: /a\n---\ndata-dir: /b",
                    Map.of("ETCD_DATA_DIR", "/c", "ETCD_NAME", "d"))
                .otherDataDirectories())
        .extracting(OtherDirectory::path)
        .containsExactlyInAnyOrder("/a", "/b", "/c", "d.etcd");
    assertThat(
            read(Map.of("ETCD_DATA_DIR", "/a  # old", "ETCD_DATADIR", "/b")).otherDataDirectories())
        .extracting(OtherDirectory::path)
        .containsExactlyInAnyOrder("/a", "/b");
    assertThat(
            readFile("data-dir: /a", Map.of("ETCD_DATA_DIR", "/a", "ETCD_NAME", "d"))
                .otherDataDirectories())
        .isEmpty();
    assertThat(read(Map.of(), "--data-dir=/a", "--data-dir=/b").otherDataDirectories()).isEmpty();
  }

  @Test
  void flagIsNotTakenForAMissingValue() {
    assertThatThrownBy(() -> read(Map.of(), "--initial-cluster-token", "--trusted-ca-file=a"))
        .hasMessage("flag needs an argument: -initial-cluster-token");
    assertThat(read(Map.of(), "--initial-cluster-token", "--x").text("initial-cluster-token"))
        .isEqualTo("--x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"${ROOT}", "$(ROOT)", "{{ root }}", "$ETCD_ROOT_PASSWORD"})
  void placeholderIsNotTakenForAPassword(String text) {
    assertThatThrownBy(read(Map.of("ETCD_ROOT_PASSWORD", text))::resolve)
        .hasMessageContaining("'root' is a placeholder");
  }

  @Test
  void allThatAFileOverridesIsNamedWithItsSection() {
    assertThatThrownBy(() -> readFile("", Map.of("ETCD_CERT_FILE", "a", "ETCD_PEER_KEY_FILE", "b")))
        .hasMessageContainingAll(
            "'client-transport-security.cert-file'", "'peer-transport-security.key-file'");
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
  void messagesNameTheWholeKeyAndSuitAStoreThatHasUsers() {
    assertThatThrownBy(() -> readFile("auth: {root-password: x}", Map.of()))
        .hasMessageContaining("the key 'auth.root-password'")
        .hasMessageNotContaining("the key 'root-password'");
    assertThatThrownBy(() -> readFile("", Map.of("ETCD_ROOT_PASSWORD", "x")))
        .hasMessageContainingAll("ETCD_ROOT_PASSWORD", "has its users already");
    assertThatThrownBy(read(Map.of("ETCD_ROOT_PASSWORD", ""))::resolve)
        .hasMessageContaining("has its users already");
  }

  @ParameterizedTest
  @CsvSource({
    "ETCD_TRUSTED_CA_FILE, --cert-file=a, trusted-ca-file",
    "ETCD_TRUSTED_CA_FILE, --auto-tls, trusted-ca-file",
    "ETCD_AUDIT_LOG, --name=a, audit-log",
    "ETCD_OIDC_ISSUER_URL, --name=a, oidc-issuer-url",
    "ETCD_PEER_TRUSTED_CA_FILE, --peer-cert-file=a, peer-trusted-ca-file",
    "ETCD_ARCHIVE_KEY_FILE, --archive-url=/a, archive-key-file"
  })
  void emptyVariableThatOtherOptionsCallForIsRefused(String variable, String flag, String option) {
    assertThatThrownBy(() -> read(Map.of(variable, ""), flag))
        .hasMessageContaining("'" + option + "' is empty");
  }

  @Test
  void emptyFlagOrKeyCountsLikeAnEmptyVariable() {
    assertThatThrownBy(() -> read(Map.of(), "--cert-file=a", "--trusted-ca-file="))
        .hasMessageContaining("'trusted-ca-file' is empty");
    for (String key : List.of("trusted-ca-file: ", "trusted-ca-file: ''")) {
      assertThatThrownBy(
              () -> readFile("client-transport-security:\n  cert-file: a\n  " + key, Map.of()))
          .hasMessageContainingAll("'trusted-ca-file' is empty", "'client-cert-auth' to false");
    }
  }

  /** The first row has the defaults of Bitnami's image, and the last one NixOS's false. */
  @ParameterizedTest
  @CsvSource({
    "ETCD_TRUSTED_CA_FILE, --cert-file=a --client-cert-auth=false, trusted-ca-file",
    "ETCD_TRUSTED_CA_FILE, --name=a, trusted-ca-file",
    "ETCD_CLIENT_CERT_AUTH, --cert-file=a --trusted-ca-file=b, client-cert-auth",
    "ETCD_CLIENT_CERT_AUTH, --cert-file=a, client-cert-auth"
  })
  void otherEmptyProtectionIsNamedInAWarning(String variable, String flags, String option) {
    assertThat(read(Map.of(variable, "", "ETCD_WAL_DIR", ""), flags.split(" ", -1)).notices())
        .filteredOn(Configuration.Notice::warning)
        .extracting(Configuration.Notice::value)
        .containsExactly(option);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          client-transport-security: {trusted-ca-file: a} | client-transport-security: {cert-file: b} | trusted-ca-file
          peer-transport-security: {allowed-cn: [a]}      | peer-transport-security:                  | peer-cert-allowed-cn
          client-transport-security: {ca-file: a}         | client-transport-security: {}             | trusted-ca-file
          client-transport-security: {client-cert-auth: true} | client-cert-auth: false               | client-cert-auth
          peer-transport-security: {client-cert-auth: yes, client-cert-auth: no} | name: a            | peer-client-cert-auth
          audit-log: /a                                   | Audit-Log: ""                             | audit-log
          audit-log-writes: /a                            | audit-log-writes: /b                      | audit-log-writes
          tls-min-version: TLS1.3                         | tls-min-version: TLS1.2                   | tls-min-version
          archive-retention: 0s                           | archive-retention:                        | archive-retention
          root-password: x                                | root-password:                            | root-password
          ---                                             | client-transport-security: {crl-file: a}  | client-crl-file
          """)
  void protectionThatTheFileDropsIsRefused(String first, String second, String option) {
    assertThatThrownBy(() -> readFile(first + "\n" + second, Map.of()))
        .hasMessageContainingAll("has no effect", "'" + option + "'");
  }

  @Test
  void repeatedKeyMayReplaceOrAddAProtection() throws IOException {
    Configuration values =
        readFile(
            """
            client-transport-security: {cert-file: a, client-cert-auth: false, trusted-ca-file: }
            audit-log-writes: /a
            client-transport-security: {cert-file: b, client-cert-auth: true, trusted-ca-file: c}
            audit-log-writes: [/b, /a]
            """,
            Map.of());

    assertThat(values.text("cert-file")).isEqualTo("b");
    assertThat(values.words("audit-log-writes")).containsExactly("/b", "/a");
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
        "ETCD_BACKUP_KEEP",
        "ETCD_AUDIT_SERVICE_HOST",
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
