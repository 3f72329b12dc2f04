// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.distribution.EmbeddedServer;
import io.cairn.member.StartRefusal;
import io.cairn.server.config.Configuration;
import io.cairn.spi.environment.EventLog;
import io.cairn.virtualtime.VirtualLog;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A directory plays the container's root. A command consists of variables, and then flags. */
final class ContainerTest {
  @TempDir Path root;

  private final List<String> warnings = new ArrayList<>();
  private final EventLog log = new VirtualLog(event -> warnings.add(inside(event.message())));
  private final Map<String, String> environment = new HashMap<>();
  private String workingVolume = "0f".repeat(32);
  private String volumeFlags = "rw";

  @BeforeEach
  void createImage() throws IOException {
    root = root.toRealPath();
    for (String directory : List.of("proc/self", "var/lib/cairn", "run", "srv")) {
      Files.createDirectories(root.resolve(directory));
    }
    Files.createSymbolicLink(root.resolve("var/run"), root.resolve("run"));
    Files.createSymbolicLink(root.resolve("srv/out"), root.resolve("run"));
    Files.writeString(root.resolve("a.yaml"), "data-dir: data/yaml # a comment\nwal-dir:\n");
    Files.writeString(root.resolve("a.json"), "{\"name\": \"json\", \"data-dir\": \"\"}");
  }

  @ParameterizedTest
  @CsvSource({
    "/data.etcd, --data-dir=data.etcd, --data-dir=/data.etcd",
    "/data, -data-dir ./data/one, --data-dir=/data/one",
    "/var/lib/etcd, ETCD_DATA_DIR=one, ETCD_DATA_DIR=/var/lib/etcd/one",
    "/one.etcd, --name one, ETCD_DATA_DIR=/one.etcd",
    "/one.etcd/member, --name one, ETCD_DATA_DIR=/one.etcd",
    "/wal, --wal-dir=wal, --wal-dir=/wal",
    "/data, --config-file=/a.yaml, file to /data/yaml",
    "/json.etcd, ETCD_CONFIG_FILE=/a.json, file to /json.etcd",
    "/bitnami/etcd, ETCD_CONFIG_FILE=/a.json, to /bitnami/etcd/data",
    "/etcd_data, '', ETCD_DATA_DIR=/etcd_data",
    "/etcd\\040data, '', ETCD_DATA_DIR=/etcd data",
    "/etcd, --advertise-client-urls=http://etcd:2379, ETCD_DATA_DIR=/etcd",
    "/etcd-data, ETCD_INITIAL_RESTORE=/etcd-data/a.db, ETCD_DATA_DIR=/etcd-data",
    "/srv, --data-dir=/srv/one --wal-dir=log, --wal-dir=/srv/wal",
    "/etcd, --data-dir=/etcd-data, --data-dir=/etcd",
    "/etcd, --data-dir=/etcd/../other, --data-dir=/etcd",
    "/opt/bitnami/etcd/conf/etcd.yaml, '', ETCD_CONFIG_FILE to the configuration file"
  })
  void newStoreThatWouldMissItsVolumeIsRefused(String volume, String command, String advice) {
    assertThatThrownBy(() -> start(volume, command))
        .isInstanceOfSatisfying(
            StartRefusal.class,
            refusal -> assertThat(inside(refusal.toString())).containsPattern(advice + "(,|$)"));
  }

