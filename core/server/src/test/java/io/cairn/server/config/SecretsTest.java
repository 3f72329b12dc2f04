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
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants a secret in every option, and reads the errors and what would be logged. */
final class SecretsTest {
  private static final String MARK = "k7quartz";

  @TempDir Path folder;

  private final List<String> leaks = new ArrayList<>();

  @ParameterizedTest
  @ValueSource(strings = {"*K7quartz #k7quartz=", "postgres://app:k7quartz@db.invalid/app"})
  void noErrorRepeatsARejectedValue(String secret) {
    for (Option option : Standard.TABLE.all()) {
      // A path is no rejected value, and an error must say where it has looked.
      if (!List.of("config-file", "plugins-dir", "initial-users-file").contains(option.name())) {
        start(Map.of(), "--" + option.name() + "=" + secret);
      }
      start(Map.of(), "--" + option.name() + " " + secret, "--" + option.name() + ":" + secret);
      start(Map.of(), "--" + option.name() + "=", secret);
    }

    assertThat(leaks).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"root-password", "discovery-password", "postgres-url", "key-file"})
  void declaredSecretOrMissingFileIsNotLogged(String option) {
    List<String> flags = List.of("--" + option + "=" + MARK, "--" + option, MARK);
    String variable = Option.text(option, "").variable();

    assertThat(Secrets.shown(flags, Standard.TABLE).toString()).doesNotContain(MARK);
    assertThat(read(Map.of(variable, MARK)).notices().toString())
        .contains(variable)
        .doesNotContain(MARK);
  }

  @Test
  void passwordWithASlashIsHiddenInAUrl() {
    List<String> flags = List.of("--archive-url=s3://id:" + MARK + "/x@bucket/path");

    assertThat(Secrets.shown(flags, Standard.TABLE))
        .containsExactly("--archive-url=s3://id:***@bucket/path");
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
        "auth-token: jwt,sign-method=HS256,priv-key=%s",
        "cors: {password: %s}",
        "consensus: postgres\npostgres-url: postgres://db/s\npostgres-schema: A%s",
        "enable-log-rotation: true\nlog-outputs: a.log\nlog-rotation-config-json: '{%s'"
      })
  void brokenFileDoesNotShowTheSecret(String content) throws IOException {
    startWithFile(content.replace("%s", MARK));

    assertThat(leaks).isEmpty();
  }

  @Test
  void keyInPlaceOfItsFileIsRefusedAtOnce() {
    String secret = "-----BEGIN EC PRIVATE KEY-----\n" + MARK;

    assertThat(Standard.TABLE.all())
        .filteredOn(option -> option.name().endsWith("-file"))
        .isNotEmpty()
        .allSatisfy(option ->
            assertThatThrownBy(() -> read(Map.of(option.variable(), secret)))
                .hasMessageContaining("must be a path")
                .hasMessageNotContaining(secret));
  }

  @Test
  void ordinaryCommandLineIsLoggedWhole() {
    String[] flags = {
      "--name=infra-0",
      "--backend",
      "sqlite",
      "--key-file=" + folder,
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
    try {
      Configuration configuration = read(environment, flags);
      var _ = configuration.resolve();
      for (Choice choice : Choice.values()) {
        var _ = configuration.plugins().choose(choice, configuration.text(choice.option()));
      }
    } catch (ConfigException | PluginException e) {
      String message = String.valueOf(e.getMessage());
      if (message.toLowerCase(Locale.ROOT).contains("quartz")) {
        leaks.add(message);
      }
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
        "--listen-metrics-urls=localhost | http://",
        "grpc-proxy | grpc-proxy"
      })
  void errorKeepsTheWordsThatCairnKnows(String argument, String word) {
    assertThatThrownBy(() -> read(Map.of(), argument).resolve())
        .hasMessageContaining(word)
        .hasMessageNotContaining("***");
  }
}
