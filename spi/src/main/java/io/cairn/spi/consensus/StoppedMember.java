// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.util.Optional;

/**
 * Inspects a consensus engine's files in the data directory of a stopped member.
 *
 * <p>A server uses this interface before creating the engine. If the engine's plugin provides no
 * implementation, the server assumes that the member has had contact with other members.
 */
@ThreadSafe
@FunctionalInterface
public interface StoppedMember {
  /**
   * Whether the member with the data directory {@code disk} has ever had contact with other
   * members. If so, the other members rely on the entries that this member has acknowledged.
   */
  boolean hasMetOthers(Disk disk) throws IOException;

  /**
   * Whether the data directory {@code disk} has a log, even an empty one. The server calls this
   * method only if the member has run before. Such a member cannot start without its log. The
   * default implementation returns true, which leaves it to the engine to detect a missing log.
   */
  default boolean hasLog(Disk disk) throws IOException {
    return true;
  }

  /**
   * Whether a file in the log directory belongs to the engine. If a member has acknowledged nothing
   * to its peers, it may discard its log and start over. Only the engine's files are deleted in
   * that case, because the operator may keep unrelated files in the same directory.
   *
   * @param name the file's name in that directory
   */
  default boolean ownsLogFile(String name) {
    return true;
  }

  /** The member that has written a log. */
  record LogOwner(long clusterId, long memberId) {}

  /**
   * Reads which member has written the log in {@code directory}. The server asks if a log has
   * outlived its data directory. The result is empty if the owner is unknown, which is the default;
   * the server then leaves the files alone.
   */
  default Optional<LogOwner> findLogOwner(Disk disk, String directory) throws IOException {
    return Optional.empty();
  }
}
