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
  public void mark(String cause) throws IOException {
    SmallFile.replace(
        disk, ofCurrent(), cause.substring(0, Math.min(cause.length(), CAUSE_LENGTH_MAX)) + "\n");
  }

  /** Durably removes the current engine's damage marker, if there is one. */
  public void unmark() throws IOException {
    disk.remove(ofCurrent());
    listing.sync();
  }

  /**
   * Reads the cause from the current engine's damage marker. The result is empty if there is no
   * marker.
   */
  public Optional<String> findCause() throws IOException {
    String path = ofCurrent();
    return disk.exists(path) ? Optional.of(SmallFile.read(disk, path).strip()) : Optional.empty();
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

  private String ofCurrent() throws IOException {
    return EngineListing.directory(listing.readCurrent().number()) + EngineListing.DAMAGED;
  }
}
