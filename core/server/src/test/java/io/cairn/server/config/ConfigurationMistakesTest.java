// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.cairn.distribution.config.ConfigException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Each configuration error aborts startup with one clear message and the matching exit code. */
final class ConfigurationMistakesTest {
  /** The message must contain all {@code parts}. Only the texts of etcd are given whole. */
  record Mistake(String arguments, int exitCode, List<String> parts) {
    Mistake(String arguments, int exitCode, String... parts) {
      this(arguments, exitCode, List.of(parts));
    }
  }

  static final List<Mistake> MISTAKES =
      List.of(
          new Mistake("--no-such", 2, "flag provided but not defined: -no-such"),
          new Mistake(
              "--experimental-one=1 --data-dri x --experimental-two y --max-txn-ops=1h",
              2,
              "-experimental-one",
              "-data-dri",
              "--data-dir",
              "-experimental-two",
              "-max-txn-ops"),
          new Mistake("--v2-deprecation=never", 2, "-v2-deprecation", "write-only"),
          new Mistake("--name=", 1, "--name", "empty"),
          new Mistake(
              "--advertise-client-urls=http://:2379", 1, "--advertise-client-urls", "empty host"),
          new Mistake(
              "--advertise-client-urls=http://::1:2379",
              2,
              "-advertise-client-urls",
              "http://[::1]:2379"),
          new Mistake(
              "--initial-advertise-peer-urls=http://:2380",
              1,
              "--initial-advertise-peer-urls",
              "empty host"),
          new Mistake("--listen-peer-urls=127.0.0.1:2380", 2, "-listen-peer-urls", "http://"),
          new Mistake(
              "--auto-compaction-mode=revision --auto-compaction-retention=1k",
              1,
              "--auto-compaction-retention",
              "unit"),
          new Mistake(
              "--trusted-ca-file=ca --election-timeout=60000 --cert-file=crt"
                  + " --listen-metrics-urls=https://127.0.0.1:1",
              1,
              "--election-timeout",
              "--key-file",
              "--cert-file"),
          new Mistake("--name", 2, "flag needs an argument: -name"),
          new Mistake("--max-txn-ops=x", 2, "invalid value for flag -max-txn-ops: it must be"),
          new Mistake("--max-txn-ops=-1", 2, "invalid value for flag -max-txn-ops: it must be"),
          new Mistake(
              "--grpc-keepalive-timeout=5",
              2,
              "invalid value for flag -grpc-keepalive-timeout: it must be"),
          new Mistake("--pre-vote=maybe", 2, "invalid value for flag -pre-vote: it must be"),
          new Mistake("start", 1, "argument 1 is not a valid flag"),
          new Mistake("--pre-vote false", 1, "\"false\" is not a valid flag"),
          new Mistake(
              "--listen-client-urls=http://127.0.0.1:1",
              1,
              "--advertise-client-urls is required when --listen-client-urls is set explicitly"),
          new Mistake(
              "--listen-client-urls=ftp://x:1 --advertise-client-urls=http://x:1",
              2,
              "invalid value for flag -listen-client-urls: URL scheme must be http,"
                  + " https, unix, or unixs"),
          new Mistake(
              "--listen-client-urls=http://example.com:1 --advertise-client-urls=http://x:1",
              1,
              "--listen-client-urls",
              "expected IP",
              "0.0.0.0"),
          new Mistake(
              "--listen-client-urls=http://127.0.0.1 --advertise-client-urls=http://x:1",
              2,
              "invalid value for flag -listen-client-urls: URL address does"
                  + " not have the form \"host:port\""),
          new Mistake("--heartbeat-interval=0", 1, "--heartbeat-interval must be >0 (set to 0ms)"),
          new Mistake(
              "--election-timeout=400", 1, "--election-timeout", "5 times", "--heartbeat-interval"),
          new Mistake("--election-timeout=60000", 1, "--election-timeout", "50000ms"),
          new Mistake("--initial-cluster=a", 1, "--initial-cluster", "name=url"),
          new Mistake("--initial-cluster=a=unix://peer", 1, "--initial-cluster", "Unix socket"),
          new Mistake("--initial-cluster-state=old", 2, "-initial-cluster-state", "existing"),
          new Mistake(
              "--listen-peer-urls=https://127.0.0.1:2380",
              1,
              "TLS key/cert (--peer-cert-file, --peer-key-file) must be provided for peer url"
                  + " https://127.0.0.1:2380 with HTTPS scheme"),
          new Mistake(
              "--listen-client-urls=https://127.0.0.1:1 --advertise-client-urls=https://x:1",
              1,
              "TLS key/cert (--cert-file, --key-file) must be provided for client url"
                  + " https://127.0.0.1:1 with HTTPS scheme"),
          new Mistake(
              "--cert-file=a.crt --listen-metrics-urls=https://127.0.0.1:1",
              1,
              "--key-file",
              "--cert-file",
              "together"),
          new Mistake(
              "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2",
              1,
              "min version (TLS1.3) is greater than max version (TLS1.2)"),
          new Mistake(
              "--peer-cert-allowed-cn=a --peer-cert-allowed-hostname=b --peer-cert-file=c"
                  + " --peer-key-file=k",
              1,
              "cns=[a]",
              "hostnames=[b]"),
          new Mistake("--cipher-suites=X", 1, "unexpected TLS cipher suite"),
          new Mistake("--listen-peer-urls=unix://", 2, "-listen-peer-urls", "path"),
          new Mistake(
              "--initial-cluster=a=http://a:1 --discovery-srv=x",
              1,
              "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
                  + " \"discovery-endpoints\" or \"discovery-srv\""),
          new Mistake(
              "--discovery-token=x",
              1,
              "both --discovery-token and --discovery-endpoints must be set"),
          new Mistake("--enable-log-rotation", 1, "rotation", "--log-outputs"),
          new Mistake(
              "--compact-hash-check-time=0s",
              1,
              "--compact-hash-check-time must be >0 (set to 0s)"),
          new Mistake(
              "--enable-distributed-tracing --distributed-tracing-sampling-rate=1000001",
              1,
              "--distributed-tracing-sampling-rate",
              "1000000"),
          new Mistake(
              "--listen-peer-urls=http://example.com:1",
              1,
              "--listen-peer-urls",
              "expected IP",
              "0.0.0.0"),
          new Mistake("--auto-compaction-mode=never", 1, "--auto-compaction-mode", "periodic"),
          new Mistake("--feature-gates=NoSuch=true", 1, "unrecognized feature gate: NoSuch"),
          new Mistake("--memory-budget=12", 1, "--memory-budget", "M or G"),
          new Mistake("--log-level=loud", 1, "--log-level", "debug"),
          new Mistake(
              "--discovery-endpoints=a:1",
              1,
              "both --discovery-token and --discovery-endpoints must be set"));

  @ParameterizedTest
  @FieldSource("MISTAKES")
  void mistakeIsNamedWithItsExitCode(Mistake mistake) {
    assertThatThrownBy(() -> configure(mistake.arguments()))
        .hasMessageContainingAll(mistake.parts().toArray(String[]::new))
        .asInstanceOf(type(ConfigException.class))
        .extracting(ConfigException::exitCode)
        .isEqualTo(mistake.exitCode());
  }

  private static ServerConfig configure(String arguments) {
    return Configuration.read(List.of(arguments.split(" ")), Map.of()).resolve();
  }
}
