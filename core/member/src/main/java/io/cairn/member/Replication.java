// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.JoinMode;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.ConfigurationChange;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The differences between a member of a quorum and a member on a shared log. */
sealed interface Replication permits QuorumReplication, SharedLogReplication {
  /** The name of the consensus engine, if its log is shared. */
  Optional<String> sharedLogName();

  /** Prepares the directory for the log, and returns the entries with which a new log begins. */
  List<ConfigurationChange> prepareLog(MemberIdentity self) throws IOException;

  /** How this member takes part in automatic membership changes. */
  JoinMode joinMode();

  /** Whether a member that has lost its log asks its peers for a new id. */
  default boolean rejoins() {
    return joinMode() != JoinMode.MANUAL;
  }

  /**
   * Starts the kernel. The stage completes when the cluster has applied the member's attributes.
   */
  CompletionStage<Void> start(Kernel kernel) throws IOException;

  /** Called when a member stops because it has been removed. */
  void departed() throws IOException;
}
