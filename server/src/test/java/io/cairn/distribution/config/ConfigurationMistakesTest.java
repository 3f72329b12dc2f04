// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Each configuration error aborts startup with one clear message and the matching exit code. */
final class ConfigurationMistakesTest {
  record Mistake(String arguments, int exitCode, String message) {}

  static final List<Mistake> MISTAKES =
      List.of(
          new Mistake("--no-such", 2, "flag provided but not defined: -no-such"),
          new Mistake(
              "--experimental-one=1 --data-dri x --experimental-two y --max-txn-ops=1h",
              2,
              "flag provided but not defined: -experimental-one; flag provided but not defined:"
                  + " -data-dri (did you mean --data-dir?); flag provided but not defined:"
                  + " -experimental-two; invalid value \"1h\" for flag -max-txn-ops: parse error"),
          new Mistake(
              "--v2-deprecation=not-yet",
              2,
              "invalid value \"not-yet\" for flag -v2-deprecation: must be one of write-only,"
                  + " write-only-skip-check, write-only-drop-data, gone"),
          new Mistake(
              "--name=",
              1,
              "--name must not be empty; other members identify this member by its name"),
          new Mistake(
              "--advertise-client-urls=http://:2379",
              1,
              "--advertise-client-urls \"http://:2379\" must be in the format \"host:port\","
                  + " \"unix:/path/to/socket\" or \"unixs:/path/to/socket\" (unexpected empty host"
                  + " (http://:2379))"),
          new Mistake(
              "--advertise-client-urls=http://::1:2379",
              2,
              "invalid value \"http://::1:2379\" for flag -advertise-client-urls: an IPv6 address"
                  + " must be in brackets, as in http://[::1]:2379: http://::1:2379"),
          new Mistake(
              "--initial-advertise-peer-urls=http://:2380",
              1,
              "--initial-advertise-peer-urls \"http://:2380\" must be \"host:port\" (unexpected"
                  + " empty host (http://:2380))"),
          new Mistake(
              "--listen-peer-urls=127.0.0.1:2380",
              2,
              "invalid value \"127.0.0.1:2380\" for flag -listen-peer-urls: a URL must begin with"
                  + " http://, https://, unix:// or unixs://: \"127.0.0.1:2380\""),
          new Mistake(
              "--auto-compaction-mode=revision --auto-compaction-retention=1k",
              1,
              "invalid --auto-compaction-retention: time: invalid" + " duration \"1k\""),
          new Mistake(
              "--trusted-ca-file=ca --election-timeout=60000 --cert-file=crt"
                  + " --listen-metrics-urls=https://127.0.0.1:1",
              1,
              "--election-timeout[60000ms] must be at most 50000ms;"
                  + " --key-file and --cert-file must be set together"),
          new Mistake("--name", 2, "flag needs an argument: -name"),
          new Mistake(
              "--max-txn-ops=x", 2, "invalid value \"x\" for flag -max-txn-ops: parse error"),
          new Mistake(
              "--max-txn-ops=-1", 2, "invalid value \"-1\" for flag -max-txn-ops: parse error"),
          new Mistake(
              "--grpc-keepalive-timeout=5",
              2,
              "invalid value \"5\" for flag -grpc-keepalive-timeout: parse error"),
          new Mistake(
              "--pre-vote=maybe",
              2,
              "invalid boolean value \"maybe\" for flag -pre-vote: parse error"),
          new Mistake("start", 1, "\"start\" is not a valid flag"),
          new Mistake("--pre-vote false", 1, "\"false\" is not a valid flag"),
          new Mistake(
              "--listen-client-urls=http://127.0.0.1:1",
              1,
              "--advertise-client-urls is required when --listen-client-urls is set explicitly"),
          new Mistake(
              "--listen-client-urls=ftp://x:1 --advertise-client-urls=http://x:1",
              2,
              "invalid value \"ftp://x:1\" for flag -listen-client-urls: URL scheme must be http,"
                  + " https, unix, or unixs: ftp://x:1"),
          new Mistake(
              "--listen-client-urls=http://example.com:1 --advertise-client-urls=http://x:1",
              1,
              "--listen-client-urls: expected IP in URL for binding (http://example.com:1); use"
                  + " 0.0.0.0 for all addresses of the machine"),
          new Mistake(
              "--listen-client-urls=http://127.0.0.1 --advertise-client-urls=http://x:1",
              2,
              "invalid value \"http://127.0.0.1\" for flag -listen-client-urls: URL address does"
                  + " not have the form \"host:port\": http://127.0.0.1"),
          new Mistake("--heartbeat-interval=0", 1, "--heartbeat-interval must be >0 (set to 0ms)"),
          new Mistake(
              "--election-timeout=400",
              1,
              "--election-timeout[400ms] must be at least 5 times"
                  + " --heartbeat-interval[100ms]"),
          new Mistake(
              "--election-timeout=60000", 1, "--election-timeout[60000ms] must be at most 50000ms"),
          new Mistake(
              "--initial-cluster=a",
              1,
              "--initial-cluster must be name=url[,name=url...], not \"a\""),
          new Mistake(
              "--initial-cluster=a=unix://peer",
              1,
              "--initial-cluster=unix://peer must be \"host:port\": other members cannot reach a"
                  + " Unix socket"),
          new Mistake(
              "--initial-cluster-state=old",
              2,
              "invalid value \"old\" for flag -initial-cluster-state: must be \"new\" or"
                  + " \"existing\""),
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
              "--key-file and --cert-file must be set together"),
          new Mistake(
              "--tls-min-version=TLS1.3 --tls-max-version=TLS1.2",
              1,
              "min version (TLS1.3) is greater than max version (TLS1.2)"),
          new Mistake(
              "--peer-cert-allowed-cn=a --peer-cert-allowed-hostname=b --peer-cert-file=c"
                  + " --peer-key-file=k",
              1,
              "allow either common names or host names, not both (cns=[a], hostnames=[b])"),
          new Mistake("--cipher-suites=X", 1, "unexpected TLS cipher suite \"X\""),
          new Mistake(
              "--listen-peer-urls=unix://",
              2,
              "invalid value \"unix://\" for flag -listen-peer-urls: the URL lacks the path of the"
                  + " Unix socket: unix://"),
          new Mistake(
              "--initial-cluster=a=http://a:1 --discovery-srv=x",
              1,
              "multiple discovery or bootstrap flags are set. Choose one of \"initial-cluster\","
                  + " \"discovery-endpoints\" or \"discovery-srv\""),
          new Mistake(
              "--discovery-token=x",
              1,
              "both --discovery-token and --discovery-endpoints must be set"),
          new Mistake(
              "--enable-log-rotation",
              1,
              "log rotation requires exactly one file in --log-outputs"),
          new Mistake(
              "--compact-hash-check-time=0s",
              1,
              "--compact-hash-check-time must be >0 (set to 0s)"),
          new Mistake(
              "--enable-distributed-tracing --distributed-tracing-sampling-rate=1000001",
              1,
              "--distributed-tracing-sampling-rate must be from 0 to 1000000, not 1000001"),
          new Mistake(
              "--listen-peer-urls=http://example.com:1",
              1,
              "--listen-peer-urls: expected IP in URL for binding (http://example.com:1); use"
                  + " 0.0.0.0 for all addresses of the machine"),
          new Mistake("--auto-compaction-mode=never", 1, "unknown auto-compaction-mode \"never\""),
          new Mistake("--feature-gates=NoSuch=true", 1, "unrecognized feature gate: NoSuch"),
          new Mistake(
              "--memory-budget=12",
              1,
              "--memory-budget must be a number followed by M or G, such as 512M, not \"12\""),
          new Mistake(
              "--log-level=loud",
              1,
              "unrecognized level: \"loud\", supported values debug,info,warn,error,panic,fatal"),
          new Mistake(
              "--discovery-endpoints=a:1",
              1,
              "both --discovery-token and --discovery-endpoints must be set"));

  @ParameterizedTest
  @FieldSource("MISTAKES")
  void mistakeIsNamedWithItsExitCode(Mistake mistake) {
    assertThatThrownBy(() -> configure(mistake.arguments()))
        .hasMessage(mistake.message())
        .asInstanceOf(type(ConfigException.class))
        .extracting(ConfigException::exitCode)
        .isEqualTo(mistake.exitCode());
  }

  private static ServerConfig configure(String arguments) {
    return Configuration.read(List.of(arguments.split(" ")), Map.of()).resolve();
  }
}
