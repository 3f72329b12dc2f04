// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import io.cairn.environment.ProcessLimits;
import io.cairn.spi.storage.StorageOptions;

/**
 * Divides the file descriptors of the process among their uses. A member that runs out of
 * descriptors exits, because it cannot write its files. So clients get only the descriptors that
 * the rest of the server never needs.
 *
 * @param clients how many connections clients may have
 * @param peers how many connections other members may open to this member
 * @param engineFiles how many data files a storage engine may keep open
 */
record FileDescriptorBudget(int clients, int peers, int engineFiles) {
  /**
   * Descriptors for the JVM, its libraries, event loops and the event log; about 90 after startup.
   */
  private static final int PROCESS = 128;

  /**
   * Descriptors for log segments: enough for 512 MiB of log while a snapshot is sent, plus
   * preallocated segments and the descriptors of overlapping syncs.
   */
  private static final int LOG = 48;

  /** The number of engines that may be open: one serves while the next is built from a snapshot. */
  private static final int ENGINES = 2;

  /**
   * The descriptors that an engine needs in addition to its data files: locks, directories, and
   * files being written.
   */
  private static final int ENGINE_OWN = 24;

  private static final int ENGINE_FILES_MAX = 1000;

  /** Outgoing peer connections: three per member, plus attempts to reach a new address. */
  private static final int DIALED = 32;

  /**
   * The minimum for peer connections: three per peer in a cluster of five, doubled for reconnects.
   */
  private static final int PEERS_MIN = 24;

  private static final int PEERS_MAX = 256;
  private static final int CLIENTS_MIN = 16;

  /** Engine files and peer connections each get 1/SHARE of the descriptors. */
  private static final int SHARE = 16;

  /** Returns the descriptor budget, assuming that the server is the only user of this process. */
  static FileDescriptorBudget ofThisProcess() {
    return of(ProcessLimits.openFiles());
  }

  /** Divides {@code openFilesMax} descriptors. If there are too few, clients get none. */
  static FileDescriptorBudget of(long openFilesMax) {
    int engineFiles =
        Math.clamp(openFilesMax / SHARE, StorageOptions.OPEN_FILES_MIN, ENGINE_FILES_MAX);
    int peers = Math.clamp(openFilesMax / SHARE, PEERS_MIN, PEERS_MAX);
    return new FileDescriptorBudget(
        Math.clamp(openFilesMax - reserved(engineFiles, peers), 0, Integer.MAX_VALUE),
        peers,
        engineFiles);
  }

  private static int reserved(int engineFiles, int peers) {
    return PROCESS + LOG + ENGINES * (ENGINE_OWN + engineFiles) + DIALED + peers;
  }

  /**
   * Fails if there are fewer descriptors than a member needs.
   *
   * @throws StartException with the number of missing descriptors
   */
  void requireEnough() throws StartException {
    if (clients < CLIENTS_MIN) {
      throw new StartException(
          ("the limit of open files is %d, but a member needs %d; raise it with "
                  + "LimitNOFILE= in the systemd unit, or ulimit -n")
              .formatted(
                  ProcessLimits.openFiles(),
                  reserved(StorageOptions.OPEN_FILES_MIN, PEERS_MIN) + CLIENTS_MIN));
    }
  }
}
