// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.environment.FileDisk;
import io.cairn.kernel.virtual.CrashingEngine;
import io.cairn.kernel.virtual.FullDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EngineDirectoriesTest {
  @TempDir Path data;
  private final List<String> opened = new ArrayList<>();
  private long recorded;

  @BeforeEach
  void createMember() throws IOException {
    new MemberDirectory(FileDisk.withoutSync(data), "data").create("memory", 1, 2, 3);
  }

  private EngineDirectories start() throws IOException {
    EngineDirectories folders =
        new EngineDirectories(
            FileDisk.withoutSync(data),
            folder -> {
              opened.add(folder);
              return new CrashingEngine();
            },
            () -> recorded);
    folders.open();
    return folders;
  }

  private List<String> engines() throws IOException {
    return FileDisk.withoutSync(data).list("member").stream()
        .filter(name -> name.startsWith("engine"))
        .toList();
  }

  @Test
  void firstEngineIsMadeAtTheFirstStart() throws IOException {
    EngineDirectories folders = start();

    assertThat(folders.current()).isEqualTo("member/engine-1");
    assertThat(opened).containsExactly("member/engine-1");
    assertThat(data.resolve("member/engine-1")).isDirectory();
  }

  @Test
  void switchIsFoundAtTheNextStart() throws IOException {
    EngineDirectories folders = start();
    folders.openNext();
    folders.completeNext(7);
    Runnable removal = folders.switchToNext();
    assertThat(engines()).containsExactly("engine-1", "engine-2");
    removal.run();

    assertThat(engines()).containsExactly("engine-2");
    assertThat(start().current()).isEqualTo("member/engine-2");
  }

  @Test
  void completeEngineThatTheLogHasRecordedIsTaken() throws IOException {
    EngineDirectories folders = start();
    folders.openNext();
    folders.completeNext(7);
    recorded = 7;

    assertThat(start().current()).isEqualTo("member/engine-2");
    assertThat(engines()).containsExactly("engine-2");
    assertThat(Files.readString(data.resolve("member/CURRENT"))).isEqualTo("engine-2\n");
  }

  @Test
  void completeEngineThatTheLogHasNotRecordedIsRemoved() throws IOException {
    EngineDirectories folders = start();
    folders.openNext();
    Files.writeString(data.resolve("member/engine-2/file"), "content");
    folders.completeNext(7);
    recorded = 6;

    assertThat(start().current()).isEqualTo("member/engine-1");
    assertThat(engines()).containsExactly("engine-1");
  }

  @Test
  void unfinishedEngineIsResumed() throws IOException {
    start().openNext();
    Files.writeString(data.resolve("member/engine-2/file"), "content");

    EngineDirectories folders = start();
    folders.openNext();

    assertThat(opened).endsWith("member/engine-1", "member/engine-2");
    assertThat(data.resolve("member/engine-2/file")).hasContent("content");
    folders.discardNext();
    assertThat(engines()).containsExactly("engine-1");
  }

  @Test
  void fullDiskHasNoRoomForAnUnfinishedEngine() throws IOException {
    EngineDirectories folders = start();
    folders.openNext();
    Files.writeString(data.resolve("member/engine-2/file"), "content");

    bootWithFullDisk();

    assertThat(engines()).containsExactly("engine-1");
  }

  @Test
  void fullDiskKeepsACompleteEngine() throws IOException {
    EngineDirectories folders = start();
    folders.openNext();
    folders.completeNext(7);
    recorded = 7;

    bootWithFullDisk();

    assertThat(start().current()).isEqualTo("member/engine-2");
  }

  private void bootWithFullDisk() throws IOException {
    MemberDirectory directory =
        new MemberDirectory(new FullDisk(FileDisk.withoutSync(data)), "data");
    directory.boot(directory.read().orElseThrow(), "memory");
  }

  @Test
  void partlyRemovedFormerEngineIsRemoved() throws IOException {
    EngineDirectories folders = start();
    folders.openNext();
    folders.completeNext(7);
    folders.switchToNext();

    start();

    assertThat(engines()).containsExactly("engine-2");
  }

  @Test
  void missingCurrentIsRefusedWithExplanation() throws IOException {
    Files.delete(data.resolve("member/CURRENT"));

    assertThatThrownBy(this::start)
        .isInstanceOf(MemberDirectory.IdentityLost.class)
        .hasMessageContaining("it is missing, so the current storage engine is unknown")
        .hasMessageContaining("add it again");
  }

  @Test
  void damagedCurrentIsRefused() throws IOException {
    Files.writeString(data.resolve("member/CURRENT"), "engine-x\n");

    assertThatThrownBy(this::start)
        .isInstanceOf(MemberDirectory.IdentityLost.class)
        .hasMessageContaining("CURRENT")
        .hasMessageContaining("engine-x");
  }

  @Test
  void logIsNotReadWithoutCompleteEngine() throws IOException {
    new EngineDirectories(
            FileDisk.withoutSync(data),
            folder -> new CrashingEngine(),
            () -> {
              throw new AssertionError("must not be called");
            })
        .open();
  }
}
