// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SystemMemoryTest {
  private static final SystemMemory MACHINE = new SystemMemory(8000 * 1024, 6000 * 1024);

  @TempDir Path root;

  @BeforeEach
  void machine() throws IOException {
    write("proc/meminfo", "MemTotal:    8000 kB\nMemFree:   100 kB\nMemAvailable:    6000 kB\n");
  }

  private void write(String name, String content) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    Files.writeString(file, content);
  }

  @Test
  void groupsWithoutLimitsLeaveTheMemoryOfTheMachine() throws IOException {
    write("proc/self/cgroup", "4:memory:/a\n0::/a\n");
    write("sys/fs/cgroup/a/memory.max", "max\n");
    write("sys/fs/cgroup/memory/a/memory.limit_in_bytes", "9223372036854771712\n");

    assertThat(SystemMemory.read(root)).isEqualTo(MACHINE);
  }

  @Test
  void cachedFilesOfAContainerAreAvailable() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", "1000\n");
    write("sys/fs/cgroup/memory.current", "990\n");
    write("sys/fs/cgroup/memory.stat", "anon 400\nfile 590\ninactive_file 500\nactive_file 60\n");

    assertThat(SystemMemory.read(root)).isEqualTo(new SystemMemory(1000, 570));
  }

  @Test
  void limitsOfAUnitAndOfItsSliceBothCount() throws IOException {
    write("proc/self/cgroup", "0::/system.slice/cairn.service\n");
    write("sys/fs/cgroup/system.slice/memory.max", "5000\n");
    write("sys/fs/cgroup/system.slice/memory.current", "4900\n");
    write("sys/fs/cgroup/system.slice/cairn.service/memory.max", "3000\n");
    write("sys/fs/cgroup/system.slice/cairn.service/memory.high", "2000\n");
    write("sys/fs/cgroup/system.slice/cairn.service/memory.current", "500\n");

    assertThat(SystemMemory.read(root)).isEqualTo(new SystemMemory(2000, 100));
  }

  @Test
  void containerOfVersion1SeesItsGroupAtTheTop() throws IOException {
    write("proc/self/cgroup", "5:cpu,cpuacct:/docker/1f\n4:memory:/docker/1f\n");
    write("sys/fs/cgroup/memory/memory.limit_in_bytes", "1000\n");
    write("sys/fs/cgroup/memory/memory.usage_in_bytes", "800\n");
    write("sys/fs/cgroup/memory/memory.stat", "inactive_file 1\ntotal_inactive_file 300\n");

    assertThat(SystemMemory.read(root)).isEqualTo(new SystemMemory(1000, 500));
  }

  @Test
  void jdkKnowsTheMemoryWhereTheFileIsMissingAndGroupsStillCount() throws IOException {
    Files.delete(root.resolve("proc/meminfo"));
    assertThat(SystemMemory.read(root).totalBytes()).isGreaterThan(64 << 20);

    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", "1000\n");
    assertThat(SystemMemory.read(root).totalBytes()).isEqualTo(1000);
  }

  @Test
  void nothingIsAvailableWhereTheGroupDoesNotSay() throws IOException {
    write("proc/self/cgroup", "0::/\n");
    write("sys/fs/cgroup/memory.max", "1000\n");
    assertThat(SystemMemory.read(root)).isEqualTo(new SystemMemory(1000, 0));
  }

  @Test
  void anyContentGivesSizesThatAreNotNegative() throws IOException {
    List<String> words =
        List.of(
            "0::/",
            "4:memory:",
            ":",
            "/",
            "\n",
            "\n",
            " ",
            "\0",
            "max",
            "-1",
            "7",
            "999999999999999999",
            "MemTotal:",
            "MemAvailable:",
            "active_file ",
            "é");
    List<String> files =
        List.of(
            "proc/meminfo",
            "proc/self/cgroup",
            "sys/fs/cgroup/memory.max",
            "sys/fs/cgroup/memory.current",
            "sys/fs/cgroup/memory.stat");
    Random random = new Random(1);
    for (int i = 0; i < 1000; i++) {
      StringBuilder content = new StringBuilder();
      random.ints(random.nextInt(6), 0, words.size()).forEach(w -> content.append(words.get(w)));
      if (i % 4 == 0) {
        machine();
        write("proc/self/cgroup", "0::/\n");
      }
      write(files.get(random.nextInt(files.size())), content.toString());

      SystemMemory memory = SystemMemory.read(root);

      assertThat(memory.totalBytes()).isNotNegative();
      assertThat(memory.availableBytes()).isNotNegative();
    }
  }
}
