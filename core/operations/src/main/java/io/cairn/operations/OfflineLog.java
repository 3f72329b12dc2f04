// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations;

import io.cairn.environment.SplitMixRng;
import io.cairn.environment.SystemTime;
import io.cairn.kernel.OfflineReplica;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.consensus.ReplayableLogPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The plugins that read the log of a stopped member, and their options. The methods may change the
 * directory, as a start does, so they are for copies.
 */
public record OfflineLog(
    ConsensusPlugin consensus, Optional<AccessPlugin> access, Settings settings) {
  // The options require timing values, but those do not affect the files.
  private static final int HEARTBEAT_MILLIS = 100;
  private static final int ELECTION_MILLIS = 1_000;

  /** The options with which a tool creates or opens the log of a member. */
  public static ConsensusOptions optionsOf(MemberIdentity self) {
    return new ConsensusOptions(
        self.clusterId(),
        self.memberId(),
        self.incarnation(),
        self.boot(),
        List.of(),
        HEARTBEAT_MILLIS,
        ELECTION_MILLIS,
        true,
        ELECTION_MILLIS,
        0,
        0,
        0,
        false,
        true);
  }

  /** Returns the index of the last entry that the log has replaced by a snapshot or cut off. */
  public long truncatedIndex(Disk disk, MemberIdentity self, EventLog log) {
    return replayable().truncatedIndex(PluginContext.of(settings, disk, log), optionsOf(self));
  }

  /**
   * Applies the entries that {@code engine} lacks.
   *
   * @throws ConsensusException if the log is missing or unreadable
   */
  public void replay(Disk disk, MemberIdentity self, StorageEngine engine, EventLog log)
      throws IOException {
    ReplayableLogPlugin plugin = replayable();
    if (!plugin.stoppedMember().hasLog(disk)) {
      throw new ConsensusException(
          ConsensusException.Kind.LOG,
          "there are no log files in '%s'; the log is in a database, or lost"
              .formatted(MemberDirectory.WAL));
    }
    AppliedPoint applied;
    try (StorageView view = engine.view()) {
      applied = OfflineReplica.appliedPoint(view);
    }
    TimeSource time = new SystemTime();
    PluginContext context =
        PluginContext.of(
            settings, disk, log, time, OfflineReplica.NO_LANES, new SplitMixRng(time.nanos()));
    try (OfflineReplica replica = new OfflineReplica(engine, time, log)) {
      plugin.replayLog(
          context,
          optionsOf(self),
          applied,
          () ->
              replica.recover(
                  access
                      .map(each -> each.create(context).control())
                      .orElseGet(AccessControl::open)));
      replica.flush();
    }
  }

  private ReplayableLogPlugin replayable() {
    if (consensus instanceof ReplayableLogPlugin plugin) {
      return plugin;
    }
    throw new ConsensusException(
        ConsensusException.Kind.LOG,
        "the consensus engine '%s' reads its log only in a running member"
            .formatted(consensus.descriptor().name()));
  }
}
