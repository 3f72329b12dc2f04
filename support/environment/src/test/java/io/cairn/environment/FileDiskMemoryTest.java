// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.spi.environment.DiskFile;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FileDiskMemoryTest {
  @TempDir Path folder;

  @Test
  void largeHeapBuffersAreWrittenAndReadWithLittleNativeMemory() throws Exception {
    byte[] content = new byte[(8 << 20) + 17];
    new Random(1).nextBytes(content);
    ByteBuffer read = ByteBuffer.allocate(content.length + 100);
    // A new thread has no native buffer yet.
    FutureTask<Long> grown = new FutureTask<>(() -> copy(ByteBuffer.wrap(content), read));

    Thread.ofPlatform().start(grown);

    assertThat(grown.get()).isLessThan(1 << 20);
    assertThat(read.flip()).isEqualTo(ByteBuffer.wrap(content));
  }

  /** Returns the growth of the native buffers in bytes. */
  private long copy(ByteBuffer source, ByteBuffer target) throws IOException {
    long before = nativeBytes();
    try (DiskFile file = FileDisk.withoutSync(folder).create("file")) {
      file.write(3, source);
      assertThat(file.read(3, target)).isEqualTo(source.limit());
    }
    return nativeBytes() - before;
  }

  private static long nativeBytes() {
    return ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
        .mapToLong(BufferPoolMXBean::getMemoryUsed)
        .sum();
  }
}
