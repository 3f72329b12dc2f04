// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.storage.files;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives one owner the exclusive use of a directory (S9). The lock excludes other processes and
 * other owners in this process, even if they reach the directory by a different path. Storage
 * engines and members use this class.
 *
 * <p>The locked file also records whether the engine's creation was completed. A directory that has
 * lost its data file is therefore not mistaken for the empty directory of a new engine. The absence
 * of that mark proves nothing, because an operator may have removed the file. An engine must never
 * discard data for that reason (S8).
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> May block on I/O, but never waits for the lock.
 * <b>Ownership.</b> The caller closes the lock after closing everything else that the engine has
 * open. <b>Failure.</b> {@link StorageException}, or {@link IOException} where only the caller can
 * interpret the error.
 */
@ThreadSafe
public final class DirectoryLock implements AutoCloseable {
  private static final String NAME = "LOCK";

  /**
   * The directories that are locked in this process. Closing any handle to a file releases all of
   * the process's locks on that file. A second caller that merely opened and closed the lock file
   * would therefore release the owner's lock. This set is used to refuse that caller before it
   * opens the file.
   */
  private static final Set<Path> LOCKED_HERE = ConcurrentHashMap.newKeySet();

  /**
   * The prefix of the system properties that record locked directories. A property's name is this
   * prefix followed by the path. Properties are used because they are shared across class loaders,
   * unlike {@link #LOCKED_HERE}.
   */
  private static final String PROPERTY = "io.cairn.locked:";

  private final Path real;
  private final FileChannel file;

  private DirectoryLock(Path real, FileChannel file) {
    this.real = real;
    this.file = file;
  }

  /**
   * Locks an existing directory for one owner.
   *
   * @throws StorageException.InUse if another owner holds the lock
   * @throws StorageException.Failed if the directory or its file {@code LOCK} cannot be used
   */
  public static DirectoryLock acquire(Path directory) {
    Path real;
    try {
      real = directory.toRealPath();
    } catch (IOException e) {
      throw new StorageException.Failed("cannot use the directory '" + directory + "'", e);
    }
    if (!register(real)) {
      throw inUse(directory, "this process; close the engine that opened it first");
    }
    FileChannel file = null;
    boolean acquired = false;
    try {
      file =
          FileChannel.open(real.resolve(NAME), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      FileLock lock = file.tryLock();
      if (lock == null) {
        throw inUse(directory, "another process; stop that process first");
      }
      acquired = true;
      return new DirectoryLock(real, file);
    } catch (OverlappingFileLockException ignored) {
      throw inUse(directory, "this process, through another class loader");
    } catch (IOException e) {
      String reason =
          e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
      throw new StorageException.Failed(
          "cannot lock '" + directory.resolve(NAME) + "': " + reason, e);
    } finally {
      if (!acquired) {
        release(real, file);
      }
    }
  }

  /** Whether {@link #markCreated} has been called since the file {@code LOCK} was created. */
  public boolean isCreated() throws IOException {
    return file.size() > 0;
  }

  /**
   * Durably records that the engine's files are complete.
   *
   * @param engine the engine's name, for operators who read the file
   */
  public void markCreated(String engine) throws IOException {
    String created = "this directory belongs to an engine on " + engine + "\n";
    ByteBuffer rest = ByteBuffer.wrap(created.getBytes(UTF_8));
    while (rest.hasRemaining()) {
      file.write(rest, rest.position());
    }
    file.force(true);
  }

  /** Whether the lock is still held. */
  public boolean isHeld() {
    return file.isOpen();
  }

  /** Unlocks the directory. Closing twice is harmless. */
  @Override
  public synchronized void close() {
    if (file.isOpen()) {
      release(real, file);
    }
  }

  private static void release(Path real, @Nullable FileChannel file) {
    try {
      if (file != null) {
        file.close();
      }
    } catch (IOException e) {
      throw new StorageException.Failed("cannot unlock '" + real.resolve(NAME) + "'", e);
    } finally {
      var unused = System.getProperties().remove(PROPERTY + real);
      LOCKED_HERE.remove(real);
    }
  }

  /** Registers the directory; returns false if it already has an owner in this process. */
  private static boolean register(Path real) {
    if (!LOCKED_HERE.add(real)) {
      return false;
    }
    boolean first = System.getProperties().putIfAbsent(PROPERTY + real, "") == null;
    if (!first) {
      LOCKED_HERE.remove(real);
    }
    return first;
  }

  private static StorageException inUse(Path directory, String user) {
    return new StorageException.InUse("the directory '" + directory + "' is in use by " + user);
  }
}
