// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;

/**
 * Creates the directory of a member that starts with restored content.
 *
 * <p>This class writes {@code member/RESTORING} first, then the engine and the log, and finally
 * {@code FORMAT}. A member needs {@code FORMAT} to start. So either the directory is complete, or
 * the member refuses to start and reports that the restore was interrupted.
 *
 * <p><b>Failure.</b> {@link IOException} if the directory cannot be written.
 */
@OnLane("caller")
public final class NewDirectory {
  static final String RESTORING = "RESTORING";

  private static final String MARK = MemberDirectory.MEMBER + "/" + RESTORING;

  private final Disk disk;
  private final MemberDirectory directory;
  private final EngineListing listing;

  /** Prepares to create {@code directory} on {@code disk}, which must be empty. */
  public NewDirectory(Disk disk, MemberDirectory directory) {
    this.disk = disk;
    this.directory = directory;
    this.listing = new EngineListing(disk);
  }

  /** Begins the restore, and returns the path of an empty directory for the engine. */
  public String begin() throws IOException {
    disk.createDirectories(MemberDirectory.MEMBER);
    disk.syncDirectory("");
    SmallFile.replace(disk, MARK, "");
    return listing.make(MemberDirectory.FIRST_ENGINE);
  }

  /**
   * Completes the directory, so that the member can start. The engine and the log must be closed
   * and durable.
   */
  public void complete(MemberIdentity identity) throws IOException {
    disk.syncDirectory(EngineListing.directory(MemberDirectory.FIRST_ENGINE));
    directory.completeRestored(identity);
    disk.remove(MARK);
    disk.syncDirectory(MemberDirectory.MEMBER);
  }

  /** Removes an incomplete directory. Everything in it must be closed. */
  public void discard() throws IOException {
    listing.remove(MemberDirectory.MEMBER);
  }
}
