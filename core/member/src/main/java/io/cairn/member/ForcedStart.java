// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.Takeover;
import io.cairn.kernel.cluster.TakeoverInquiry;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.state.State;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ForcibleConsensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.MemberNetwork;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.Collection;
import java.util.Optional;

/** Carries out {@code --force-new-cluster} on a member of a quorum (decision 075). */
final class ForcedStart {
  private final MemberSettings settings;
  private final ForceOption option;
  private final Founders founders;
  private final AutoRejoin rejoin;
  private final MemberNetwork network;
  private final Rng rng;
  private final EventLog log;

  @Inject
  ForcedStart(
      MemberSettings settings,
      ForceOption option,
      Founders founders,
      AutoRejoin rejoin,
      MemberNetwork network,
      Rng rng,
      EventLog log) {
    this.settings = settings;
    this.option = option;
    this.founders = founders;
    this.rejoin = rejoin;
    this.network = network;
    this.rng = rng;
    this.log = log;
  }

  /** Asks the peers, and runs {@code next} once the start of consensus will take over. */
  void prepare(
      Kernel kernel, Consensus consensus, MemberIdentity self, Steps steps, Steps.Step<Kernel> next)
      throws IOException {
    if (!(consensus instanceof ForcibleConsensus engine)) {
      throw new StartRefusal(
          "this consensus engine does not support --force-new-cluster; restore a backup instead");
    }
    State state = kernel.published().state();
    ForcibleConsensus.StoredLog stored =
        engine.readLog(
            new AppliedPoint(
                state.appliedIndex(),
                state.appliedTerm(),
                kernel.members().membership().configuration()));
    var takeover =
        new Takeover(
            self.clusterId(),
            self.memberId(),
            rng.next() | 1,
            rejoin.joinEnvironment().time().wallMillis(),
            kernel.members(),
            stored);
    if (!takeover.isMember()) {
      throw new StartRefusal(
          "--force-new-cluster needs a member of the cluster, but this one's log does not list it;"
              + " use the option on another member, or restore a backup");
    }
    if (stored.isRejected()) {
      option.requireAcceptedLoss("the cluster has found this data directory to be an older copy");
    }
    var inquiry =
        new TakeoverInquiry(
            takeover, network, rejoin.joinEnvironment(), founders.known().contacts());
    steps.after(
        steps.untilEnd(inquiry.start()),
        peers -> {
          Optional<String> objection = takeover.findObjection(peers);
          if (objection.isPresent()) {
            throw option.refuse(objection.get());
          }
          engine.force(takeover.changes());
          announce(takeover, peers, stored);
          next.run(kernel);
        });
  }

  private void announce(
      Takeover takeover, Collection<ClusterDescription> peers, ForcibleConsensus.StoredLog stored) {
    boolean isWhole = takeover.losesNothing(peers) && !settings.start().acceptsDataLoss();
    log.warn(
        isWhole
            ? "taking over as the only member. No acknowledged write is lost, unless this data"
                + " directory is an older copy, or another member has taken over before"
            : "taking over as the only member. Writes that only the silent members have stored are"
                + " lost",
        field("last-index", stored.end().index()),
        field(
            "removed-members",
            takeover.others().stream().map(each -> MemberIds.text(each.id())).toList()),
        field(
            "responding-members",
            peers.stream().map(peer -> MemberIds.text(peer.memberId())).toList()));
  }
}
