// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.consensus;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;

/**
 * What a consensus engine knows of a member that is not running, from its data directory.
 *
 * <p>A server asks before it makes the engine. Without an answer it assumes the worst.
 */
@ThreadSafe
@FunctionalInterface
public interface StoppedMember {
  /**
   * Whether the member whose data directory {@code disk} holds has met other members, which then
   * rely on the entries that its log has acknowledged.
   */
  boolean hasMetOthers(Disk disk) throws IOException;

  /**
   * Whether the data directory that {@code disk} holds has a log, even an empty one. The server
   * asks this only about a member that has run, and refuses to start it without a log. The default
   * leaves that check to the engine.
   */
  default boolean hasLog(Disk disk) throws IOException {
    return true;
  }

  /**
   * Whether a file in the folder of the log is the engine's own. An operator may have chosen a
   * folder with other files in it. They stay when a member that has promised nothing begins anew.
   *
   * @param name the file's name in that folder
   */
  default boolean ownsLogFile(String name) {
    return true;
  }
}
