// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Options in the style of common installers pass all checks. */
final class InstallerOptionsTest {
  private static final String SECURED =
      """
      --listen-client-urls=https://127.0.0.1:2379,https://10.0.0.1:2379
      --advertise-client-urls=https://10.0.0.1:2379 --listen-peer-urls=https://10.0.0.1:2380
      --initial-advertise-peer-urls=https://10.0.0.1:2380 --initial-cluster=m=https://10.0.0.1:2380
      --name=m --cert-file=a --key-file=b --trusted-ca-file=c --client-cert-auth=true
      --peer-cert-file=a --peer-key-file=b --peer-trusted-ca-file=c --peer-client-cert-auth=true
      """;

  /** Each word of {@code settings} is a flag or a variable. */
  record Style(String installer, String settings) {
    @Override
    public String toString() {
      return installer;
    }
  }

  static final List<Style> STYLES =
      List.of(
          new Style("kubeadm", SECURED + "--listen-metrics-urls=http://127.0.0.1:2381"),
          new Style("Talos", SECURED + "--auto-tls=false --peer-auto-tls=false"),
          new Style(
              "Kubespray",
              SECURED
                  + """
                  ETCD_PROXY=off ETCD_ENABLE_V2=true ETCD_METRICS=basic ETCDCTL_CACERT=c
                  ETCDCTL_CERT=a ETCDCTL_KEY=b ETCD_UNSUPPORTED_ARCH=arm64
                  """),
          new Style(
              "Bitnami",
              """
              ETCD_NAME=m ETCD_CLIENT_CERT_AUTH=false ETCD_TRUSTED_CA_FILE= ETCD_AUTO_TLS=false
              ETCD_PEER_AUTO_TLS=false ETCD_CERT_FILE= ETCD_KEY_FILE= ETCD_ON_K8S=yes
              ETCD_CONF_FILE=/opt/bitnami/etcd/conf/etcd.yaml ETCD_VOLUME_DIR=/bitnami/etcd
              ETCD_NEW_MEMBERS_ENV_FILE=e ETCD_START_FROM_SNAPSHOT=no ETCD_DAEMON_USER=etcd
              ETCD_EXTRA_AUTH_FLAGS= ETCD_CA_FILE=c ETCD_ROOT_PASSWORD=secret
              ETCD_PORT_2379_TCP=tcp://10.0.0.1:2379 ETCD_SERVICE_PORT_PEER=2380
              """),
          new Style(
              "NixOS",
              """
              ETCD_NAME=m ETCD_CERT_FILE=a ETCD_KEY_FILE=b ETCD_CLIENT_CERT_AUTH=
              ETCD_PEER_CERT_FILE=a ETCD_PEER_KEY_FILE=b ETCD_PEER_CLIENT_CERT_AUTH=
              """));

  @ParameterizedTest
  @FieldSource("STYLES")
  void flagsAndVariablesAreAccepted(Style style) {
    List<String> words = List.of(style.settings().strip().split("\\s+"));
    Map<String, String> variables =
        words.stream()
            .filter(word -> !word.startsWith("-"))
            .map(word -> word.split("=", 2))
            .collect(toMap(pair -> pair[0], pair -> pair[1]));

    Configuration values =
        Configuration.read(words.stream().filter(word -> word.startsWith("-")).toList(), variables);

    assertThat(values.resolve().name()).isEqualTo("m");
  }

  @Test
  void sampleFileMayLeaveAllOfItsSecurityKeysEmpty(@TempDir Path directory) throws IOException {
    List<String> lines =
        Stream.of("client", "peer")
            .map(side ->
                side
                    + "-transport-security: {cert-file: , key-file: , client-cert-auth: false,"
                    + " trusted-ca-file: , auto-tls: false, allowed-cn: , allowed-hostname: }")
            .toList();
    Path file = Files.write(directory.resolve("conf.yml"), lines);

    Configuration values = Configuration.read(List.of("--config-file=" + file), Map.of());

    assertThat(values.resolve().values().acceptsTls()).isFalse();
  }
}
