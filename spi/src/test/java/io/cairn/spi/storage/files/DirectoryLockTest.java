// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.spi.storage.StorageException;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class DirectoryLockTest {
  @TempDir Path directory;

  @Test
  void lockExcludesAllOthers() {
    try (DirectoryLock held = DirectoryLock.acquire(directory)) {
      assertThat(held.isHeld()).isTrue();
      assertThatThrownBy(() -> DirectoryLock.acquire(directory))
          .isInstanceOf(StorageException.InUse.class)
          .hasMessageContaining(directory.toString());
    }

    DirectoryLock.acquire(directory).close();
  }

  @Test
  void directoryIsLockedUnderAllItsNames() throws IOException {
    Path real = Files.createDirectory(directory.resolve("real"));
    Path link = Files.createSymbolicLink(directory.resolve("link"), real);

    try (DirectoryLock _ = DirectoryLock.acquire(link)) {
      assertThatThrownBy(() -> DirectoryLock.acquire(real))
          .isInstanceOf(StorageException.InUse.class);
    }
  }

  /** When a process closes any channel of a file, the process loses all its locks on that file. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void refusedSecondOwnerLeavesTheLockOfTheFirst() throws IOException {
    try (DirectoryLock _ = DirectoryLock.acquire(directory)) {
      assertThatThrownBy(() -> DirectoryLock.acquire(directory))
          .isInstanceOf(StorageException.InUse.class)
          .hasMessageContaining("in use by this process");

      assertThat(isLocked()).isTrue();
    }
  }

  /** For example, two applications in one process may each load their own copy of the class. */
  @Test
  @EnabledOnOs(OS.LINUX)
  void refusedOwnerOfAnotherClassLoaderLeavesTheLockOfTheFirst() throws Exception {
    URL classes = DirectoryLock.class.getProtectionDomain().getCodeSource().getLocation();
    try (URLClassLoader other =
            new URLClassLoader(new URL[] {classes}, ClassLoader.getPlatformClassLoader());
        DirectoryLock _ = DirectoryLock.acquire(directory)) {
      Method acquire =
          other.loadClass(DirectoryLock.class.getName()).getMethod("acquire", Path.class);

      assertThatThrownBy(() -> acquire.invoke(null, directory))
          .cause()
          .hasMessageContaining("in use by this process");

      assertThat(isLocked()).isTrue();
    }
  }

  /** Returns whether the operating system reports a lock on the file. */
  private boolean isLocked() throws IOException {
    Object inode = Files.getAttribute(directory.resolve("LOCK"), "unix:ino");
    for (File descriptor : Objects.requireNonNull(new File("/proc/self/fdinfo").listFiles())) {
      try {
        if (Files.readAllLines(descriptor.toPath()).stream()
            .anyMatch(line -> line.startsWith("lock:") && line.contains(":" + inode + " "))) {
          return true;
        }
      } catch (IOException _) {
        // The descriptor was closed after the listing, so it holds no lock.
      }
    }
    return false;
  }

  @Test
  void closingTwiceTakesNothingFromTheNext() {
    DirectoryLock former = DirectoryLock.acquire(directory);
    former.close();

    try (DirectoryLock _ = DirectoryLock.acquire(directory)) {
      former.close();

      assertThat(former.isHeld()).isFalse();
      assertThatThrownBy(() -> DirectoryLock.acquire(directory))
          .isInstanceOf(StorageException.InUse.class);
    }
  }

  @Test
  void itRemembersWhetherTheEngineWasCompleted() throws IOException {
    try (DirectoryLock first = DirectoryLock.acquire(directory)) {
      assertThat(first.isCreated()).isFalse();
      first.markCreated("paper");
    }

    try (DirectoryLock second = DirectoryLock.acquire(directory)) {
      assertThat(second.isCreated()).isTrue();
    }
    assertThat(directory.resolve("LOCK")).content().contains("an engine on paper");
  }

  @Test
  void failedLockIsNotReportedAsInUse() throws IOException {
    Files.createDirectory(directory.resolve("LOCK"));

    for (int i = 0; i < 2; i++) { // the first attempt leaves nothing behind
      assertThatThrownBy(() -> DirectoryLock.acquire(directory))
          .isInstanceOf(StorageException.Failed.class)
          .hasMessageContaining("LOCK");
    }
  }
}
