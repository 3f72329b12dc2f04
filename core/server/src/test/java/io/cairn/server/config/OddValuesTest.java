// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.config.ConfigException;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.server.option.Setting;
import io.cairn.server.process.LogOptions;
import io.cairn.spi.environment.EventLog.Level;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.tls.PemTlsPlugin;
import io.cairn.tls.TlsOptions.Credentials;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
            "--feature-gates=CompactHashCheck=1, LeaseCheckpoint = F ,NonBlockingDefrag=false,");

    assertThat(config.get(FeatureGates.INITIAL_CORRUPT_CHECK)).isTrue();
    assertThat(config.get(FeatureGates.COMPACT_HASH_CHECK)).isTrue();
    assertThat(config.get(FeatureGates.LEASE_CHECKPOINT)).isFalse();
  }

  @Test
  void numbersAreReadAsGoReadsThem() {
    assertThat(resolve("--quota-backend-bytes=0x2_0000_0000").get(MemberOptions.QUOTA))
        .isEqualTo(8L << 30);
    assertThat(resolve("--quota-backend-bytes=-1_000").get(MemberOptions.QUOTA)).isEqualTo(-1000);
    assertThat(resolve("--max-txn-ops=0b11").get(ClientOptions.MAX_TXN_OPS)).isEqualTo(3);
    assertThat(resolve("--max-txn-ops=010").get(ClientOptions.MAX_TXN_OPS)).isEqualTo(8);
    assertThat(resolve("--max-txn-ops=0").get(ClientOptions.MAX_TXN_OPS)).isZero();
    for (String wrong : List.of("1f", "08", "+5", "0x", "1e3", "")) {
      assertThatThrownBy(() -> resolve("--max-txn-ops=" + wrong))
          .as(wrong)
          .hasMessageContaining("invalid value for");
    }
  }

  @Test
  void levelOfTheLogMayBeInCapitals() {
    assertThat(resolve("--log-level=WARN").get(LogOptions.LOG).level()).isEqualTo(Level.WARN);
    assertThat(resolve("--log-level=").get(LogOptions.LOG).level()).isEqualTo(Level.INFO);
  }

  @Test
  void outputNamedTwiceGetsEachLineOnce() {
    assertThat(resolve("--log-outputs=stderr,a.log,stderr").get(LogOptions.LOG).outputs())
        .containsExactly("stderr", "a.log");
  }

  @Test
  void schemeOfAUrlMayBeInCapitals() {
    ServerConfig config =
        resolve("--listen-client-urls=HTTP://127.0.0.1:1", "--advertise-client-urls=Http://Host:1");

    assertThat(config.get(ClientOptions.ADDRESSES))
        .containsExactly(
            new ListenAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 1),
                ListenAddress.Security.PLAIN));
    assertThat(config.get(ClientOptions.ADVERTISED_URLS)).containsExactly("http://Host:1");
  }

  @Test
  void emptyListOfUrlsMeansTheDefault() {
    ServerConfig config =
        resolve(
            "--listen-client-urls=",
            "--advertise-client-urls=",
            "--listen-peer-urls=",
            "--initial-advertise-peer-urls=");

    for (Setting<?> urls :
        List.<Setting<?>>of(
            ClientOptions.ADDRESSES,
            ClientOptions.ADVERTISED_URLS,
            ClusterOptions.PEER_ADDRESSES,
            ClusterOptions.ORIGIN)) {
      Object actual = config.get(urls);
      assertThat(actual).isEqualTo(resolve().get(urls));
    }
  }

  @Test
  void interfaceOfAnAddressIsEscapedInItsUrl() {
    ServerConfig config = resolve("--listen-peer-urls=http://[fe80::1%251]:1");

    assertThat(config.get(ClusterOptions.PEER_ADDRESSES).getFirst().address().getAddress())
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
                .get(HistoryOptions.COMPARISONS))
        .isEqualTo(new KernelOptions.Comparisons(1_000_000_000, 1_000_000_000));
    assertThat(resolve("--auto-compaction-retention=1ns").get(HistoryOptions.COMPACTION))
        .isEqualTo(new Retention.Period(10_000_000));
    assertThat(resolve("--corrupt-check-time=-1s").get(HistoryOptions.COMPARISONS))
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
