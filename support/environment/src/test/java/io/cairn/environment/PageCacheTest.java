// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs Linux's posix_fadvise")
final class PageCacheTest {
  @Test
  void systemAcceptsTheAdviceAndKeepsUnsyncedWrites(@TempDir Path directory) throws IOException {
    byte[] content = new byte[1_000_001];
    new Random(1).nextBytes(content);
    Path file = Files.write(directory.resolve("segment"), content);

    PageCache.reloadInSmallPages(file);

    assertThat(file).hasBinaryContent(content);
  }
}
