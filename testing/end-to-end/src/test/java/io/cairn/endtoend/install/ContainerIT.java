// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.install;

import static io.cairn.endtoend.ServerProcess.run;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Etcdctl;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.environment.FreePorts;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The image runs read-only, as an unprivileged user, on a base image that has only a few libraries.
 */
@Concurrent
@Tag("soak")
final class ContainerIT {
  private static final int SIGTERM_EXIT = 128 + 15;
  private static final String PASSWORD = "Grüße";

  /** What Java makes of that password in a wrong encoding. */
  private static final String UNDECODED = "Gr\uFFFD\uFFFDe";

  @TempDir Path folder;

  @Test
  void everyBackendServesFromAReadOnlyImage() throws Exception {
    ContainerImage image = image();
    takesThePlaceOfEtcds(image);
    takesThePlaceOfBitnamis(image);
    refusesARestoreWithoutAPlaceForItsReceipt(image);
    passesUsualHealthChecks(image);
    refusesAStoreThatMissesItsVolume(image);
    List<ServerProcess> servers = new ArrayList<>();

    try {
      for (String backend : List.of("rocksdb", "lmdb", "sqlite")) {
        int port = FreePorts.next();
        String url = "http://127.0.0.1:" + port;
        List<String> command =
            image.command(
                image.newVolume(folder.resolve(backend)),
                "--backend=" + backend,
                "--listen-client-urls=" + url,
                "--advertise-client-urls=" + url,
                "--listen-peer-urls=http://127.0.0.1:0");
        ServerProcess server =
            ServerProcess.prepare(command, port, folder.resolve(backend + ".log"));
        servers.add(server);
        server.launch();
      }

      for (ServerProcess server : servers) {
        server.awaitReady();
        try (GrpcClient client = new GrpcClient("127.0.0.1", server.port())) {
          assertThat(client.putZeros("k", 0)).isEqualTo(2);
        }
        assertThat(server.stop()).isEqualTo(SIGTERM_EXIT);
      }
    } finally {
      servers.forEach(ServerProcess::close);
    }
  }

  private void takesThePlaceOfEtcds(ContainerImage image) throws Exception {
    Path volume = image.newVolume(folder.resolve("etcd"));

    var told = run(image.commandOf(volume, List.of("etcd", "--version")));

    assertThat(told.lines()).first().asString().startsWith("etcd Version: 3.");
    assertThat(run(image.command(volume, "/usr/local/bin/etcd", "--version"))).isEqualTo(told);
  }

  private void takesThePlaceOfBitnamis(ContainerImage image) throws Exception {
    Path volume = image.newVolume(folder.resolve("bitnami"));
    int port = FreePorts.next();
    String url = "http://127.0.0.1:" + port;
    List<String> variables =
        new ArrayList<>(
            List.of(
                "ALLOW_NONE_AUTHENTICATION=no",
                "ETCD_LISTEN_CLIENT_URLS=" + url,
                "ETCD_ADVERTISE_CLIENT_URLS=" + url,
                "ETCD_LISTEN_PEER_URLS=http://127.0.0.1:0"));
    assertThat(run(image.service(volume, "/bitnami/etcd", variables)).lines())
        .singleElement()
        .asString()
        .contains("ETCD_ROOT_PASSWORD");
    List<String> withUsers =
        List.of("ALLOW_NONE_AUTHENTICATION=no", "ETCD_INITIAL_USERS_FILE=users.yaml");
    assertThat(
            run(image.service(volume, "/bitnami/etcd", withUsers, "etcd", "--version")).exitCode())
        .isZero();
    assertThat(run(image.service(volume, "/bitnami/etcd", variables.subList(1, 4))).lines())
        .singleElement()
        .asString()
        .contains("ALLOW_NONE_AUTHENTICATION=yes");
    variables.set(0, "ALLOW_NONE_AUTHENTICATION=");
    assertThat(run(image.service(volume, "/bitnami/etcd", variables)).exitCode()).isOne();
    variables.set(0, "ETCD_ROOT_PASSWORD=");
    assertThat(run(image.service(volume, "/bitnami/etcd", variables)).lines())
        .singleElement()
        .asString()
        .contains("is empty");
    variables.set(0, "ETCD_ROOT_PASSWORD=" + UNDECODED);
    assertThat(run(image.service(volume, "/bitnami/etcd", variables)).lines())
        .singleElement()
        .asString()
        .contains("ETCD_ROOT_PASSWORD", "UTF-8");
    variables.set(0, "ETCD_ROOT_PASSWORD=" + PASSWORD);
    variables.add("ETCD_WAL_DIR=/bitnami/etcd/bücher");
    List<String> health =
        image.command(
            volume,
            "etcdctl",
            "--endpoints",
            url,
            "--user=root:" + PASSWORD,
            "endpoint",
            "health",
            "--cluster");

    try (ServerProcess server =
        ServerProcess.prepare(
            image.service(volume, "/bitnami/etcd", variables, "etcd"),
            port,
            folder.resolve("bitnami.log"))) {
      server.launch();
      server.awaitReady();

      assertThat(volume.resolve("data/member/FORMAT")).exists();
      assertThat(volume.resolve("data/member/LISTEN")).exists();
      assertThat(new Etcdctl(url).run("", "get", "a").output()).contains("user name is empty");
      assertThat(volume.resolve("bücher")).isNotEmptyDirectory();
      assertThat(new Etcdctl(url).run("", "--user=root:" + PASSWORD, "get", "a").exitCode())
          .isZero();
      String undecoded = "ETCDCTL_USER=root:" + UNDECODED + " etcdctl endpoint health";
      assertThat(run(image.command(volume, "sh", "-c", undecoded)).lines())
          .anyMatch(line -> line.matches(".*ETCDCTL_USER.*UTF-8.*"));
      assertThat(run(health)).isEqualTo(new ServerProcess.Ended(0, List.of(url + " is healthy")));
      health.add("--write-out=json");
      assertThat(run(health).lines())
          .containsExactly("[{\"endpoint\":\"" + url + "\",\"health\":true}]");
    }
    health.add("--dial-timeout=1s");
    assertThat(run(health).exitCode()).isOne();
  }

