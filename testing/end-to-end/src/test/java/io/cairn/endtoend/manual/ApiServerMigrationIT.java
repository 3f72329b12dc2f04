// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.GrpcClient;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.manual.ManualPage.Block;
import io.cairn.endtoend.migration.KineImitation;
import io.cairn.endtoend.wrong.FaultyProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code migrate.md} move the store of a real API server. */
@Concurrent
@Tag("soak")
final class ApiServerMigrationIT {
  private static final String PAGE = "operate/migrate.md";

  private final Machines machines = new Machines();
  @TempDir Path directory;

  @BeforeEach
  void defineFunctions() throws IOException {
    for (String file : List.of("api-server.sh", "migration.sh")) {
      machines.add(Files.readString(Path.of("src/test/resources/io/cairn/endtoend/manual", file)));
    }
  }

  @Test
  void runningApiServerMovesToCairnAndBackAndItsWatchMissesNothing() throws Exception {
    ManualPage page = ManualPage.read(PAGE);

    machines.add(
        """
        start_etcds
        start_api_server --etcd-servers=http://10.0.0.1:2379,http://10.0.0.2:2379,http://10.0.0.3:2379
        each_kind create test-old
        start_clients\
        """);
    machines.addMigration(page, "Follow");
    machines.add("await_line lag-ms; await_writes");
    machines.addMigration(page, "Switch");
    machines.add("await_writes");
    machines.addMigration(page, "Go back");
    machines.add("await_line lag-ms; await_writes");
    machines.addMigration(page, "While Cairn serves");
    machines.addMigration(page, "Give etcd the public ports");
    machines.add("await_writes; stop_clients; each_kind read_back test-old");

    new Sandbox(directory).run(Machines.PRELUDE, machines.script());

    assertThat(lines("watched"))
        .containsExactlyInAnyOrderElementsOf(lines("listed"))
        .containsAll(lines("acknowledged"))
        .hasSizeGreaterThan(12);
  }

  @Test
  void copyOfKineHasTheSameObjectsAndResourceVersions() throws Exception {
    try (var etcd = ServerProcess.start(ServerProcess.Kind.ETCD, directory.resolve("etcd"));
        var client = new GrpcClient("127.0.0.1", etcd.port());
        var kine =
            FaultyProxy.start(
                etcd.port(), new KineImitation(client, KineImitation.Version.CURRENT))) {
      machines.add(
          "start_api_server --etcd-servers=http://127.0.0.1:\"%d\"".formatted(etcd.port()));
      machines.add("each_kind create test-old; print_objects >before; stop_api_server");
      for (Block block : ManualPage.read(PAGE).under("From kine")) {
        // The quotes keep the sandbox from translating a port that begins like one in the manual.
        machines.addBlock(
            block.commands().replace("127.0.0.1:2379", "127.0.0.1:\"" + kine.port() + '"'));
      }
      machines.add(
          """
          cairn --data-dir data --listen-client-urls http://10.0.0.2:2379 --advertise-client-urls http://10.0.0.2:2379 --listen-peer-urls http://10.0.0.2:2380 >cairn.log 2>&1 &
          until etcdctl --endpoints 10.0.0.2:2379 endpoint health; do sleep 1; done
          start_api_server --etcd-servers=http://10.0.0.2:2379
          print_objects >after
          each_kind create test-new\
          """);

      new Sandbox(directory).run(Machines.PRELUDE, machines.script());
    }

    assertThat(lines("after"))
        .isEqualTo(lines("before"))
        .hasSizeGreaterThan(5)
        .allMatch(object -> object.contains("resourceVersion"));
  }

  private List<String> lines(String file) throws IOException {
    return Files.readAllLines(directory.resolve("operator").resolve(file));
  }
}
