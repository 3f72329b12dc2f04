// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.cairn.server.config.Configuration.Notice;
import io.cairn.spi.plugin.Option;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ConfigFileTest {
  private static final String MARK = "\uFEFF";

  @TempDir Path folder;

  private final List<Notice> notices = new ArrayList<>();

  record Encoding(Charset charset, String mark) {}

  static final List<Encoding> ENCODINGS =
      List.of(
          new Encoding(UTF_8, ""),
          new Encoding(UTF_8, MARK),
          new Encoding(UTF_16LE, MARK),
          new Encoding(UTF_16BE, MARK));

  @ParameterizedTest
  @FieldSource("ENCODINGS")
  void fileIsReadInTheEncodingThatItDeclares(Encoding encoding) throws IOException {
    Map<String, String> values =
        read((encoding.mark() + "name: mémbre\r\nmax-txn-ops: 7\r\n").getBytes(encoding.charset()));

    assertThat(values).isEqualTo(Map.of("name", "mémbre", "max-txn-ops", "7"));
  }

  @Test
  void mapIsAListOfPairs() throws IOException {
    assertThat(read("log-outputs: {a: 1, b: 0}")).containsEntry("log-outputs", "a=1,b=0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE", "UTF-16BE"})
  void undeclaredEncodingIsRefused(Charset charset) {
    assertThatThrownBy(() -> read("data-dir: x\nname: mémbre\n".getBytes(charset)))
        .hasMessageContaining("save it as UTF-8");
  }

  @Test
  void switchesAreReadAsYamlHasAlwaysReadThem() throws IOException {
    assertThat(read("pre-vote: off\nstrict-reconfig-check: Yes\nauto-tls: y\n"))
        .isEqualTo(
            Map.of("pre-vote", "false", "strict-reconfig-check", "true", "auto-tls", "true"));
  }

  @Test
  void tabsMayIndentJsonAndStandBehindKeys() throws IOException {
    Map<String, String> wanted = Map.of("name", "m1", "client-cert-auth", "true");

    assertThat(
            read(
                """
                {
                \t"name": "m1",
                \t"client-transport-security": {
                \t\t"client-cert-auth": true
                \t}
                }
                """))
        .isEqualTo(wanted);
    assertThat(
            read(
                """
                name:\tm1\t# the first
                client-transport-security:
                  client-cert-auth:\t\ttrue
                """))
        .isEqualTo(wanted);
    assertThatThrownBy(() -> read("client-transport-security:\n\tclient-cert-auth: true\n"))
        .hasMessageContaining("line 2, column 1; indent with spaces");
  }

  /** Helm and other templates in Go write large numbers with an exponent. */
  @Test
  void wholeNumberMayHaveAnExponent() throws IOException {
    assertThat(read("quota-backend-bytes: 8.589934592e+09\ncorrupt-check-time: 6e+11\n"))
        .isEqualTo(
            Map.of("quota-backend-bytes", "8589934592", "corrupt-check-time", "600000000000ns"));
    assertThatThrownBy(() -> read("max-txn-ops: 1.5\n"))
        .hasMessageContaining("invalid value for 'max-txn-ops'");
  }

  @Test
  void emptyTextKeepsTheDefault() throws IOException {
    assertThat(read("cors: ''\nhost-whitelist: \"\"\ninitial-cluster-state: ''\n")).isEmpty();
  }

  @Test
  void unknownKeyIsWarnedAboutWithTheNearestName() throws IOException {
    assertThat(read("data-dri: x\nproxy: 'off'\nunset:\nraft-read-timeout: 1\n")).isEmpty();

    assertThat(notices)
        .extracting(Notice::warning, Notice::value, Notice::message)
        .containsExactly(
            warning("data-dri", "unknown key", "; did you mean 'data-dir'?"),
            warning("proxy", "unknown key", ""),
            warning("raft-read-timeout", "key", "; set it with a command-line flag"));
  }

  private static Tuple warning(String key, String what, String why) {
    return tuple(true, key, what + " in the configuration file has no effect" + why);
  }

  @Test
  void unknownKeyIsRefusedWhereItMayStandForProtection() {
    assertThatThrownBy(() ->
            read(
                """
                client-transport-security: {cert-flie: x}
                peer-transport-securty: {cert-file: x}
                client-cert-aut: true
                max-txn-ops: 1h
                """))
        .hasMessageContainingAll("'client-transport-security.cert-flie'", "'cert-file'")
        .hasMessageContainingAll("'peer-transport-securty.cert-file'", "'peer-cert-file'")
        .hasMessageContainingAll("'client-cert-aut'", "'client-cert-auth'")
        .hasMessageContaining("invalid value for 'max-txn-ops'");
  }

  @Test
  void sectionsStandForTheOptionsOfTheirKeys() throws IOException {
    assertThat(
            read(
                """
                socket-options: {reuse-port: true}
                peer-transport-security: {allowed-cn: [a, b], client-cert-auth: true}
                client-transport-security:
                  {allowed-hostname: [c], allowed-cn: [e], crl-file: d, skip-client-san-verification: true}
                """))
        .isEqualTo(
            Map.of(
                "socket-reuse-port", "true",
                "peer-cert-allowed-cn", "a,b",
                "peer-client-cert-auth", "true",
                "client-cert-allowed-hostname", "c",
                "client-cert-allowed-cn", "e",
                "client-crl-file", "d"));
  }

  @Test
  void lastOfRepeatedKeysCountsAndReplacesAWholeSection() throws IOException {
    Map<String, String> values =
        read(
            """
            name: first
            max-txn-ops: 7
            client-transport-security: {auto-tls: false}
            socket-options: {reuse-port: true}
            name: last
            socket-options: {}
            max-txn-ops:
            client-transport-security: {auto-tls: false, auto-tls: true}
            """);

    assertThat(values).isEqualTo(Map.of("name", "last", "auto-tls", "true"));
    assertThat(notices)
        .allMatch(notice -> notice.warning() && notice.message().startsWith("key is repeated"))
        .extracting(Notice::value)
        .containsExactlyInAnyOrder(
            "name",
            "socket-options",
            "max-txn-ops",
            "client-transport-security",
            "client-transport-security.auto-tls");
  }

  @ParameterizedTest
  @ValueSource(strings = {"---\nname: m2\n", "...\n---\nname: m2\n"})
  void onlyTheFirstDocumentIsRead(String appended) throws IOException {
    assertThat(read("name: m1\n" + appended)).isEqualTo(Map.of("name", "m1"));
    assertThat(notices).singleElement().asString().contains("only the first YAML document");
  }

  @Test
  void laterDocumentThatCannotBeCheckedIsRefused() {
    assertThatThrownBy(() -> read("name: m1\n---\n[broken\naudit-log: /a"))
        .hasMessageContainingAll("not valid YAML", "line 3");
  }

  @Test
  void keysOfDiscoveryAreNested() throws IOException {
    assertThat(read("discovery-config: {token: t, client: {secure: {cacert: c}}}"))
        .isEqualTo(Map.of("discovery-token", "t", "discovery-cacert", "c"));
  }

  @Test
  void finalSeparatorAndTabsAfterValuesMeanNothing() throws IOException {
    assertThat(read("---\n\"name\":\t'm1'\t# one\nlog-outputs: [stdout]\t\r\n---\n"))
        .isEqualTo(Map.of("name", "m1", "log-outputs", "stdout"));
    assertThat(notices).isEmpty();
  }

  @Test
  void flagNamesInSecuritySectionsMeanTheirOptionsUnlessTheProperKeyIsSet() throws IOException {
    Map<String, String> values =
        read(
            """
            peer-ca-file: retired
            client-transport-security: {ca-file: a, trusted-ca-file: b, debug: false}
            peer-transport-security:
              {ca-file: c, trusted-ca-file: '', peer-client-cert-auth: true, tls-min-version: TLS1.3}
            """);

    assertThat(values)
        .isEqualTo(
            Map.of(
                "trusted-ca-file", "b",
                "peer-trusted-ca-file", "c",
                "peer-client-cert-auth", "true",
                "tls-min-version", "TLS1.3"));
    assertThat(notices)
        .allMatch(Notice::warning)
        .extracting(Notice::value, notice -> notice.message().contains("is treated as"))
        .containsExactly(
            tuple("peer-ca-file", false),
            tuple("client-transport-security.debug", false),
            tuple("client-transport-security.ca-file", false),
            tuple("peer-transport-security.ca-file", true),
            tuple("peer-transport-security.peer-client-cert-auth", true),
            tuple("peer-transport-security.tls-min-version", true));
    assertThatThrownBy(() -> read("peer-transport-security: {peer-client-cert-aut: true}"))
        .hasMessageContaining("without 'peer-client-cert-auth'");
  }

  private Map<String, String> read(String text) throws IOException {
    return read(text.getBytes(UTF_8));
  }

  private Map<String, String> read(byte[] content) throws IOException {
    Path file = Files.write(folder.resolve("conf.yml"), content);
    Configuration values =
        Configuration.read(
            List.of("--config-file=" + file), Map.of(), _ -> Standard.TABLE.plugins());
    values.notices().stream()
        .filter(notice -> notice.message().contains("configuration file"))
        .forEach(notices::add);
    return Standard.TABLE.all().stream()
        .map(Option::name)
        .filter(values::isGiven)
        .collect(Collectors.toMap(name -> name, values::text));
  }
}
