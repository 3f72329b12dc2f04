// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import static io.cairn.kernel.directory.EngineListing.COMPLETE;
import static io.cairn.kernel.directory.EngineListing.DIRECTORY;
import static io.cairn.kernel.directory.EngineListing.directory;

import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Manages the directories {@code member/engine-<n>}. The file {@code member/CURRENT} names the
 * directory in use.
 *
 * <p>The marker file {@code member/engine-<n>.complete} means that engine n holds a complete
 * snapshot. The file contains the index of that snapshot. Once the engine is durable, the marker is
 * written, synced and renamed into place. Only then does the log record that the snapshot is
 * installed. Startup can therefore tell three cases apart:
 *
 * <table>
 *   <caption>An engine other than the one in use</caption>
 *   <tr><th>complete</th><th>log has recorded its entry</th><th>then</th></tr>
 *   <tr><td>no</td><td>no</td><td>its transfer was interrupted, and may be resumed</td></tr>
 *   <tr><td>yes</td><td>no</td><td>it was never installed, and is removed</td></tr>
 *   <tr><td>yes</td><td>yes</td><td>it is the member's state, and becomes the one in use</td></tr>
 * </table>
 *
 * <p>Engines numbered below the engine in use are obsolete. Startup removes them, along with any
 * files left by an interrupted {@link EngineSwap}. If an obsolete engine is marked as damaged,
 * {@link DamageMarks} handles it instead. If {@code CURRENT} is in doubt, the older engines are
 * kept.
 *
 * <p><b>Threads.</b> {@link #open} is called at startup. After that, the rules of {@link
 * EngineHome} apply. The apply lane and the snapshot lane never run these methods concurrently: the
 * switch to the next engine happens after that engine is complete, and the next transfer begins
 * after the switch.
 */
public final class EngineDirectories implements EngineHome {
  private static final long NONE = 0;

  /** Opens a storage engine in an existing directory. */
  @FunctionalInterface
  public interface Opener {
    /** Opens the engine in {@code directory}, a path on the disk. */
    StorageEngine open(String directory);
  }

  private final Disk disk;
  private final EngineListing listing;
  private final Opener opener;
  private final LongSupplier recorded;

  // The number of the current engine. This field is owned by the lane that is working on the
  // incoming snapshot: either the snapshot lane or the apply lane.
  private volatile long current;
  private volatile long next;

  // Set before the kernel is opened.
  private @Nullable MemberIdentity imageOwner;

  /**
   * Manages the engine directories on {@code disk}. The member directory must exist already.
   *
   * @param recorded supplies the index of the last snapshot that the log has recorded as installed.
   *     The log begins after that index. The supplier is called at startup if there is a complete
   *     engine
   */
  public EngineDirectories(Disk disk, Opener opener, LongSupplier recorded) {
    this.disk = disk;
    this.listing = new EngineListing(disk);
    this.opener = opener;
    this.recorded = recorded;
  }

  /**
   * Finds the engine in use, opens it, and removes the leftover files of other engines.
   *
   * @throws MemberDirectory.IdentityLost if {@code CURRENT} is missing or malformed
   * @throws StorageException.Damaged if {@code CURRENT} may name the wrong engine
   */
  public StorageEngine open() throws IOException {
    prepare();
    listing.requireCertain(current);
    return opener.open(listing.make(current));
  }

  /** Opens the engine in an existing directory, from any thread, and changes no other engine. */
  public StorageEngine openForExamination(String directory) throws IOException {
    if (!disk.exists(directory)) {
      throw new StorageException.Damaged("the directory '" + directory + "' is missing");
    }
    return opener.open(directory);
  }

