// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import io.cairn.environment.ProcessLimits;
import io.cairn.spi.storage.StorageOptions;

/**
 * Divides the file descriptors of the process among their uses. A member that runs out of
 * descriptors exits, because it cannot write its files. The server therefore reserves all
 * descriptors that it may need, and clients get the remainder.
 *
 * @param clients how many connections clients may have
 * @param peers how many connections other members may open to this member
 * @param engineFiles how many data files a storage engine may keep open
 */
record FileDescriptorBudget(int clients, int peers, int engineFiles) {
  /**
   * The file descriptors reserved for the JVM, its libraries, event loops and the event log. About
   * 90 are in use after startup.
   */
  private static final int PROCESS = 128;

  /**
   * The file descriptors reserved for the log. While a snapshot is being sent, 512 MiB of log
   * segments may accumulate. The reserve is enough for these segments, plus preallocated segments
   * and concurrent syncs.
   */
  private static final int LOG = 48;

  /**
   * The maximum number of open engines. One engine serves requests while its replacement is built
   * from a snapshot.
   */
  private static final int ENGINES = 2;

  /**
   * The descriptors that an engine needs in addition to its data files: locks, directories, and
   * files being written.
   */
  private static final int ENGINE_OWN = 24;

  /**
   * RocksDB has a file for about 8 MB of records, and reopens it for a read if it cannot stay open.
   */
  private static final int ENGINE_FILES_MAX = 8192;

  /**
   * Enough for the clients of a default budget. The engines get half of the descriptors above it.
   */
  private static final int AMPLE = 10_000;

  /** Outgoing peer connections: three per member, plus attempts to reach a new address. */
  private static final int DIALED = 32;

  /**
   * The minimum number of descriptors for peer connections. A cluster of five needs three
   * connections for each of four peers, and that number is doubled to allow for reconnects.
   */
  private static final int PEERS_MIN = 24;

  private static final int PEERS_MAX = 256;
  private static final int CLIENTS_MIN = 16;

  /** Engine files and peer connections each get at least 1/SHARE of the descriptors. */
  private static final int SHARE = 16;

  /**
   * Returns the budget for this process. It assumes that the process runs nothing but the server.
   */
  static FileDescriptorBudget ofThisProcess() {
    return of(ProcessLimits.openFiles());
  }

  /**
   * Divides {@code openFilesMax} file descriptors among their uses. If there are too few, no
   * descriptors are left for clients.
   */
  static FileDescriptorBudget of(long openFilesMax) {
    int engineFiles =
        Math.clamp(
            Math.max(openFilesMax / SHARE, (openFilesMax - AMPLE) / (2 * ENGINES)),
            StorageOptions.OPEN_FILES_MIN,
            ENGINE_FILES_MAX);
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
   * @throws StartFailure with the number of missing descriptors
   */
  void requireEnough() throws StartFailure {
    if (clients < CLIENTS_MIN) {
      throw new StartFailure(
          ("the limit of open files is %d, but a member needs %d; raise it with "
                  + "LimitNOFILE= in the systemd unit, or ulimit -n")
              .formatted(
                  ProcessLimits.openFiles(),
                  reserved(StorageOptions.OPEN_FILES_MIN, PEERS_MIN) + CLIENTS_MIN));
    }
  }
}
