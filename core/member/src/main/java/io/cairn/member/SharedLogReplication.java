// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.cluster.JoinMode;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.directory.EngineSwap;
import io.cairn.kernel.directory.Marks;
import io.cairn.kernel.directory.Marks.Mark;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.restore.Restoration;
import io.cairn.restore.Seed;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.SeedableLogPlugin;
import io.cairn.spi.consensus.SeedableLogPlugin.Seen;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/**
 * An external system keeps the log, and members add themselves to the cluster. No method discards
 * the member's keys, because they may be the last copy, and a refusal leaves the directory as it
 * was.
 */
@Singleton
final class SharedLogReplication implements Replication {
  private final MemberSettings settings;
  private final MemberDirectory directory;
  private final Volume volume;
  private final Marks marks;
  private final Naming naming;
  private final Rng rng;
  private final TimeSource time;
  private final EventLog log;
  private final ConsensusSource.SharedLog shared;
  private boolean isLookedUp;
  private OptionalLong store = OptionalLong.empty();

  @Inject
  SharedLogReplication(
      ConsensusSource consensus,
      MemberSettings settings,
      MemberDirectory directory,
      Volume volume,
      Marks marks,
      Naming naming,
      Rng rng,
      TimeSource time,
      EventLog log) {
    this.settings = settings;
    this.directory = directory;
    this.volume = volume;
    this.marks = marks;
    this.naming = naming;
    this.rng = rng;
    this.time = time;
    this.log = log;
    this.shared = consensus.sharedLog().orElseThrow();
  }

  @Override
  public Optional<String> sharedLogName() {
    return Optional.of(shared.plugin().descriptor().name());
  }

  @Override
  public List<ConfigurationChange> prepareLog(MemberIdentity self) throws IOException {
    marks.write(Mark.SHARED_LOG, shared.plugin().descriptor().name() + "\n");
    return List.of();
  }

  @Override
  public JoinMode joinMode() {
    return JoinMode.MANUAL;
  }

  @Override
  public CompletionStage<Void> start(Kernel kernel) {
    return kernel.startAndRegister(settings.cluster().advertisedPeerUrls());
  }

  @Override
  public void departed() throws IOException {
    marks.write(Mark.REMOVED, "");
    log.info("this member has been removed; at its next start it joins again as a new member");
  }

  boolean isSeedable() {
    return shared.plugin() instanceof SeedableLogPlugin;
  }

  /**
   * Returns the cluster of a seedable log; empty if the log is missing. The first call may block.
   */
  OptionalLong findStore() {
    if (!isLookedUp) {
      store =
          ((SeedableLogPlugin) shared.plugin())
              .findCluster(shared.context(), shared.stopRequested());
      isLookedUp = true;
    }
    return store;
  }

  boolean hasFollowedStore(MemberIdentity found) throws IOException {
    return findStore().equals(OptionalLong.of(found.clusterId())) && marks.has(Mark.SHARED_LOG);
  }

  /**
   * Returns the ids of a new member, and creates the log unless it was found. The call may block.
   */
  Joiner.Ids join() {
    long cluster =
        store.orElseGet(
            () -> shared.plugin().openCluster(shared.context(), shared.stopRequested()));
    return new Joiner.Ids(cluster, naming.newId(rng), List.of());
  }

  /** Gives a removed member a new id. Its data is still a valid earlier state of the store. */
  MemberIdentity renew(MemberIdentity found) throws IOException {
    log.info("this member was removed from its cluster; joining again under a new id");
    return rename(found.withIds(found.clusterId(), naming.newId(rng)));
  }

  /** Makes the next start use the id under which an operator has added this member. */
  void adopt(MemberIdentity current, long id) throws IOException {
    // Another directory may have taken this id, and have been lost before its member was ready.
    // The log accepts only a higher boot counter than it has seen.
    long boot = Math.max(current.boot(), TimeUnit.MILLISECONDS.toSeconds(time.wallMillis()));
    directory.reidentify(current.withIds(current.clusterId(), id).withBoot(boot));
  }