  /** Does the work of {@link #open} except for opening the engine. This method is idempotent. */
  public void prepare() throws IOException {
    current = listing.readCurrent().number();
    long complete = findComplete();
    if (complete > current && isRecorded(complete)) {
      putInUse(complete);
    }
    boolean isInDoubt = listing.isInDoubt(current);
    // If CURRENT may name the wrong engine, skip the cleanup below. Make an exception for an engine
    // that is marked as damaged: it will be rebuilt from a snapshot, and the code below prepares
    // the directory for that snapshot.
    if (isInDoubt && !isMarkedDamaged(current)) {
      return;
    }
    if (!isInDoubt) {
      listing.confirm(current);
    }
    // The engines up to this number may hold the member's data.
    long used = Math.max(current, listing.findConfirmed().orElse(current));
    listing.discardMigrated(used);
    if (complete > used) {
      listing.removeDirectory(complete);
    }
    for (long number : listing.list(DIRECTORY)) {
      if (number < current && !isInDoubt && !isMarkedDamaged(number)) {
        listing.removeDirectory(number);
      }
    }
    for (long number : listing.list(EngineListing.DAMAGED)) {
      if (number > used) {
        // A damaged CURRENT named this engine. The mark must not condemn a future one.
        disk.remove(directory(number) + EngineListing.DAMAGED);
      }
    }
    for (long number : listing.list(COMPLETE)) {
      disk.remove(directory(number) + COMPLETE);
    }
    listing.sync();
    next =
        listing.list(DIRECTORY).stream()
            .filter(number -> number > used)
            .findFirst()
            .orElse(isInDoubt ? used + 1 : NONE);
  }

  /**
   * Makes the member keep an image of its key index. An image is useful only with a durable engine.
   */
  public void keepIndexImage(MemberIdentity member) {
    imageOwner = member;
  }

  @Override
  public Optional<ImageLocation> imageLocation() {
    return Optional.ofNullable(imageOwner)
        .map(
            id -> new ImageLocation.Owner(id.clusterId(), id.memberId(), id.incarnation(), current))
        .map(owner -> new ImageLocation(disk, owner));
  }

  /** The directory of the engine in use. */
  public String current() {
    return directory(current);
  }

  @Override
  public boolean hasNext() {
    try {
      return next != NONE && disk.exists(directory(next));
    } catch (IOException e) {
      throw failed("look up the directory '" + directory(next) + "'", e);
    }
  }

  @Override
  public StorageEngine openNext() {
    try {
      if (next == NONE) {
        next = current + 1;
      }
      return opener.open(listing.make(next));
    } catch (IOException e) {
      throw failed("create a directory for the next engine", e);
    }
  }

  @Override
  public void discardNext() {
    if (next == NONE) {
      return;
    }
    try {
      disk.remove(directory(next) + COMPLETE);
      listing.removeDirectory(next);
    } catch (IOException e) {
      throw failed("remove the directory '" + directory(next) + "'", e);
    }
  }

  @Override
  public long freeBytes() {
    try {
      return disk.freeBytes();
    } catch (IOException e) {
      throw failed("determine the free space", e);
    }
  }

  @Override
  public void completeNext(long appliedIndex) {
    try {
      SmallFile.replace(disk, directory(next) + COMPLETE, "applied " + appliedIndex + "\n");
    } catch (IOException e) {
      throw failed("mark '" + directory(next) + "' as complete", e);
    }
  }

  @Override
  public Runnable switchToNext() {
    InvariantViolation.check(next > current, "a snapshot is complete before it is installed");
    long former = current;
    try {
      putInUse(next);
      disk.remove(directory(next) + COMPLETE);
    } catch (IOException e) {
      throw failed("switch to the engine in '" + directory(next) + "'", e);
    }
    next = NONE;
    return () -> {
      try {
        listing.removeDirectory(former);
      } catch (IOException e) {
        throw failed("remove the directory '" + directory(former) + "'", e);
      }
    };
  }

  private void putInUse(long number) throws IOException {
    listing.replaceCurrent(new EngineListing.Current(number, null));
    current = number;
  }

  private long findComplete() throws IOException {
    List<Long> numbers = listing.list(COMPLETE);
    return numbers.isEmpty() ? NONE : numbers.getLast();
  }

  private boolean isMarkedDamaged(long number) throws IOException {
    return disk.exists(directory(number) + EngineListing.DAMAGED);
  }

  /**
   * Whether the log records the snapshot in engine {@code number} as installed. The result is
   * always false if that engine's completion marker is damaged. If the snapshot was in fact
   * installed, the member is left with its previous engine, which is too old for the log and will
   * be rebuilt.
   */
  private boolean isRecorded(long number) throws IOException {
    try {
      return SmallFile.read(disk, directory(number) + COMPLETE)
          .strip()
          .equals("applied " + recorded.getAsLong());
    } catch (SmallFile.TooLarge damaged) {
      return false;
    }
  }

  private static StorageException failed(String what, IOException cause) {
    return new StorageException.Failed("cannot " + what + ": " + cause.getMessage(), cause);
  }
}
