// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;

/**
 * Inspects the data directory of a member that is not running, on behalf of a consensus engine.
 *
 * <p>A server uses this interface before creating the engine. Without an implementation, the server
 * assumes that the member has had contact with other members.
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
   * Whether the data directory {@code disk} has a log, even an empty one. The server asks this only
   * about a member that has run before. Such a member must have a log to start. The default
   * implementation leaves that check to the engine.
   */
  default boolean hasLog(Disk disk) throws IOException {
    return true;
  }

  /**
   * Whether a file in the log directory belongs to the engine. An operator may have chosen a
   * directory that contains other files. A member that has acknowledged nothing to its peers may
   * start again with an empty log, and the other files are then kept.
   *
   * @param name the file's name in that directory
   */
  default boolean ownsLogFile(String name) {
    return true;
  }
}