  @ParameterizedTest
  @CsvSource({
    "/etcd-data, --data-dir=/etcd-data/one",
    "/run/etcd, --data-dir=/var/run/etcd/default.etcd",
    "/data, --data-dir=../../../data",
    "/var/lib/cairn/etcd, --data-dir=etcd",
    "/bitnami, ''",
    "/default.etcd, ''",
    "/etc/etcd, ''",
    "/certs/etcd, ''",
    "/backups, ''",
    "/data, --backend=memory"
  })
  void soundConfigurationStarts(String volume, String command) throws IOException {
    start(volume, command);

    assertThat(warnings).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "/data, --data-dir=data, var/lib/cairn/data, /data",
    "/bitnami/etcd, '', var/lib/cairn/default.etcd, /bitnami/etcd",
    "/logs, '', var/lib/cairn/restored, /var/lib/cairn/restored",
    "/logs, '', var/lib/cairn/default.etcd/restored, /var/lib/cairn/default.etcd/restored",
    "/srv, --data-dir=/srv/data, srv, /srv",
    "/logs, --data-dir=/new, elsewhere, /new",
    "/srv, --data-dir=/srv/out/data, elsewhere, /run/data"
  })
  void doubtfulPlaceGetsAWarning(String volume, String command, String store, String named)
      throws IOException {
    Files.createDirectories(root.resolve(store + "/member"));

    start(volume, command);

    assertThat(warnings).singleElement().asString().contains("'" + named + "'");
  }

  @Test
  void readOnlyVolumeIsNotMeantForData() throws IOException {
    volumeFlags = "ro,relatime";

    start("/data", "--data-dir=data");
    container("/data").checkRestore("data-dir", Path.of("data"), log);

    assertThat(warnings).singleElement().asString().contains("vanishes");
  }

  @Test
  void storeInANamedVolumeMayLeaveAnotherUnused() throws IOException {
    workingVolume = "cairn";

    start("/data", "");
    start("/var/lib/etcd", "");

    assertThat(warnings).hasSize(2);
  }

  @Test
  void correctedPathNeedsARestoreOfTheFormerStore() throws IOException {
    Files.createDirectories(root.resolve("var/lib/cairn/data/member"));

    assertThatThrownBy(() -> start("/new", "--data-dir=/new"))
        .hasMessageContainingAll("/data'", "INITIAL_RESTORE");
    start("/new", "ETCD_INITIAL_RESTORE=/a.db --data-dir=/new");
    start("/new", "--initial-cluster-state=existing --data-dir=/new");
  }

  @Test
  void restoreThatWouldVanishIsReported() throws IOException {
    assertThatThrownBy(
            () -> container("/var/lib/etcd").checkRestore("data-dir", Path.of("default.etcd"), log))
        .hasMessageContaining("'default.etcd'");
    container("/var/lib/cairn/data").checkRestore("data-dir", Path.of("data"), log);
    container("/run/etcd").checkRestore("data-dir", root.resolve("var/run/etcd"), log);
    container("/data").checkRestore("data-dir", root.resolve("tmp/drill"), log);

    assertThat(warnings).singleElement().asString().contains("'/tmp/drill'");
  }

  @ParameterizedTest
  @CsvSource({
    "/logs, --data-dir=logs.etcd, false",
    "/default.etcd, CAIRN_IMAGE_COMMAND=serve, true",
    "/logs, CAIRN_IMAGE_COMMAND=serve --config-file=/a.json, false",
    "/bitnami/etcd, --name=a, true",
    "/logs, ALLOW_NONE_AUTHENTICATION=yes, true",
    "/bitnami/etcd, ETCD_LISTEN_CLIENT_URLS=http://127.0.0.1:1, false",
    "/bitnami/etcd, --listen-client-urls=http://127.0.0.1:1, false"
  })
  void newStoreListensAsInTheReplacedImage(String volume, String command, boolean isPublic)
      throws IOException {
    assertThat(isPublic(start(volume, command))).isEqualTo(isPublic);
  }

  @ParameterizedTest
  @CsvSource({"'', false", "ETCD_ROOT_PASSWORD=a, true"})
  void storeWithoutARecordIsPublicOnlyWithAPasswordAndThenKeepsItsAddress(
      String command, boolean isPublic) throws Exception {
    EmbeddedServer.start(
            "--data-dir=" + root.resolve("bitnami/etcd/data"),
            "--backend=sqlite",
            "--log-level=fatal",
            "--advertise-client-urls=http://127.0.0.1:2379")
        .close();

    Configuration upgraded = start("/bitnami/etcd", command);
    container("/bitnami/etcd").recordAddress(upgraded, log);

    assertThat(isPublic(upgraded)).isEqualTo(isPublic);
    assertThat(
            upgraded.notices().stream().anyMatch(each -> each.message().contains("localhost only")))
        .isEqualTo(!isPublic);
    assertThat(isPublic(start("/bitnami/etcd", "--advertise-client-urls=http://other:2379")))
        .isEqualTo(isPublic);
  }

  @ParameterizedTest
  @CsvSource({"restored, true", "stopped, false", "killed, false"})
  void restoredStoreIsNewUntilItHasServed(String name, boolean isPublic) throws IOException {
    Path data = Files.createDirectories(root.resolve("bitnami/etcd")).resolve("data");
    Path stores = Path.of("src/test/resources/io/cairn/server/r6-directories.zip");
    try (FileSystem zip = FileSystems.newFileSystem(stores);
        Stream<Path> files = Files.walk(zip.getPath(name))) {
      for (Path file : files.toList()) {
        Files.copy(file, data.resolve(zip.getPath(name).relativize(file).toString()));
      }
    }

    assertThat(isPublic(start("/bitnami/etcd", ""))).isEqualTo(isPublic);
  }

  private static boolean isPublic(Configuration values) {
    return values.text(ClientAddress.LISTEN).contains("0.0.0.0");
  }

  private Configuration start(String volume, String command) throws IOException {
    environment.clear();
    List<String> flags = new ArrayList<>();
    for (String word : command.split(" ", -1)) {
      String placed = word.replace("=/", "=" + root + "/");
      if (word.matches("[A-Z_]+=.*")) {
        environment.put(placed.split("=", 2)[0], placed.split("=", 2)[1]);
      } else if (!word.isEmpty()) {
        flags.add(placed);
      }
    }
    Container container = container(volume);
    Configuration values =
        container.withDefaults(
            Configuration.read(flags, environment), _ -> (_, _) -> new SqliteBackend());
    container.checkVolumes(values, log);
    return values;
  }

  private Container container(String volume) throws IOException {
    Files.writeString(
        root.resolve("proc/self/mountinfo"),
        "1 0 0:1 / / rw\n2 1 8:1 /volumes/%s/_data /var/lib/cairn rw\n3 1 8:1 /host %s %s\n"
            .formatted(workingVolume, volume, volumeFlags));
    return new Container(Mounts.read(root), root.resolve("var/lib/cairn"), environment);
  }

  private String inside(String message) {
    return message.replace(root.toString(), "");
  }
}
