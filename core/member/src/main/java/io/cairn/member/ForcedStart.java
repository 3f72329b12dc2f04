// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.ClusterDescription;
import io.cairn.kernel.cluster.Joiner;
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
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.network.MemberNetwork;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Carries out {@code --force-new-cluster} on a member of a quorum (decision 075). */
final class ForcedStart {
  private final MemberSettings settings;
  private final ForceOption option;
  private final DataDirectory home;
  private final Founders founders;
  private final Joiner.Environment join;
  private final MemberNetwork network;
  private final TimeSource time;
  private final Rng rng;
  private final EventLog log;

  @Inject
  ForcedStart(
      MemberSettings settings,
      ForceOption option,
      DataDirectory home,
      Founders founders,
      Joiner.Environment join,
      MemberNetwork network,
      TimeSource time,
      Rng rng,
      EventLog log) {
    this.settings = settings;
    this.option = option;
    this.home = home;
    this.founders = founders;
    this.join = join;
    this.network = network;
    this.time = time;
    this.rng = rng;
    this.log = log;
  }

  /** Asks the peers. The result completes when the start of consensus will take over. */
  CompletableFuture<?> prepare(Kernel kernel, Consensus consensus, Steps steps) throws IOException {
    MemberIdentity self = home.identity();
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
            time.wallMillis(),
            kernel.members(),
            stored);
    if (!takeover.isMember()) {
      home.learn(steps, StartAction.Fact.UNLISTED);
    }
    if (stored.isRejected()) {
      option.requireAcceptedLoss(
          "the cluster has refused this data directory as an older copy, or has removed its"
              + " member");
    }
    List<String> contacts = founders.known().contacts();
    var inquiry = new TakeoverInquiry(takeover, network, join, contacts);
    boolean hasServed =
        kernel.members().membership().findMember(self.memberId()).stream()
            .anyMatch(member -> !member.clientUrls().isEmpty());
    return steps.then(
        steps.untilEnd(inquiry.start()),
        peers -> {
          if (!hasServed) {
            home.learn(
                steps,
                StartAction.Fact.UNPUBLISHED,
                contacts.stream()
                    .filter(url -> inquiry.hasOtherCluster(url, self.clusterId()))
                    .toList());
          }
          Optional<String> objection = takeover.findObjection(peers);
          if (objection.isPresent()) {
            throw option.refuse(objection.get());
          }
          engine.force(takeover.changes());
          announce(takeover, peers, stored);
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
