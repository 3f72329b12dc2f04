// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.plugin.Option;
import io.cairn.tls.PemTlsPlugin;
import io.cairn.tls.TlsOptions.Credentials;
import java.net.Inet6Address;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests unusual value formats that etcd accepts, and out-of-range values. */
@Tag("slow")
final class OddValuesTest {
  private static ServerConfig resolve(String... arguments) {
    return Configuration.read(List.of(arguments), Map.of()).resolve();
  }

  /** Any other exception would terminate the server with a stack trace. */
  @Test
  void everyValueIsTakenOrRefusedInWords() {
    for (Option option : Standard.TABLE.all()) {
      for (String value : List.of("", "0", "-1", ",", "=", "x", "9223372036854775807", "\u0000")) {
        String flag = "--" + option.name() + "=" + value;
        try {
          assertThat(resolve(flag)).as(flag).isNotNull();
        } catch (ConfigException refusal) {
          assertThat(refusal).as(flag).hasMessageMatching("(?s).{10,}");
        }
      }
    }
  }

  @Test
  void featureGatesOfSeveralFlagsAddUp() {
    ServerConfig config =
        resolve(
            "--feature-gates=InitialCorruptCheck=true,LeaseCheckpoint=true",
            "--feature-gates=CompactHashCheck=1, LeaseCheckpoint = F ,");

    assertThat(config.cluster().comparesAtStart()).isTrue();
    assertThat(config.cluster().corruptionAlarms()).isTrue();
    assertThat(config.cluster().leaseCheckpoints()).isFalse();
  }

  @Test
  void numbersAreReadAsGoReadsThem() {
    assertThat(resolve("--quota-backend-bytes=0x2_0000_0000").limits().quotaBytes())
        .isEqualTo(8L << 30);
    assertThat(resolve("--quota-backend-bytes=-1_000").limits().quotaBytes()).isEqualTo(-1000);
    assertThat(resolve("--max-txn-ops=0b11").limits().txnOperationsMax()).isEqualTo(3);
    assertThat(resolve("--max-txn-ops=010").limits().txnOperationsMax()).isEqualTo(8);
    assertThat(resolve("--max-txn-ops=0").limits().txnOperationsMax()).isZero();
    for (String wrong : List.of("1f", "08", "+5", "0x", "1e3", "")) {
      assertThatThrownBy(() -> resolve("--max-txn-ops=" + wrong))
          .as(wrong)
          .hasMessageContaining("invalid value \"" + wrong + "\"");
    }
  }

  @Test
  void levelOfTheLogMayBeInCapitals() {
    assertThat(resolve("--log-level=WARN").log().level()).isEqualTo(Level.WARN);
    assertThat(resolve("--log-level=").log().level()).isEqualTo(Level.INFO);
  }

  @Test
  void outputNamedTwiceGetsEachLineOnce() {
    assertThat(resolve("--log-outputs=stderr,a.log,stderr").log().outputs())
        .containsExactly("stderr", "a.log");
  }

  @Test
  void schemeOfAUrlMayBeInCapitals() {
    ServerConfig config =
        resolve("--listen-client-urls=HTTP://127.0.0.1:1", "--advertise-client-urls=Http://Host:1");

    assertThat(config.listen().clientUrls()).containsExactly("http://127.0.0.1:1");
    assertThat(config.listen().advertisedClientUrls()).containsExactly("http://Host:1");
  }

  @Test
  void emptyListOfUrlsMeansTheDefault() {
    ServerConfig config =
        resolve(
            "--listen-client-urls=",
            "--advertise-client-urls=",
            "--listen-peer-urls=",
            "--initial-advertise-peer-urls=");

    assertThat(config.listen()).isEqualTo(resolve().listen());
    assertThat(config.cluster()).isEqualTo(resolve().cluster());
  }

  @Test
  void interfaceOfAnAddressIsEscapedInItsUrl() {
    ServerConfig config = resolve("--listen-peer-urls=http://[fe80::1%251]:1");

    assertThat(config.listen().peerAddresses().getFirst().address().getAddress())
        .isInstanceOfSatisfying(
            Inet6Address.class, address -> assertThat(address.getScopeId()).isEqualTo(1));
  }

  @Test
  void madeCertificatesEndBeforeTheYear9999() {
    assertThat(
            PemTlsPlugin.resolve(
                    resolve("--auto-tls", "--self-signed-cert-validity=9999999999").values())
                .clients()
                .listener())
        .hasValueSatisfying(
            made -> assertThat(((Credentials.Generated) made).days()).isEqualTo(365_000));
  }

  @Test
  void periodicWorkHasPauses() {
    assertThat(
            resolve("--compact-hash-check-time=60ns", "--corrupt-check-time=1us")
                .cluster()
                .comparisons())
        .isEqualTo(new KernelOptions.Comparisons(1_000_000_000, 1_000_000_000));
    assertThat(resolve("--auto-compaction-retention=1ns").limits().compaction())
        .isEqualTo(new Retention.Period(10_000_000));
    assertThat(resolve("--corrupt-check-time=-1s").cluster().comparisons())
        .isEqualTo(KernelOptions.Comparisons.DEFAULT);
  }

  @Test
  void tooSmallBudgetIsRaisedWithAWarning() {
    Configuration configuration = Configuration.read(List.of("--memory-budget=100M"), Map.of());

    assertThat(configuration.resolve().memoryBytes()).isEqualTo(256L << 20);
    assertThat(configuration.notices())
        .containsExactly(
            new Configuration.Notice(
                true,
                "--memory-budget is below the minimum, so the member uses 256M",
                "memory-budget",
                "100M"));
    assertThatThrownBy(() -> resolve("--memory-budget=-1G")).hasMessageContaining("M or G");
  }
}
