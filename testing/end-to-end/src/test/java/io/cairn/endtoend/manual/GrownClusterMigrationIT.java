// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The commands of {@code migrate.md} move the cluster of {@code grown-etcd.sh} to Cairn and back.
 */
@Concurrent
@Tag("soak")
final class GrownClusterMigrationIT {
  private final Machines machines = new Machines();
  @TempDir Path directory;

  @Test
  void etcdTakesOverFromADeadCairn() throws Exception {
    ManualPage page = moveInAndFollowBack(1);

    machines.add("until etcdctl --endpoints $back get on-cairn | grep written; do sleep; done");
    machines.add("lose m1; lose m2; lose m3; interrupt_tool");
    machines.addMigration(page, "When Cairn is dead");

    assertThatEtcdHasEverything(page);
  }

  @Test
  void clusterSwitchesThereAndBackWithALargeDeletion() throws Exception {
    ManualPage page = moveInAndFollowBack(100);

    machines.addMigration(page, "While Cairn serves");

    assertThatEtcdHasEverything(page);
  }

  private ManualPage moveInAndFollowBack(int thousandsOfKeys) throws IOException {
    for (String file : List.of("migration.sh", "grown-etcd.sh")) {
      machines.add(Files.readString(Path.of("src/test/resources/io/cairn/endtoend/manual", file)));
    }
    ManualPage page = ManualPage.read("operate/migrate.md");
    machines.add("grow_etcd; fill there %d; fill back 1".formatted(thousandsOfKeys));
    machines.addMigration(page, "Follow");
    machines.add("await_line lag-ms; erase there; note on-etcd");
    machines.addMigration(page, "Switch");
    machines.add("note after-switch");
    machines.addMigration(page, "Go back");
    machines.add("await_line lag-ms; erase back; note on-cairn");
    // A client that refreshed its member list during the switch knows the private ports.
    machines.add("if timeout 5 etcdctl --endpoints $private put stray write; then exit 1; fi");
    return page;
  }

  private void assertThatEtcdHasEverything(ManualPage page) throws Exception {
    machines.addMigration(page, "Give etcd the public ports");
    machines.add("note returned; ctl lease list; ctl get --prefix '' --keys-only | grep .");

    List<String> printed = new Sandbox(directory).run(Machines.PRELUDE, machines.script());

    assertThat(printed)
        .endsWith("found 0 leases", "after-switch", "on-cairn", "on-etcd", "returned")
        .anyMatch(line -> line.matches("Switched.*3 of 3.*3 of 3.*"))
        // On a busy machine, a check may time out.
        .noneMatch(line -> line.matches("  But (?!.*(etcd 3.4|timed out|not respond)).*\\."));
  }
}
