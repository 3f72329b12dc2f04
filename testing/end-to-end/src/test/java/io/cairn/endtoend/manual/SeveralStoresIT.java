// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.cairn.endtoend.Concurrent;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of {@code several-stores.md} move the events and leases of a real API server. */
@Concurrent
@Tag("soak")
final class SeveralStoresIT {
  private static final String PAGE = "operate/several-stores.md";
  private static final String MAIN_STORE =
      """
      # on m1
      cat >/etc/default/cairn <<END
      ETCD_LISTEN_CLIENT_URLS=http://10.0.0.1:2379
      ETCD_ADVERTISE_CLIENT_URLS=http://10.0.0.1:2379
      ETCD_LISTEN_PEER_URLS=http://10.0.0.1:2380
      END
      systemctl start cairn
      until etcdctl --endpoints 10.0.0.1:2379 endpoint health; do sleep 1; done
      """;

  @TempDir Path directory;

  @Test
  void objectsAreKeptAndEachKindIsWrittenToItsStore() throws Exception {
    assumeThat(Stream.of(System.getenv("PATH").split(File.pathSeparator)))
        .as("kube-apiserver is installed")
        .anyMatch(entry -> Files.isExecutable(Path.of(entry, "kube-apiserver")));
    List<String> options =
        Files.readAllLines(Path.of("../../docs", PAGE)).stream()
            .filter(line -> line.startsWith("--etcd-servers"))
            .toList();
    Machines machines = new Machines();
    machines.add(
        Files.readString(Path.of("src/test/resources/io/cairn/endtoend/manual/api-server.sh")));
    machines.addBlock(MAIN_STORE);
    machines.add(
        "start_api_server " + options.getFirst() + "\neach_kind create test-old\nstop_api_server");

    List<ManualPage.Block> move = ManualPage.read(PAGE).under("Move a resource");
    move.forEach(block -> machines.addBlock(block.commands()));
    move.forEach(block ->
        machines.addBlock(
            block
                .commands()
                .replace("events", "leases")
                .replace("m2", "m3")
                .replace("10.0.0.2", "10.0.0.3")));
    machines.add("start_api_server " + String.join(" ", options));
    machines.add(
        """
        each_kind read_back test-old
        each_kind create test-new
        read_back /apis/events.k8s.io/v1/namespaces/default/events test-new
        for number in 1 2 3; do print_keys $number; done
        """);
    List<String> printed = new Sandbox(directory).run(Machines.PRELUDE, machines.script());

    assertThat(printed)
        .filteredOn(line -> line.startsWith("key on "))
        .containsExactly(
            "key on m1 /registry/configmaps/default/test-new",
            "key on m1 /registry/configmaps/default/test-old",
            "key on m2 /registry/events/default/test-new",
            "key on m2 /registry/events/default/test-old",
            "key on m3 /registry/leases/default/test-new",
            "key on m3 /registry/leases/default/test-old");
  }
}
