// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Member;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Creates the founding members of a cluster and their logs, as the distribution's server would. */
public interface ClusterFounding {
  /**
   * The founding members of a cluster.
   *
   * @param self the id of this member
   * @param members all founding members, in the order in which they appear in the log
   */
  record Founders(long self, List<Member> members) {
    /** Copies the list. */
    public Founders {
      members = List.copyOf(members);
    }
  }

  /**
   * The operator's description of the cluster, as in the server's options.
   *
   * @param name the member's name
   * @param cluster all members, as {@code name=url,...}
   * @param token distinguishes clusters with the same addresses
   * @param advertisedPeerUrls the member's own peer URLs
   */
  record Origin(String name, String cluster, String token, String advertisedPeerUrls) {}

  /**
   * Returns the founding members that a server derives from these options.
   *
   * @throws ToolException if the options contradict each other. The message is the same as the
   *     server's
   */
  Founders decide(Origin origin) throws ToolException;

  /**
   * Checks the place of a directory that a restore is about to create. By default, any place will
   * do.
   *
   * @param option {@code data-dir} or {@code wal-dir}
   * @throws ToolException if the restored data would be lost there
   */
  default void checkPlace(String option, Path directory, EventLog log) throws ToolException {}

  /**
   * Places the log of a new member in {@code directory}, as the server's option {@code --wal-dir}
   * does. Called before {@link #beginLog}.
   *
   * @throws ToolException if the directory cannot be used
   */
  void placeLog(Path dataDir, Disk disk, Path directory) throws ToolException;

  /**
   * Creates the log of a member whose engine has applied all entries up to {@code point}. The log
   * is durable when this returns.
   *
   * @param disk the data directory
   * @throws ToolException if the log cannot be written
   */
  void beginLog(Disk disk, MemberIdentity self, AppliedPoint point, EventLog log)
      throws ToolException;

  /**
   * Returns a founding that creates the log of the named consensus engine.
   *
   * @param name empty for the distribution's default engine
   * @param pluginsDir the directory of drop-in jars; if empty, the server's default
   * @throws ToolException if there is no such engine
   */
  default ClusterFounding withConsensus(String name, Optional<Path> pluginsDir)
      throws ToolException {
    if (!name.isEmpty()) {
      throw new ToolException(
          "this distribution has no choice of consensus engines; omit --consensus");
    }
    return this;
  }
}
