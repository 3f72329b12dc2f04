// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

final class VirtualDiskTest {
  @Test
  void syncingTheRootKeepsOnlyTheNamesInTheRoot() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    disk.create("log").close();
    disk.create("below/log").close();

    disk.syncDirectory("");

    assertThat(disk.list("")).containsExactly("below", "log");
    assertThat(disk.afterPowerCut().paths()).containsExactly("log");
  }

  @Test
  void removedDirectoryStaysRemovedAfterASyncOfItsParent() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    disk.replace("below/log", new byte[1]);
    disk.remove("below/log");
    disk.remove("below");

    disk.syncDirectory("");

    assertThat(disk.afterPowerCut().paths()).isEmpty();
  }
}
