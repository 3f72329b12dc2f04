// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.config.ConfigException;
import io.cairn.server.plugins.Choice;
import io.cairn.server.plugins.PluginException;
import io.cairn.spi.plugin.Option;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants a secret in every option, by every kind of slip, and reads all that would be logged. */
final class SecretsTest {
  private static final String MARK = "k7quartz";

  @TempDir Path folder;

  private final List<String> leaks = new ArrayList<>();

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(
      strings = {
        MARK,
        "*K7quartz, #'k7quartz=",
        "/AK7QUARTZ+9x/Bk7quartz/0123456789abcdefghij=",
        "postgres://app:p/k7quartz@db.invalid/app"
      })
  void noSlipInAnyOptionShowsTheSecret(String secret) throws IOException {
    for (Option option : Standard.TABLE.all()) {
      String name = option.name();
      // A member's name and directory can be any text, and the log must show them.
      if (secret.contains("@") || !List.of("name", "data-dir").contains(name)) {
        start(Map.of(), "--" + name + "=" + secret);
        start(Map.of(), "--" + name, "--discovery-password=" + secret);
        start(Map.of(option.variable(), secret));
        startWithFile(name + ": " + secret);
      }
      start(
          Map.of(),
          "--" + name + secret,
          "--" + name + " " + secret,
          "--" + name + ":" + secret,
          "--" + name + "x=" + secret);
      start(Map.of(), "--" + name + "=", secret);
      start(Map.of(option.variable() + "S", secret, option.variable() + " " + secret, ""));
      startWithFile(name + "x: " + secret + "\n" + name + "=" + secret + ": 1");
    }

    assertThat(leaks).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "discovery-password: *%s",
        "discovery-password: !%s",
        "discovery-password: '%s",
        "discovery-password: a: %s",
        "discovery-password: !!int %s",
        "a: b\ndiscovery-password:%s",
        "name: a\n  discovery-password=%s",
        "%s: 1\n%s: 2",
        "auth-token: jwt,sign-method=HS256,priv-key=%s",
        "cors: {password: %s}",
        "consensus: postgres\npostgres-url: postgres://db/s\npostgres-schema: A%s",
        "enable-log-rotation: true\nlog-outputs: a.log\nlog-rotation-config-json: '{%s'"
      })
  void brokenFileDoesNotShowTheSecret(String content) throws IOException {
    startWithFile(content.replace("%s", MARK));

    assertThat(leaks).isEmpty();
  }

  /** An accepted path would be named by the code that fails to read it. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        MARK,
        "swordfish",
        "12345678",
        "/Ab/k7quartz+9=",
        "-----BEGIN EC PRIVATE KEY-----\nk7quartz"
      })
  void secretInPlaceOfItsFileIsRefusedAtOnce(String secret) {
    assertThat(Standard.TABLE.all())
        .filteredOn(option -> option.name().endsWith("-file"))
        .isNotEmpty()
        .allSatisfy(option ->
            assertThatThrownBy(() -> read(Map.of(option.variable(), secret)))
                .hasMessageContaining(option.name())
                .hasMessageNotContaining(secret));
  }

  @Test
  void ordinaryCommandLineIsLoggedWhole() {
    String[] flags = {
      "--name=infra-0",
      "--backend",
      "sqlite",
      "--key-file=/etc/pki/Server.key",
      "--initial-cluster=infra-0=https://[::1]:2380,b=http://b.test:1",
      "--initial-cluster-state=existing",
      "--quota-backend-bytes=8589934592",
      "--archive-url=s3://backups/a",
      "--feature-gates=AllAlpha=true"
    };

    assertThat(read(Map.of(), flags).withoutSecrets(List.of(flags))).containsExactly(flags);
  }

  private void startWithFile(String content) throws IOException {
    start(Map.of(), "--config-file=" + Files.writeString(folder.resolve("conf.yml"), content));
  }

  private void start(Map<String, String> environment, String... flags) {
    String output;
    try {
      Configuration configuration = read(environment, flags);
      var _ = configuration.resolve();
      for (Choice choice : Choice.values()) {
        var _ = configuration.plugins().choose(choice, configuration.text(choice.option()));
      }
      output = configuration.notices() + " " + configuration.withoutSecrets(List.of(flags));
    } catch (ConfigException | PluginException e) {
      output = String.valueOf(e.getMessage());
    }
    if (output.toLowerCase(Locale.ROOT).contains("quartz")) {
      leaks.add(output);
    }
  }

  private static Configuration read(Map<String, String> environment, String... flags) {
    return Configuration.read(List.of(flags), environment, Standard.TABLE.plugins()::withDropIns);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--initial-cluster-state=Existing | \"existing\"",
        "--feature-gates=LeaseCheckpoint=true,InitialCorruptCheck | InitialCorruptCheck",
        "--listen-metrics-urls=localhost | localhost",
        "grpc-proxy | grpc-proxy"
      })
  void errorKeepsTheWordsThatCairnKnows(String argument, String word) {
    assertThatThrownBy(() -> read(Map.of(), argument).resolve())
        .hasMessageContaining(word)
        .hasMessageNotContaining("***");
  }
}
