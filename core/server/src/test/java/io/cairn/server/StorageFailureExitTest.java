// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.storage.StorageException;
import io.cairn.virtualtime.VirtualLog;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StorageFailureExitTest {
  private static final class Halted extends Error {
    private static final long serialVersionUID = 1L;
  }

  private final List<String> done = new ArrayList<>();
  private final StorageFailureExit exit =
      new StorageFailureExit(
          new VirtualLog(event -> done.add(event.level() + " " + event.message())),
          (what, cause) -> {
            done.add("halted: " + what);
            throw new Halted();
          });

  @Test
  void leadershipIsHandedOverBeforeDamagedStorageEndsTheProcess() {
    exit.handOverWith(() -> done.add("handed over"));

    assertThatThrownBy(
            () -> exit.fail("a task failed", new StorageException.Damaged("a record is damaged")))
        .isInstanceOf(Halted.class);

    assertThat(done).hasSize(3);
    assertThat(done.get(0)).startsWith("ERROR the storage engine failed").contains("add it again");
    assertThat(done.get(1)).isEqualTo("handed over");
    assertThat(done.get(2)).startsWith("halted: the storage engine failed");
  }

  @Test
  void anyOtherFailureEndsTheProcessAtOnce() {
    exit.handOverWith(() -> done.add("handed over"));

    assertThatThrownBy(() -> exit.fail("a task failed", new IllegalStateException("wrong")))
        .isInstanceOf(Halted.class);

    assertThat(done).containsExactly("halted: a task failed");
  }
}
