// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.manual.ManualPage.Block;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of the operating guide in order, from three empty machines to a single
 * survivor.
 */
@Concurrent
@Tag("soak")
final class OperatingGuideIT {
  /** Puts a key at the revision {@code $kept}, deletes it, and waits for the archive. */
  private static final String DELETION =
      """
      kept=$(etcdctl put /config/app precious -w json | jq .header.revision)
      etcdctl del /config/app
      until cairnutl archive get /config/app --archive-url s3://backups/cluster-a --rev $((kept + 1))
      do sleep 1; done
      """;

  @TempDir Path folder;

  @Test
  void commandsWorkInTheirOrder() throws Exception {
    Files.createDirectory(folder.resolve("archive"));
    Machines machines = new Machines();
    boolean isMajorityLost = false;
    List<Block> blocks = new ArrayList<>(ManualPage.read("operate/operate.md").blocks());
    blocks.addAll(ManualPage.read("operate/upgrade.md").under("Upgrade a cluster"));
    blocks.addAll(ManualPage.read("operate/recovery.md").blocks());
    for (Block block : blocks) {
      if (!isMajorityLost && block.heading().equals("The majority is lost")) {
        machines.add("lose m2\nlose m3");
        isMajorityLost = true;
      }
      String commands = block.commands();
      if (commands.contains("del garbage/")) {
        machines.add("etcdctl put garbage/a unwanted");
      }
      if (commands.strip().equals("cairnutl undo /config/")
          || commands.contains("undo /config/ --archive-url")) {
        machines.add(DELETION);
      }
      machines.addBlock(
          commands
              .replace("--deleted 45", "--deleted $((kept + 1))")
              .replace("/tmp/cairn-undo-", "cairn-undo-"));
    }
    machines.add("until etcdctl endpoint health; do sleep 1; done");

    List<String> printed =
        new Sandbox(folder)
            .place("s3://backups/cluster-a", "archive")
            .run(Machines.PRELUDE, machines.script());

    assertThat(isMajorityLost).isTrue();
    assertThat(folder.resolve("m1/data/data/member"))
        .as("the survivor, which must be able to take over again")
        .isDirectoryNotContaining("glob:**/FORCED");
    // The value is read four times: from the backup, from the archive, after the archive is
    // restored, and at the end.
    assertThat(printed.stream().filter("hello"::equals)).as("%s", printed).hasSize(4);
    assertThat(printed).containsOnlyOnce("precious");
    // One preview reads the history, and one the archive.
    assertThat(printed.stream().filter("Deleted keys to restore: 1"::equals)).hasSize(2);
  }
}
