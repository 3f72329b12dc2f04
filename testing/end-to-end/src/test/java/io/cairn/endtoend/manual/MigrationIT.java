// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.manual.ManualPage.Block;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Migrates a three-member cluster with users from etcd to Cairn, with the manual's commands. */
@Concurrent
@Tag("soak")
final class MigrationIT {
  @TempDir Path folder;

  @Test
  void clusterOfEtcdGoesOnAsClusterOfCairn() throws Exception {
    Machines machines = new Machines();
    machines.add(
        """
        start_etcds
        password='a "quoted" pass:word'
        export ETCDCTL_ENDPOINTS=10.0.0.2:2379
        etcdctl put greeting hello
        echo first | etcdctl user add root --interactive=false
        jq -n --arg password "$password" '{name: "root", $password}' |
          curl -fsS 10.0.0.2:2379/v3/auth/user/changepw -d @-
        etcdctl auth enable\
        """);
    for (Block block : ManualPage.read("operate/migrate.md").under("Move offline")) {
      machines.addBlock(block.commands());
      if (block.commands().contains("snapshot save")) {
        machines.add("if etcdctl put greeting 'not in the backup'; then exit 1; fi");
      }
    }
    machines.add("etcdctl put later write\netcdctl get greeting");

    List<String> printed = new Sandbox(folder).run(Machines.PRELUDE, machines.script());

    // The backup's hash is printed before its revisions. Each member's hash is printed after its
    // endpoint.
    List<String> hashes =
        printed.stream()
            .filter(line -> line.matches("(127\\S+, )?\\d+(, -?\\d+)*"))
            .map(line -> line.replaceFirst("^127\\S+, ", "").replaceFirst(",.*", ""))
            .toList();
    assertThat(hashes).as("%s", printed).hasSize(4).containsOnly(hashes.getFirst());
    assertThat(printed).endsWith("greeting", "hello");
  }
}
