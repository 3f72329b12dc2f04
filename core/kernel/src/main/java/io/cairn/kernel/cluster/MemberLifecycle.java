// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import io.cairn.internal.ApiVersion;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.ForcibleConsensus;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.network.PeerNetwork;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the background tasks for cluster membership. They pass peer URLs to the network, publish
 * this member's attributes, serve the cluster description, and detect this member's removal. On the
 * leader, they also negotiate versions.
 */
@ThreadSafe
public final class MemberLifecycle {
  private final ServiceContext context;
  private final MemberRegistry members;
  private final PeerNetwork network;
  private final JoinMode joinMode;
  private final PeerAddressUpdater reach;
  private final RemovalDetector removalDetector;
  private final AttributesPublisher attributesPublisher;
  private final VersionAgreement agreement;
  private final @Nullable SelfPromotion promotion;

  /**
   * Creates the instance, which immediately starts serving the cluster description. The member
   * registry must already have been recovered.
   *
   * @param incarnation identifies this member's data directory
   * @param labels what this member announces in addition to its features
   * @param isSound whether this member's engine is free of known damage
   */
  public MemberLifecycle(
      ServiceContext context,
      MemberRegistry members,
      RevisionRaise raise,
      PeerNetwork network,
      long incarnation,
      JoinMode joinMode,
      List<String> labels,
      ClusterFacade cluster,
      BooleanSupplier isSound) {
    this.context = context;
    this.members = members;
    this.network = network;
    this.joinMode = joinMode;
    KernelOptions options = context.options();
    this.reach = new PeerAddressUpdater(network, options.memberId(), members);
    this.removalDetector = new RemovalDetector(context, this::describe, network, incarnation);
    this.attributesPublisher =
        new AttributesPublisher(
            new Command.MemberAttributes(
                options.memberId(),
                options.cluster().name(),
                options.cluster().clientUrls(),
                ApiVersion.SERVER,
                members.newestLevel()),
            () -> FirstUse.confirm(labels, context, members),
            context.proposer(),
            raise::complete,
            context.tasks(),
            context.log(),
            () -> !members.membership().members().isEmpty(),
            this::unreached);
    this.agreement =
        new VersionAgreement(
            members, context.memberStatus(), context.proposer(), context.tasks(), context.log());
    context
        .statePublisher()
        .listen((before, after) -> {
          if (after.store() != before.store()) {
            attributesPublisher.snapshotInstalled();
          }
        });
    members.listen(reach);
    members.listen(removalDetector);
    network.describe(() -> describe().encode());
    if (joinMode != JoinMode.MANUAL) {
      network.respondToJoins(new JoinService(context, members, network, cluster, isSound));
    }
    this.promotion =
        joinMode == JoinMode.VOTER ? new SelfPromotion(context, members, network, cluster) : null;
  }

  private ClusterDescription describe() {
    Optional<ClusterDescription.Standing> standing =
        context.consensus() instanceof ForcibleConsensus engine
            ? Optional.of(
                new ClusterDescription.Standing(
                    engine.logEnd(),
                    engine.status().leadership().leader() != 0,
                    0,
                    removalDetector.replays(),
                    !removalDetector.refusers().isEmpty()))
            : Optional.empty();
    KernelOptions options = context.options();
    return new ClusterDescription(
        options.clusterId(),
        options.memberId(),
        members.membership(),
        joinMode,
        standing,
        members.forcedRemovals());
  }

  /** Passes the recovered peer URLs to the network. Call it before consensus starts. */
  public void prepare() {
    reach.start(members.membership(), context.options().cluster().joinedMembers());
    removalDetector.changed(Membership.EMPTY, members.membership());
  }

  /**
   * Starts the background membership tasks. Call this method after consensus has started.
   *
   * @param contacts the peer URLs of other members, as configured
   * @return a future that completes, on a lane, when this member's attributes have been published.
   *     If this member is a learner that requests promotion, the future also waits for the
   *     promotion
   */
  public CompletableFuture<Void> start(List<String> contacts) {
    agreement.start();
    removalDetector.start(contacts);
    CompletableFuture<Void> published = attributesPublisher.start().thenCompose(_ -> confirm());
    // Startup is not complete until the learner has been promoted. A learner refuses writes, and
    // many clients would not retry on another member.
    return promotion == null ? published : published.thenCompose(_ -> promotion.start());
  }

  /** A survivor starts its network last, but those that it has removed must hear of it first. */
  private CompletableFuture<Void> confirm() {
    if (network instanceof MemberNetwork early) {
      early.describeUntilStart(describe().encode());
    }
    return removalDetector.confirm();
  }

  /** Reports the clusters that have split from this one. */
  public RivalReport rivals() {
    return removalDetector.rivals();
  }

  /**
   * Adds this member to a cluster that uses a shared log, and starts the background membership
   * tasks.
   *
   * @return a future that completes, on a lane, when this member's attributes have been published
   */
  public CompletableFuture<Void> register(List<String> peerUrls) {
    return new SelfRegistration(context, members, peerUrls)
        .start()
        .thenCompose(_ -> start(List.of()));
  }

  private List<String> unreached() {
    return members.membership().members().stream()
        .filter(member -> member.id() != context.options().memberId())
        .filter(member -> network.connectedNanos(member.id()) == PeerNetwork.DISCONNECTED)
        .map(member ->
            (member.name().isEmpty() ? MemberIds.text(member.id()) : member.name())
                + "="
                + String.join(",", member.peerUrls()))
        .toList();
  }

  /**
   * Returns a future that completes, on a lane, when this member has been removed and must stop.
   */
  public CompletableFuture<Departure> departed() {
    return removalDetector.departed();
  }
}
