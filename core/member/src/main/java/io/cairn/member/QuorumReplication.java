// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.JoinMode;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.store.Member;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A majority of the members keeps the log, and each relies on the others' directories. */
final class QuorumReplication implements Replication {
  private final MemberSettings settings;
  private final Volume volume;
  private final Founders founders;
  private final Naming naming;
  private final EventLog log;

  @Inject
  QuorumReplication(
      MemberSettings settings, Volume volume, Founders founders, Naming naming, EventLog log) {
    this.settings = settings;
    this.volume = volume;
    this.founders = founders;
    this.naming = naming;
    this.log = log;
  }

  @Override
  public Optional<String> sharedLogName() {
    return Optional.empty();
  }

  @Override
  public List<ConfigurationChange> prepareLog(MemberIdentity self) throws IOException {
    volume.prepareLog();
    return founders.known().firstEntries(self);
  }

  @Override
  public JoinMode joinMode() {
    if (!settings.upkeep().autoRejoin()) {
      return JoinMode.MANUAL;
    }
    return settings.start().learnerServesReads() ? JoinMode.LEARNER : JoinMode.VOTER;
  }

  @Override
  public CompletionStage<Void> start(Kernel kernel) throws IOException {
    List<Member> members = kernel.members().membership().members();
    long self = kernel.memberStatus().memberId();
    IgnoredFlagsWarning.warn(settings.cluster(), self, members, new PeerUrlMatch(naming), log);
    if (rejoins()) {
      warnAboutOptions(founders.known(), members);
    }
    return kernel.start(founders.known().contacts());
  }

  @Override
  public void departed() {
    // The peers remember the removal, and refuse this directory.
  }

  /** Warns about options that would prevent this member from rejoining. */
  private void warnAboutOptions(Bootstrap bootstrap, List<Member> members) {
    if (!bootstrap.peerUrls().stream().allMatch(url -> url.startsWith("https:"))) {
      log.warn(
          "--auto-rejoin requires https peer URLs and --peer-client-cert-auth; set both"
              + " on every member, or requests to join will be refused");
    }
    if (bootstrap.contacts().isEmpty() && members.size() > 1) {
      log.warn(
          "--initial-cluster names no other member, so this member would bootstrap a"
              + " second cluster if it lost its data directory; add the other members to that"
              + " option");
    }
  }
}
