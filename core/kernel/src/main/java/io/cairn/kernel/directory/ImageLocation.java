// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.directory;

import io.cairn.spi.environment.Disk;

/**
 * Says where the image of a member's key index is stored, and which engine the image must match.
 *
 * @param disk the disk that holds {@link #PATH}
 * @param owner the member and its engine
 */
public record ImageLocation(Disk disk, Owner owner) {
  /** The path of the image file. */
  public static final String PATH = MemberDirectory.MEMBER + "/INDEX";

  /** The temporary path to which a new image is written. */
  public static final String TEMPORARY = PATH + ".tmp";

  /**
   * Identifies an engine. When a snapshot or a migration replaces a member's engine, the new engine
   * gets a new number.
   *
   * @param engine the number of the engine's directory
   */
  public record Owner(long clusterId, long memberId, long incarnation, long engine) {}
}