  private void refusesAStoreThatMissesItsVolume(ContainerImage image) throws Exception {
    Path volume = image.newVolume(folder.resolve("missed"));
    for (String command :
        List.of(
            "etcd --data-dir=data",
            "etcdutl snapshot restore a.db --data-dir=data",
            "cairnutl snapshot restore a.db --data-dir=/data/a --wal-dir=data")) {
      var ended = run(image.service(volume, "/data", List.of(), command.split(" ", -1)));

      assertThat(ended.exitCode()).isOne();
      assertThat(ended.lines()).anyMatch(line -> line.matches(".*-dir 'data' .*vanish.*"));
    }
  }

  /** The file is not a backup, so an attempt to restore it would fail with another message. */
  private void refusesARestoreWithoutAPlaceForItsReceipt(ContainerImage image) throws Exception {
    var ended =
        run(
            image.command(
                image.newVolume(folder.resolve("restore")),
                "--initial-restore=/opt/cairn/LICENSE",
                "--listen-client-urls=http://127.0.0.1:0",
                "--advertise-client-urls=http://127.0.0.1:0",
                "--listen-peer-urls=http://127.0.0.1:0"));

    assertThat(ended.lines()).anyMatch(line -> line.contains("'/opt/cairn'; mount a writable"));
  }

  private void passesUsualHealthChecks(ContainerImage image) throws Exception {
    Path volume = image.newVolume(folder.resolve("health"));
    int port = FreePorts.next();
    String secure = "127.0.0.1:" + FreePorts.next();
    List<String> serve =
        image.command(
            volume,
            "--auto-tls",
            "--listen-client-urls=http://127.0.0.1:" + port + ",https://" + secure,
            "--advertise-client-urls=https://" + secure,
            "--listen-peer-urls=http://127.0.0.1:0");
    String check = "etcdctl endpoint health --endpoints=";

    try (ServerProcess server = ServerProcess.prepare(serve, port, folder.resolve("health.log"))) {
      server.launch();
      server.awaitReady();

      for (String script :
          List.of(
              "CAIRN_JAVA_OPTIONS='-Xms512m -XX:+UseZGC' " + check + ":" + port,
              check + "https://" + secure + " --insecure-skip-tls-verify",
              "ETCDCTL_INSECURE_SKIP_TLS_VERIFY=true "
                  + check
                  + secure
                  + " --insecure-transport=false",
              "! " + check + "https://" + secure + " --dial-timeout=3s")) {
        var ended = run(image.command(volume, "sh", "-c", script));
        assertThat(ended.exitCode()).as("%s: %s", script, ended).isZero();
      }
    }
  }

  private ContainerImage image() throws Exception {
    Path home = Archive.home();
    return ContainerImage.build(
        home.resolve("share/container/Containerfile"), home, folder.resolve("root"));
  }
}