  /**
   * Prepares the member's data as the seed of a missing log, and returns the identity to start
   * with. The consensus engine creates the log later. A start that is interrupted before that
   * repeats all steps.
   */
  MemberIdentity seed(MemberIdentity found, StorageSource storage) throws IOException {
    try (StorageEngine engine =
        storage.opener().open(new EngineSwap(marks.disk(), directory).current())) {
      return seed(found, (SeedableLogPlugin) shared.plugin(), engine, storage.isDurable());
    }
  }

  private MemberIdentity seed(
      MemberIdentity found, SeedableLogPlugin plugin, StorageEngine engine, boolean durable)
      throws IOException {
    Disk disk = marks.disk();
    StoredNumbers stored;
    try (StorageView view = engine.view()) {
      stored = StoredNumbers.of(view);
    }
    boolean wasShared = marks.has(Mark.SHARED_LOG);
    Optional<Seen> seen = wasShared ? plugin.findSeen(disk) : Optional.empty();
    boolean isWhole = seen.filter(known -> known.index() <= stored.appliedIndex()).isPresent();
    if (stored.appliedTerm() == Restoration.TERM
        && (wasShared
            ? isWhole
            : found.boot() == 1 && Seed.isRestored(engine, found.clusterId()))) {
      // No client has used this state since its restore, which has decided about a raise.
      plugin.detach(disk, new Seen(stored.appliedIndex(), stored.revision()));
      // The mark precedes the new id and the count of this start. Otherwise a crash would leave
      // what looks like a used Raft directory.
      marks.write(Mark.SHARED_LOG, plugin.descriptor().name() + "\n");
      return rename(found.withIds(newClusterId(), found.memberId()));
    }
    boolean hasData = durable && stored.appliedIndex() > 0;
    if (!isWhole || !hasData) {
      requireAcceptedLoss(stored, seen, hasData);
    }
    // The new cluster id comes first, so that the former log never continues the changed state.
    MemberIdentity founder = rename(found.withIds(newClusterId(), naming.newId(rng)));
    Seed.rewrite(engine, founder.memberId());
    plugin.detach(disk, new Seen(stored.appliedIndex(), stored.revision()));
    log.warn(
        "creating a new cluster from this member's data",
        field("kept-revision", stored.revision()));
    return founder;
  }

  private void requireAcceptedLoss(StoredNumbers stored, Optional<Seen> seen, boolean hasData)
      throws IOException {
    boolean wasShared = marks.has(Mark.SHARED_LOG);
    String reached =
        seen.map(known ->
                "the member has seen revision %d (index %d)"
                    .formatted(known.revision(), known.index()))
            .orElse(
                wasShared
                    ? "it is unknown which revisions the member has seen"
                    : "the log of its former consensus engine may hold later writes");
    String loss =
        "the storage engine in '%s' ends at revision %d (index %d), but %s"
            .formatted(volume.path(), stored.revision(), stored.appliedIndex(), reached);
    if (hasData && settings.start().acceptsDataLoss()) {
      log.warn("continuing because of --accept-data-loss", field("loss", loss));
      return;
    }
    throw new StartRefusal(
        "--force-new-cluster may lose acknowledged writes: %s. %s. %s"
            .formatted(
                loss,
                wasShared
                    ? "Use another member, an archive or a backup, or a new member that has loaded"
                        + " the former schema"
                    : "Start it with that engine, and move the store with 'etcdctl snapshot save'"
                        + " and 'cairnutl snapshot restore'",
                hasData
                    ? "To continue with this data, add --accept-data-loss"
                    : "This directory has kept no writes, so --accept-data-loss does not apply"));
  }

  private MemberIdentity rename(MemberIdentity next) throws IOException {
    directory.reidentify(next);
    marks.clear(Mark.REMOVED);
    return next;
  }

  private long newClusterId() {
    return rng.next() | 1;
  }
}
