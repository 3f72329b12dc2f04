// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.server.config.Configuration.Notice;
import io.cairn.server.discovery.Discovery;
import io.cairn.server.process.LogOptions;
import io.cairn.server.tracing.TracingOptions;
import io.cairn.spi.environment.EventLog;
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

/** Tests option combinations that look wrong but that etcd 3.7.1 accepts. */
final class ToleratedOptionsTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "--cert-file=x, --listen-metrics-urls=https://127.0.0.1:1",
    "--auto-tls --key-file=x, --listen-client-http-urls=HTTPS://127.0.0.1:1",
    "--peer-client-cert-file=x, --initial-cluster=m=https://a:1"
  })
  void invalidTlsOptionsAreRefusedOnlyWhereTlsIsUsed(String invalid, String use) {
    assertThat(warnings(invalid)).anyMatch(warning -> warning.endsWith("URL uses TLS"));
    assertThatThrownBy(() -> read(invalid + " " + use).resolve())
        .hasMessageFindingMatch("must be set together");
  }

  @ParameterizedTest
  @ValueSource(strings = {"garbage", "m=10.0.0.1:2380", "m=http://host"})
  void invalidInitialClusterIsRefusedOnlyAtTheFirstStart(String members) throws IOException {
    String line = "--data-dir=" + directory + " --initial-cluster=" + members;
    assertThatThrownBy(() -> read(line).resolve()).hasMessageContaining("initial-cluster");

    Files.createDirectory(directory.resolve("member"));

    assertThat(warnings(line))
        .containsExactly("ignoring invalid options because the member has a data directory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"--auto-rejoin", "--initial-cluster-state=existing"})
  void deletedPasswordsDoNotStopAMemberThatHasLostItsDisk(String joins) throws IOException {
    Path users =
        Files.writeString(directory.resolve("users.yaml"), "users: {root: {password-file: gone}}");
    String line = "--data-dir=" + directory + " --initial-users-file=" + users;
    assertThatThrownBy(() -> read(line).resolve()).hasMessageContaining("password file");

    var requests = read(line + " " + joins).resolve().get(InitialUsers.REQUESTS).orElseThrow();

    assertThatThrownBy(requests::get).as("a new cluster").hasMessageContaining("password file");
  }

  @ParameterizedTest
  @ValueSource(strings = {"''", "default=http://localhost:2380"})
  void unsetInitialClusterDoesNotConflictWithDiscovery(String members) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("conf.yml"), "discovery-srv: a.test\ninitial-cluster: " + members);

    assertThat(read("--config-file=" + file).resolve().get(ClusterOptions.DISCOVERY))
        .isEqualTo(new Discovery.Dns("a.test", ""));
  }

  @Test
  void retentionMayBeEmptyOrADurationInEitherMode() {
    String revisions = "--auto-compaction-mode=revision --auto-compaction-retention=";

    assertThat(compaction("--auto-compaction-retention=")).isEqualTo(new Retention.Everything());
    assertThat(compaction(revisions + "0s")).isEqualTo(new Retention.Everything());
    assertThat(compaction(revisions + "+5")).isEqualTo(new Retention.Revisions(5));
    assertThat(compaction(revisions + "1s")).isEqualTo(new Retention.Revisions(1_000_000_000));
    assertThat(warnings(revisions + "1s"))
        .singleElement()
        .asString()
        .contains("1000000000 revisions");
  }

  @Test
  void samplingRateIsCheckedOnlyWithTracing() {
    String rate = "--distributed-tracing-sampling-rate=-1";

    assertThat(read(rate).resolve().get(TracingOptions.TRACING)).isEmpty();
    assertThatThrownBy(() -> read(rate + " --enable-distributed-tracing").resolve())
        .hasMessageContainingAll("1000000", "-1");
  }

  @Test
  void levelMayBeCalledWarning() {
    assertThat(read("--log-level=warning").resolve().get(LogOptions.LOG).level())
        .isEqualTo(EventLog.Level.WARN);
  }

  private static Retention compaction(String line) {
    return read(line).resolve().get(HistoryOptions.COMPACTION);
  }

  private static List<String> warnings(String line) {
    Configuration configuration = read(line);
    var _ = configuration.resolve();
    return configuration.notices().stream().filter(Notice::warning).map(Notice::message).toList();
  }

  private static Configuration read(String line) {
    return Configuration.read(List.of(line.split(" ", -1)), Map.of());
  }
}
