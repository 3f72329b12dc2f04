// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.environment.Disk;
import io.cairn.virtualtime.MemberStopped;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualLog;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

final class SetAsideTest {
  private final VirtualTime time = new VirtualTime();

  @Test
  void powerCutNeverLeavesAnIdentityWithAPartOfItsFiles() throws IOException {
    boolean isComplete = false;
    for (int operations = 0; !isComplete; operations++) {
      VirtualDisk disk = new VirtualDisk();
      var _ = new MemberDirectory(disk, "data").create("lmdb", 7, 1, 5);
      SmallFile.replace(disk, "member/wal/PEERS", "refused");
      SmallFile.replace(disk, "member/engine-1/data", "keys");
      disk.stopAfter(operations);
      try {
        setAside(disk, Optional.empty());
        isComplete = true;
      } catch (MemberStopped cut) {
        disk.powerFailed(new Random(operations));
      }

      VirtualDisk found = disk.afterPowerCut();
      if (found.exists("member/FORMAT")) {
        assertThat(found.paths())
            .contains("member/wal/PEERS", "member/engine-1/data", "member/CURRENT");
      } else if (!found.list("member").isEmpty()) {
        assertThatThrownBy(new MemberDirectory(found, "data")::read)
            .isInstanceOf(MemberDirectory.IdentityLost.class);
      }
      setAside(found, Optional.empty());
      assertThat(found.list("member")).isEmpty();
    }
  }

  @Test
  void otherFilesInAnOperatorsLogDirectoryStay() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    var _ = new MemberDirectory(disk, "data").create("lmdb", 7, 1, 5);
    SmallFile.replace(disk, "member/wal/PEERS", "refused");
    SmallFile.replace(disk, "member/wal/notes", "of the operator");

    setAside(disk, Optional.of("PEERS"::equals));

    assertThat(disk.paths())
        .containsExactlyInAnyOrder(
            "member/wal/notes",
            "repairs/HISTORY",
            "repairs/1/member/FORMAT",
            "repairs/1/member/CURRENT",
            "repairs/1/member/CURRENT.check",
            "repairs/1/member/wal/PEERS");
  }

  @Test
  void logOnAnotherFileSystemIsCopiedUnlessItIsUnreadable() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    var _ = new MemberDirectory(disk, "data").create("lmdb", 7, 1, 5);
    byte[] segment = new byte[600_000];
    new Random(1).nextBytes(segment);
    disk.replace("member/wal/1.wal", segment);
    disk.replace("member/wal/2.wal", segment);
    InvocationHandler mounted =
        (_, method, arguments) -> {
          String call = method.getName() + " " + (arguments == null ? "" : arguments[0]);
          if (call.startsWith("rename member/wal/") || call.equals("open member/wal/2.wal")) {
            throw new IOException(call);
          }
          try {
            return method.invoke(disk, arguments);
          } catch (InvocationTargetException e) {
            throw Objects.requireNonNull(e.getCause());
          }
        };

    setAside(
        (Disk)
            Proxy.newProxyInstance(
                Disk.class.getClassLoader(), new Class<?>[] {Disk.class}, mounted),
        Optional.of(_ -> true));

    VirtualDisk found = disk.afterPowerCut();
    assertThat(found.content("repairs/1/member/wal/1.wal")).isEqualTo(segment);
    assertThat(found.list("repairs/1/member/wal")).containsExactly("1.wal");
    assertThat(found.list("member/wal")).isEmpty();
  }

  private void setAside(Disk disk, Optional<Predicate<String>> linkedLog) throws IOException {
    Repairs repairs = new Repairs(disk, time, VirtualLog.SILENT, 0);
    repairs.load();
    repairs.begin(Finding.lostLog(2, "test"));
    new MemberDirectory(disk, "data").setAside(repairs, linkedLog);
  }
}
