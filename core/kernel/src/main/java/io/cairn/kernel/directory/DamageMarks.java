// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.util.Optional;

/**
 * Manages the marker files {@code member/engine-<n>.damaged}. Such a file means that the engine
 * must be rebuilt, and contains the cause. The file is needed because startup cannot detect every
 * kind of damage.
 */
@ThreadSafe
public final class DamageMarks {
  private static final int CAUSE_LENGTH_MAX = 1000;

  private final Disk disk;
  private final EngineListing listing;

  /** Creates an instance that manages the damage markers in the data directory on {@code disk}. */
  public DamageMarks(Disk disk) {
    this.disk = disk;
    this.listing = new EngineListing(disk);
  }

  /** Durably marks the current engine as damaged. */
  public void mark(Finding cause) throws IOException {
    mark(current(), cause);
  }

  /** Durably marks the engine in a directory, which a snapshot may be replacing. */
  public void mark(String engine, Finding cause) throws IOException {
    SmallFile.replace(
        disk, engine + EngineListing.DAMAGED, cause.shortened(CAUSE_LENGTH_MAX).format() + "\n");
  }

  /** Durably removes the current engine's damage marker, if there is one. */
  public void unmark() throws IOException {
    unmark(current());
  }

  /** Durably removes the damage marker of the engine in a directory. */
  public void unmark(String engine) throws IOException {
    disk.remove(engine + EngineListing.DAMAGED);
    listing.sync();
  }

  /**
   * Reads the cause from the current engine's damage marker. The result is empty if there is no
   * marker.
   */
  public Optional<Finding> findCause() throws IOException {
    String path = current() + EngineListing.DAMAGED;
    return disk.exists(path)
        ? Optional.of(
            Finding.parse(SmallFile.read(disk, path).stripTrailing(), Repair.Kind.REBUILD))
        : Optional.empty();
  }

  /**
   * Sets aside the damaged engines that have been replaced. {@code repairs} keeps their files for
   * diagnosis.
   */
  public void keepReplaced(Repairs repairs) throws IOException {
    for (long number : listing.list(EngineListing.DAMAGED)) {
      if (number < listing.readCurrent().number()) {
        repairs.keepAside(EngineListing.directory(number));
        disk.remove(EngineListing.directory(number) + EngineListing.DAMAGED);
        listing.sync();
      }
    }
  }

  private String current() throws IOException {
    return EngineListing.directory(listing.readCurrent().number());
  }
}
