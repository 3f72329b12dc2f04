// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.FullDisk;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.storage.StorageException;
import io.cairn.virtualtime.VirtualDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The member's state is in engine 3, so a flipped bit can name a lower or a higher engine. */
final class FlippedBitTest {
  private static final String DATA = "member/engine-3/data";
  private static final String COMPLETE = "member/engine-4.complete";

  @ParameterizedTest
  @ValueSource(strings = {"member/FORMAT", "member/CURRENT", "member/CURRENT.check"})
  void everyFlipIsHarmlessOrIsRepairableDamageThatRemovesNothing(String path) throws IOException {
    int bits = Byte.SIZE * SmallFile.read(member(), path).length();
    for (int bit = 0; bit < bits; bit++) {
      VirtualDisk disk = member();
      List<String> before = List.copyOf(disk.paths());
      flip(disk, path, bit);

      Throwable failure =
          catchThrowable(() -> assertThat(start(disk)).isEqualTo("member/engine-3"));

      if (failure != null) {
        assertThat(failure)
            .as("bit %d", bit)
            .isInstanceOfAny(MemberDirectory.IdentityLost.class, StorageException.Damaged.class);
      }
      assertThat(disk.paths()).as("bit %d", bit).containsExactlyInAnyOrderElementsOf(before);
    }
  }

  @Test
  void everyFlipInTheMarkerOfAnUnrecordedSnapshotLeavesTheEngineInUse() throws IOException {
    String marker = "applied 70\n";
    for (int bit = 0; bit < Byte.SIZE * marker.length(); bit++) {
      VirtualDisk disk = member();
      SmallFile.replace(disk, "member/engine-4/data", "keys");
      SmallFile.replace(disk, COMPLETE, marker);
      flip(disk, COMPLETE, bit);

      assertThat(start(disk)).as("bit %d", bit).isEqualTo("member/engine-3");
      assertThat(disk.paths()).contains(DATA);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"engine-2\n", "engine-7\n"})
  void neitherAMigrationNorAWaitingRebuildRemovesTheEngine(String current) throws IOException {
    VirtualDisk disk = member();
    SmallFile.replace(disk, "member/CURRENT", current);

    assertThatThrownBy(new EngineSwap(disk, new MemberDirectory(disk, "data"))::begin)
        .hasMessageContaining("but the data directory has [engine-3]");
    new DamageMarks(disk).mark(Finding.damage("missing"));
    engines(disk).prepare();

    assertThat(disk.paths()).contains(DATA);
  }

  /** Engine 2 is the rest of a former engine, and engine 7 that of an interrupted transfer. */
  @ParameterizedTest
  @ValueSource(strings = {"engine-2", "engine-7"})
  void flipThatNamesALeftoverEngineRemovesNothing(String leftover) throws IOException {
    VirtualDisk disk = member();
    engines(disk).prepare();
    SmallFile.replace(disk, "member/" + leftover + "/data", "some keys");
    SmallFile.replace(disk, "member/CURRENT", leftover + "\n");

    assertThatThrownBy(() -> start(disk))
        .isInstanceOf(StorageException.Damaged.class)
        .hasMessageContaining("write the line 'engine-3'");
    new DamageMarks(disk).mark(Finding.damage("in doubt"));
    EngineDirectories rebuilding = engines(disk);
    rebuilding.prepare();
    rebuilding.discardNext();

    assertThat(disk.paths()).contains(DATA);
  }

  @Test
  void migrationDoesNotCopyAnEngineThatMustBeRebuilt() throws IOException {
    VirtualDisk disk = member();
    new DamageMarks(disk).mark(Finding.damage("differs from the majority"));

    assertThatThrownBy(new EngineSwap(disk, new MemberDirectory(disk, "data"))::begin)
        .hasMessageContaining("rebuilding");
  }

  @ParameterizedTest
  @ValueSource(strings = {"member/FORMAT", "member/CURRENT"})
  void oversizedIdentityIsDamageThatRemovesNothing(String path) throws IOException {
    VirtualDisk disk = member();
    List<String> before = disk.paths();
    disk.replace(path, new byte[2 << 20]);

    assertThatThrownBy(() -> start(disk))
        .isInstanceOf(MemberDirectory.IdentityLost.class)
        .hasMessageContaining(path);
    assertThat(disk.paths()).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"member/CURRENT.check", COMPLETE})
  void oversizedMarkerLeavesTheEngineInUse(String path) throws IOException {
    VirtualDisk disk = member();
    disk.replace(path, new byte[2 << 20]);

    assertThat(start(disk)).isEqualTo("member/engine-3");
    assertThat(disk.paths()).contains(DATA);
  }

  @Test
  void markThatAFlipHasCausedDoesNotCondemnALaterEngine() throws IOException {
    VirtualDisk disk = member();
    SmallFile.replace(disk, "member/CURRENT", "engine-7\n");
    new DamageMarks(disk).mark(Finding.damage("missing"));
    SmallFile.replace(disk, "member/CURRENT", "engine-3\n");

    assertThat(start(disk)).isEqualTo("member/engine-3");
    assertThat(disk.paths()).contains(DATA).doesNotContain("member/engine-7.damaged");
  }

  @Test
  void migrationRemovesAPartialSnapshotButNotACompleteOne() throws IOException {
    VirtualDisk disk = member();
    EngineSwap swap = new EngineSwap(disk, new MemberDirectory(disk, "data"));
    SmallFile.replace(disk, "member/engine-4/data", "keys");
    SmallFile.replace(disk, COMPLETE, "applied 70\n");

    assertThatThrownBy(swap::begin).hasMessageContaining("installing a snapshot");
    assertThat(disk.paths()).contains(DATA, "member/engine-4/data");

    disk.remove(COMPLETE);
    assertThat(swap.begin()).isEqualTo("member/engine-4");
    assertThat(disk.paths()).contains(DATA).doesNotContain("member/engine-4/data");
  }

  private static VirtualDisk member() throws IOException {
    VirtualDisk disk = new VirtualDisk();
    var _ = new MemberDirectory(disk, "data").create("lmdb", 7, 1, 5);
    SmallFile.replace(disk, "member/CURRENT", "engine-3\n");
    SmallFile.replace(disk, DATA, "keys");
    return disk;
  }

  /** Returns the opened engine. The disk is full, because a start then removes the most. */
  private static String start(Disk disk) throws IOException {
    MemberDirectory directory = new MemberDirectory(new FullDisk(disk), "data");
    assertThat(directory.boot(directory.read().orElseThrow(), "lmdb"))
        .isEqualTo(new MemberIdentity("lmdb", 7, 1, 5, 2));
    EngineDirectories engines = engines(disk);
    engines.open().close();
    return engines.current();
  }

  private static EngineDirectories engines(Disk disk) {
    return new EngineDirectories(disk, _ -> new CrashingEngine(), () -> 5);
  }

  private static void flip(Disk disk, String path, int bit) throws IOException {
    byte[] content = SmallFile.read(disk, path).getBytes(StandardCharsets.UTF_8);
    content[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
    try (DiskFile file = disk.open(path)) {
      file.write(0, ByteBuffer.wrap(content));
    }
  }
}
