// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the engine of a stopped member with an engine of another backend.
 *
 * <p>The new engine is built in the next directory, and put in use by these steps, each durable
 * before the next begins:
 *
 * <table>
 *   <caption>The state after a crash between two steps</caption>
 *   <tr><th>step</th><th>state if a crash follows this step</th></tr>
 *   <tr><td>{@code engine-<n>.migrating} is written, then the directory is created and filled</td>
 *       <td>the old engine is in use; the next start or swap removes the directory</td></tr>
 *   <tr><td>CURRENT names the new engine and its backend</td>
 *       <td>the directory belongs to the new backend; the next start or swap completes the steps</td></tr>
 *   <tr><td>FORMAT names the new backend</td><td>as in the previous row</td></tr>
 *   <tr><td>CURRENT names the new engine, without its backend</td>
 *       <td>as in the previous row</td></tr>
 *   <tr><td>the old engine and {@code .migrating} are removed</td>
 *       <td>the swap is complete</td></tr>
 * </table>
 *
 * <p><b>Failure.</b> {@link IllegalStateException} for a directory whose engine cannot be replaced;
 * the message says what to do. {@link io.cairn.spi.storage.StorageException.Damaged} if CURRENT may
 * name the wrong engine. {@link IOException} if the directory cannot be read or written.
 */
@OnLane("caller")
public final class EngineSwap {
  private static final long NONE = 0;

  private final EngineListing listing;
  private final MemberDirectory directory;
  private final Disk disk;
  private long next = NONE;

  /**
   * Prepares to replace the engine of {@code directory} on {@code disk}. The caller must have
   * locked the data directory.
   */
  public EngineSwap(Disk disk, MemberDirectory directory) {
    this.disk = disk;
    this.directory = directory;
    this.listing = new EngineListing(disk);
  }

  /**
   * Completes an interrupted swap that has already switched to the new engine.
   *
   * @return the new engine's backend; null if there is no such swap
   */
  public @Nullable String resume() throws IOException {
    EngineListing.Current current = readCurrent();
    if (current.backend() == null) {
      return null;
    }
    finish(current);
    return current.backend();
  }

  /** The directory of the engine in use. */
  public String current() throws IOException {
    return EngineListing.directory(readCurrent().number());
  }

  /**
   * Creates the empty directory of the next engine, and removes the leftover files of earlier
   * attempts. A partly received snapshot is also removed; the member will receive it again.
   *
   * @throws IllegalStateException if a received snapshot is complete but not in use yet, or a
   *     rebuild is pending
   */
  public String begin() throws IOException {
    long current = readCurrent().number();
    if (listing.list(EngineListing.COMPLETE).stream().anyMatch(number -> number > current)) {
      throw new IllegalStateException(
          "the member stopped while it was installing a snapshot from another member; "
              + "start it once with its current backend, stop it, and try again");
    }
    if (listing.list(EngineListing.DAMAGED).stream().anyMatch(number -> number <= current)) {
      // The copy would have the same wrong data, but no mark.
      throw new IllegalStateException(
          "the member has not finished rebuilding its damaged storage engine; "
              + "start it with its current backend, wait until it serves, stop it, and try again");
    }
    discard();
    next = current + 1;
    SmallFile.replace(disk, EngineListing.directory(next) + EngineListing.MIGRATING, "");
    return listing.make(next);
  }

  /** Removes the next engine, which must be closed, and all other engines that are not in use. */
  public void discard() throws IOException {
    long current = readCurrent().number();
    listing.discardMigrated(current);
    for (long number : listing.list(EngineListing.DIRECTORY)) {
      if (number != current) {
        listing.removeDirectory(number);
      }
    }
    next = NONE;
  }

  /**
   * Switches to the next engine and removes the current engine. The next engine must be closed, and
   * its durable content must equal the current engine's.
   */
  public void complete(String backend) throws IOException {
    InvariantViolation.check(next != NONE, "an engine swap is started before it is completed");
    // The engine has synced its own files; this sync is a cheap precaution.
    disk.syncDirectory(EngineListing.directory(next));
    EngineListing.Current exchanged = new EngineListing.Current(next, backend);
    listing.replaceCurrent(exchanged);
    finish(exchanged);
  }

  private EngineListing.Current readCurrent() throws IOException {
    EngineListing.Current current = listing.readCurrent();
    listing.requireCertain(current.number());
    return current;
  }

  private void finish(EngineListing.Current current) throws IOException {
    directory.settleBackend();
    next = NONE;
    for (long number : listing.list(EngineListing.DIRECTORY)) {
      if (number != current.number()) {
        listing.removeDirectory(number);
      }
    }
    listing.discardMigrated(current.number());
    listing.sync();
  }
}
