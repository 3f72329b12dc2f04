// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import io.cairn.environment.RotatingFile;
import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.member.InitialCluster;
import io.cairn.server.audit.AuditOptions;
import io.cairn.server.discovery.Discovery;
import io.cairn.server.process.LogOptions;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tls.ListenAddress;
import io.cairn.spi.tls.ListenAddress.Security;
import io.cairn.spi.transport.TransportOptions;
import io.cairn.tls.PemTlsPlugin;
import io.cairn.tls.TlsOptions.Credentials;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ConfigurationTest {
  @TempDir Path folder;

  @Test
  void nothingGivenMeansEtcdsDefaults() {
    ServerConfig config = resolve();

    assertThat(config.name()).isEqualTo("default");
    assertThat(config.dataDir()).isEqualTo(Path.of("default.etcd"));
    assertThat(config.values().text("backend")).isEqualTo("rocksdb");
    assertThat(config.get(ClientOptions.ADDRESSES))
        .containsExactly(
            new ListenAddress(
                new InetSocketAddress("localhost", 2379), ListenAddress.Security.PLAIN));
    assertThat(config.get(ClientOptions.TRANSPORT)).isEqualTo(TransportOptions.DEFAULT);
    assertThat(config.get(ClusterOptions.ORIGIN))
        .isEqualTo(
            new InitialCluster(
                config.name(),
                Map.of("default", List.of("http://localhost:2380")),
                false,
                "etcd-cluster",
                List.of("http://localhost:2380")));
    assertThat(config.get(ClusterOptions.PEER_ADDRESSES))
        .containsExactly(
            new ListenAddress(new InetSocketAddress("localhost", 2380), Security.PLAIN));
    assertThat(config.get(ClusterOptions.MAX_LEARNERS)).isEqualTo(1);
    assertThat(config.get(HistoryOptions.COMPACTION)).isEqualTo(new Retention.Everything());
    assertThat(config.syncs()).isTrue();
  }

  @Test
  void flagsAreReadAsGoReadsThem() {
    ServerConfig config =
        resolve("-name", "one", "--name=m1", "--pre-vote=F", "--unsafe-no-fsync", "--force");

    assertThat(config.name()).isEqualTo("m1");
    assertThat(config.get(ClusterOptions.PRE_VOTE)).isFalse();
    assertThat(config.syncs()).isFalse();
  }

  @Test
  void nameAloneRenamesTheInitialCluster() {
    assertThat(resolve("--name", "m1").get(ClusterOptions.ORIGIN).initial())
        .isEqualTo(Map.of("m1", List.of("http://localhost:2380")));
  }

  @Test
  void initialClusterNamesEveryMemberWithAllItsUrls() {
    ServerConfig config =
        resolve(
            "--name=b",
            "--initial-cluster=b=http://127.0.0.2:1,a=http://127.0.0.1:1,b=http://127.0.0.2:0",
            "--initial-cluster-state=existing",
            "--initial-cluster-token=t",
            "--initial-advertise-peer-urls=http://127.0.0.2:1,http://127.0.0.2:0",
            "--max-learners=3",
            "--force-new-cluster",
            "--feature-gates=LeaseCheckpoint=true,SetMemberLocalAddr=false");

    assertThat(config.get(ClusterOptions.ORIGIN))
        .isEqualTo(
            new InitialCluster(
                config.name(),
                Map.of(
                    "a", List.of("http://127.0.0.1:1"),
                    "b", List.of("http://127.0.0.2:0", "http://127.0.0.2:1")),
                true,
                "t",
                List.of("http://127.0.0.2:0", "http://127.0.0.2:1")));
    assertThat(config.get(ClusterOptions.MAX_LEARNERS)).isEqualTo(3);
    assertThat(config.get(RepairOptions.FORCE_NEW_CLUSTER)).isTrue();
    assertThat(config.get(FeatureGates.LEASE_CHECKPOINT)).isTrue();
    assertThat(config.get(FeatureGates.SET_MEMBER_LOCAL_ADDR)).isFalse();
  }

  @Test
  void environmentFillsWhatFlagsLeaveOpen() {
    Configuration configuration =
        Configuration.read(
            List.of("--name", "m1"),
            Map.of("ETCD_MAX_TXN_OPS", "256", "ETCD_QUOTA_BACKEND_BYTES", ""));

    assertThat(configuration.resolve().get(ClientOptions.MAX_TXN_OPS)).isEqualTo(256);
    assertThat(configuration.notices())
        .extracting(Configuration.Notice::field)
        .containsExactly("ETCD_MAX_TXN_OPS");
  }

  @Test
  void flagAndVariableExcludeEachOther() {
    assertThatThrownBy(() -> Configuration.read(List.of("--name", "m1"), Map.of("ETCD_NAME", "m1")))
        .hasMessageContaining("ETCD_NAME and --name are both set");
  }

  @Test
  void unknownVariableIsOnlyNoticed() {
    Configuration configuration =
        Configuration.read(List.of(), Map.of("ETCD_UNSUPPORTED_ARCH", "amd64"));

    assertThat(configuration.notices())
        .containsExactly(
            new Configuration.Notice(
                true,
                "unrecognized environment variable",
                "environment-variable",
                "ETCD_UNSUPPORTED_ARCH"));
  }

  @Test
  void passwordsInTheEnvironmentAreNotLogged() {
    Configuration configuration =
        Configuration.read(
            List.of(),
            Map.of(
                "ETCD_DISCOVERY_PASSWORD",
                "geheim",
                "ETCD_DISCOVERY_USER",
                "ann:geheim",
                "ETCD_KEY_PASSWORD_FILE",
                "/etc/cairn/password",
                "ETCD_ROOT_PASSWORD",
                "geheim",
                "ETCD_ADMIN_PASSWORD",
                "geheim"));

    assertThat(configuration.notices())
        .extracting(Configuration.Notice::value)
        .containsExactlyInAnyOrder("***", "***", "***", "***", "ETCD_ADMIN_PASSWORD");
  }

  @Test
  void passwordsOnTheCommandLineAreNotLogged() {
    assertThat(
            Secrets.shown(
                List.of(
                    "--discovery-password=geheim",
                    "-discovery-password",
                    "geheim",
                    "--discovery-user",
                    "ann:geheim",
                    "--pre-vote",
                    "--name=m1"),
                Standard.TABLE))
        .containsExactly(
            "--discovery-password=***",
            "-discovery-password",
            "***",
            "--discovery-user",
            "***",
            "--pre-vote",
            "--name=m1");
  }

  @Test
  void fileExcludesFlagsAndEnvironment() throws Exception {
    Path file = folder.resolve("conf.yaml");
    Files.writeString(
        file,
        """
        name: 'from-file'
        data-dir: null
        grpc-keepalive-min-time: 1000000000
        auto-compaction-mode: revision
        auto-compaction-retention: "1000"
        listen-client-urls: http://127.0.0.1:12379
        client-transport-security:
          cert-file:
          client-cert-auth: false
        no-such-key: ignored
        """);

    ServerConfig config =
        Configuration.read(
                List.of("--config-file", file.toString(), "--name", "from-flag"),
                Map.of("ETCD_NAME", "from-environment"))
            .resolve();

    assertThat(config.name()).isEqualTo("from-file");
    assertThat(config.dataDir()).isEqualTo(Path.of("from-file.etcd"));
    assertThat(config.get(ClientOptions.TRANSPORT).keepAliveMinMillis()).isEqualTo(1000);
    assertThat(config.get(HistoryOptions.COMPACTION)).isEqualTo(new Retention.Revisions(1000));
    assertThat(config.get(ClientOptions.ADDRESSES))
        .containsExactly(
            new ListenAddress(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 12379),
                ListenAddress.Security.PLAIN));
  }

  @Test
  void unreadableFileIsNamed() {
    assertThatThrownBy(() -> Configuration.read(List.of("--config-file=/no/such"), Map.of()))
        .hasMessageContaining("'/no/such'");
  }

  @Test
  void discoveryTakesThePlaceOfTheInitialCluster() {
    ServerConfig byDns = resolve("--discovery-srv=example.com", "--discovery-srv-name=a");
    assertThat(byDns.get(ClusterOptions.ORIGIN).initial()).isEmpty();
    assertThat(byDns.get(ClusterOptions.DISCOVERY))
        .isEqualTo(new Discovery.Dns("example.com", "-a"));

    ServerConfig byToken = resolve("--discovery-token=t", "--discovery-endpoints=http://a:1,b:2");
    assertThat(byToken.get(ClusterOptions.DISCOVERY))
        .asInstanceOf(type(Discovery.Registry.class))
        .returns(List.of("http://a:1", "b:2"), Discovery.Registry::endpoints);
  }

  @Test
  void unixSocketsAreFilesNamedByTheWholeUrl() {
    ServerConfig config =
        resolve(
            "--listen-client-urls=unix://localhost:m1,unixs:///run/m1.sock",
            "--advertise-client-urls=unix://localhost:m1",
            "--listen-peer-urls=unix:/run/peer.sock",
            "--cert-file=a.crt",
            "--key-file=a.key");

    assertThat(config.get(ClientOptions.ADDRESSES))
        .containsExactly(
            ListenAddress.ofSocket(Path.of("localhost:m1"), Security.PLAIN),
            ListenAddress.ofSocket(Path.of("/run/m1.sock"), Security.TLS));
    assertThat(config.get(ClusterOptions.PEER_ADDRESSES))
        .containsExactly(ListenAddress.ofSocket(Path.of("/run/peer.sock"), Security.PLAIN));
  }

  @Test
  void rotationIsReadFromItsJson() {
    LogOptions log =
        resolve(
                "--enable-log-rotation",
                "--log-outputs=a.log,stderr",
                "--log-rotation-config-json={\"maxsize\": 2, \"maxAge\": 7, \"compress\": true}")
            .get(LogOptions.LOG);

    assertThat(log.rotation()).contains(new RotatingFile.Policy(2 << 20, 7, 0, false, true));
    assertThat(resolve("--log-outputs=a.log").get(LogOptions.LOG).rotation()).isEmpty();
  }

  @Test
  void stageOpensTheGatesThatAreNotSetThemselves() {
    ServerConfig config = resolve("--feature-gates=AllAlpha=true,LeaseCheckpoint=false");

    assertThat(config.get(FeatureGates.COMPACT_HASH_CHECK)).isTrue();
    assertThat(config.get(FeatureGates.INITIAL_CORRUPT_CHECK)).isTrue();
    assertThat(config.get(FeatureGates.LEASE_CHECKPOINT)).isFalse();
  }

  @Test
  void plainAndSecuredUrlsOfOnePortAreOneAddress() {
    ServerConfig config =
        resolve(
            "--listen-client-urls=http://127.0.0.1:1,https://127.0.0.1:1,https://127.0.0.1:2",
            "--advertise-client-urls=https://127.0.0.1:1",
            "--cert-file=a.crt",
            "--key-file=a.key");

    assertThat(config.get(ClientOptions.ADDRESSES))
        .containsExactly(
            new ListenAddress(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 1), Security.BOTH),
            new ListenAddress(
                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 2), Security.TLS));
  }

  @Test
  void autoTlsMakesCertificatesForTheHostsOfItsUrls() {
    ServerConfig config = resolve("--data-dir=d", "--auto-tls", "--peer-auto-tls");

    assertThat(PemTlsPlugin.resolve(config.values()).clients().listener())
        .contains(
            new Credentials.Generated(Path.of("d/fixtures/client"), List.of("localhost"), 365));
    assertThat(PemTlsPlugin.resolve(config.values()).peers().checks().trustsListeners()).isTrue();
  }

  @Test
  void callsAreTimedOnlyForExtensiveMetrics() {
    assertThat(resolve().get(ClientOptions.TRANSPORT).measuresDurations()).isFalse();
    assertThat(resolve("--metrics=extensive").get(ClientOptions.TRANSPORT).measuresDurations())
        .isTrue();
    assertThat(resolve("--metrics=all").get(ClientOptions.TRANSPORT).measuresDurations()).isFalse();
  }

  @Test
  void commaBehindTheInitialClusterAddsNothing() {
    ServerConfig config =
        resolve("--name=a", "--initial-cluster=a=http://127.0.0.1:2380,,b=http://127.0.0.2:2380,");

    assertThat(config.get(ClusterOptions.ORIGIN).initial()).containsOnlyKeys("a", "b");
  }

  @Test
  void optionsWithoutEffectAreWarnedAboutByReason() {
    Configuration configuration =
        Configuration.read(
            List.of("--max-wals=5", "--max-snapshots=2", "--enable-pprof"), Map.of());

    assertThat(configuration.resolve().name()).isEqualTo("default");
    assertThat(configuration.notices())
        .containsExactly(
            new Configuration.Notice(
                true,
                "options without effect: the log is truncated by size, and old segments are removed"
                    + " at once",
                "options",
                "--max-snapshots=2"),
            new Configuration.Notice(
                true,
                "options without effect: pprof is specific to Go; use jcmd with the process ID",
                "options",
                "--enable-pprof=true"));
  }

  @Test
  void limitsBeyondTheRangeOfIntMeanTheLargest() {
    ServerConfig config = resolve("--max-txn-ops=5000000000", "--max-request-bytes=5000000000");

    assertThat(config.get(ClientOptions.MAX_TXN_OPS)).isEqualTo(Integer.MAX_VALUE);
    assertThat(config.get(ClientOptions.TRANSPORT).requestBytesMax()).isEqualTo(1 << 30);
  }

  @Test
  void intervalsThatWouldLetTheServerSpinAreBounded() {
    assertThat(resolve("--watch-progress-notify-interval=8760h").get(ClientOptions.PROGRESS_MILLIS))
        .isEqualTo(Integer.MAX_VALUE);
    assertThat(resolve("--watch-progress-notify-interval=1us").get(ClientOptions.PROGRESS_MILLIS))
        .isEqualTo(1);
    assertThat(resolve("--watch-progress-notify-interval=-1s").get(ClientOptions.PROGRESS_MILLIS))
        .isEqualTo(600_000);
  }

  @Test
  void commaAtTheEndDoesNotRecordEveryKey() {
    ServerConfig config = resolve("--audit-log=audit.log", "--audit-log-writes=/shop/,");

    assertThat(config.get(AuditOptions.AUDIT).orElseThrow().writes())
        .containsExactly(Bytes.utf8("/shop/"));
  }

  @Test
  void pingsAreOffWithoutATimeToAnswerThem() {
    TransportOptions options = resolve("--grpc-keepalive-timeout=0").get(ClientOptions.TRANSPORT);

    assertThat(options.keepAliveIntervalMillis()).isZero();
  }

  @Test
  void historyOfNegativeLengthIsRefused() {
    assertThatThrownBy(() -> resolve("--auto-compaction-retention=-1h"))
        .hasMessageContaining("must not be negative: -1h");
    assertThatThrownBy(
            () -> resolve("--auto-compaction-mode=revision", "--auto-compaction-retention=-5"))
        .hasMessageContaining("must not be negative: -5");
  }

  @Test
  void helpNamesEveryOptionWithItsDefault() {
    String help = Help.complete(Standard.TABLE);

    for (Option option : Standard.TABLE.all()) {
      if (option.ignoredBecause().isEmpty()) {
        assertThat(help).contains("  --" + option.name() + " '" + option.defaultValue() + "'\n");
      } else {
        assertThat(help.substring(help.indexOf("accepted and have no effect")))
            .contains(" --" + option.name());
      }
    }
  }

  @Test
  void everyDefaultIsALegalValueOfItsOption() {
    for (Option option : Standard.TABLE.all()) {
      assertThat(FlagParser.check(option, option.defaultValue(), option.name()))
          .isEqualTo(option.defaultValue());
    }
  }

  private static ServerConfig resolve(String... arguments) {
    return Configuration.read(List.of(arguments), Map.of()).resolve();
  }
}
