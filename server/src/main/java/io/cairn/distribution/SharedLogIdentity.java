// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.distribution.config.ServerConfig;
import io.cairn.kernel.directory.EngineSwap;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.restore.Restoration;
import io.cairn.restore.Seed;
import io.cairn.spi.consensus.SeedableLogPlugin;
import io.cairn.spi.consensus.SeedableLogPlugin.Seen;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import jakarta.inject.Inject;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides under which ids a member uses a shared log. No case discards the member's keys, because
 * they may be the last copy, and a refusal leaves the directory as it was.
 *
 * <table>
 *   <caption>What a start does</caption>
 *   <tr><th>directory</th><th>log</th><th>ordinary start</th><th>forced start</th></tr>
 *   <tr><td>empty</td><td>exists</td><td>joins</td><td>joins</td></tr>
 *   <tr><td>empty</td><td>missing</td><td>creates, unless told to join</td><td>refuses</td></tr>
 *   <tr><td>has data</td><td>its own</td><td>continues</td><td>continues</td></tr>
 *   <tr><td>has data</td><td>another</td><td>waits</td><td>refuses</td></tr>
 *   <tr><td>has data</td><td>missing</td><td>waits</td><td>seeds a new cluster</td></tr>
 * </table>
 *
 * <p>The consensus engine creates a seeded log later. A start that is interrupted before that finds
 * the log missing again, and repeats all steps.
 */
final class SharedLogIdentity {
  /** Opens the storage engine in a directory of the member. */
  interface EngineOpener {
    StorageEngine open(String directory) throws IOException;
  }

  private final ServerConfig config;
  private final Disk disk;
  private final Rng rng;
  private final TimeSource time;
  private final EventLog log;
  private final MemberDirectory directory;
  private final SharedLogMarks marks;

  @Inject
  SharedLogIdentity(ServerConfig config, Disk disk, Rng rng, TimeSource time, EventLog log) {
    this.config = config;
    this.disk = disk;
    this.rng = rng;
    this.time = time;
    this.log = log;
    this.directory = new MemberDirectory(disk, config.dataDir().toString());
    this.marks = new SharedLogMarks(disk, config.dataDir().toString());
  }

  /** Returns the cluster of a member with an empty directory. */
  long clusterToJoin(SharedLogPlugin plugin, PluginContext context, CompletableFuture<?> stop)
      throws StartException {
    boolean isForced = config.cluster().forceNew();
    boolean mayCreate = !isForced && !config.cluster().origin().joins();
    if (mayCreate || !(plugin instanceof SeedableLogPlugin seedable)) {
      return plugin.openCluster(context, stop);
    }
    return seedable
        .findCluster(context, stop)
        .orElseThrow(() ->
            isForced
                ? noSeed()
                : new StartException(
                    "--initial-cluster-state=existing is set, but the database has no such store;"
                        + " check the database and the schema, or start this member again when the"
                        + " first member is ready"));
  }

  /**
   * Prepares a start with {@code --force-new-cluster}, and returns the identity to start with.
   *
   * @param cluster the cluster of the log; empty if the log is missing
   * @param durable whether the storage backend keeps its data across restarts
   */
  MemberIdentity force(
      MemberIdentity found,
      OptionalLong cluster,
      SeedableLogPlugin plugin,
      EngineOpener engines,
      boolean durable)
      throws IOException, StartException {
    if (cluster.isEmpty()) {
      try (StorageEngine engine = engines.open(new EngineSwap(disk, directory).current())) {
        return seed(found, plugin, engine, durable);
      }
    }
    if (cluster.getAsLong() != found.clusterId() || !marks.hasUsedSharedLog()) {
      throw new StartException(
          "--force-new-cluster never overwrites a store, and the schema holds that of cluster %x; name a new schema"
              .formatted(cluster.getAsLong()));
    }
    return found;
  }

  /** Gives a removed member a new id. Its data is still a valid earlier state of the store. */
  MemberIdentity renewIfRemoved(MemberIdentity found) throws IOException {
    if (!marks.isRemoved()) {
      return found;
    }
    log.info("this member was removed from its cluster; joining again under a new id");
    return rename(found.withIds(found.clusterId(), newId()));
  }

  /** Makes the next start use the id under which an operator has added this member. */
  void adopt(MemberIdentity current, long id) throws IOException {
    // Another directory may have taken this id, and have been lost before its member was ready.
    // The log accepts only a higher boot counter than it has seen.
    long boot = Math.max(current.boot(), TimeUnit.MILLISECONDS.toSeconds(time.wallMillis()));
    directory.reidentify(current.withIds(current.clusterId(), id).withBoot(boot));
  }

  private MemberIdentity seed(
      MemberIdentity found, SeedableLogPlugin plugin, StorageEngine engine, boolean durable)
      throws IOException, StartException {
    StoredNumbers stored;
    try (StorageView view = engine.view()) {
      stored = StoredNumbers.of(view);
    }
    boolean wasShared = marks.hasUsedSharedLog();
    Optional<Seen> seen = wasShared ? plugin.findSeen(disk) : Optional.empty();
    boolean isWhole = seen.filter(known -> known.index() <= stored.appliedIndex()).isPresent();
    if (stored.appliedTerm() == Restoration.TERM && (wasShared ? isWhole : found.boot() == 1)) {
      // No client has used this state since its restore, which has already chosen the revision.
      MemberIdentity restored = rename(found.withIds(newId(), found.memberId()));
      plugin.detach(disk, new Seen(stored.appliedIndex(), stored.revision()));
      return restored;
    }
    boolean hasData = durable && stored.appliedIndex() > 0;
    if (!isWhole || !hasData) {
      requireAcceptedLoss(stored, seen, hasData);
    }
    // The new cluster id comes first, so that the former log never continues the changed state.
    MemberIdentity founder = rename(found.withIds(newId(), newId()));
    long revision = Seed.rewrite(engine, founder.memberId(), seen.map(Seen::revision).orElse(0L));
    plugin.detach(disk, new Seen(stored.appliedIndex(), revision));
    log.warn(
        "creating a new cluster from this member's data; earlier revisions are marked as compacted",
        field("kept-revision", stored.revision()),
        field("new-revision", revision));
    return founder;
  }

  private void requireAcceptedLoss(StoredNumbers stored, Optional<Seen> seen, boolean hasData)
      throws IOException, StartException {
    boolean wasShared = marks.hasUsedSharedLog();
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
            .formatted(config.dataDir(), stored.revision(), stored.appliedIndex(), reached);
    if (hasData && config.values().isTrue("accept-data-loss")) {
      log.warn("continuing because of --accept-data-loss", field("loss", loss));
      return;
    }
    throw new StartException(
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
    marks.clearRemoval();
    return next;
  }

  private long newId() {
    return rng.next() | 1;
  }

  private StartException noSeed() {
    return new StartException(
        "--force-new-cluster creates the store from this member's data, but '%s' has none; check --data-dir, or omit the option to create an empty store"
            .formatted(config.dataDir()));
  }
}
