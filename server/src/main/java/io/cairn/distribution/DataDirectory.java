// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.distribution.config.ServerConfig;
import io.cairn.distribution.process.MemoryPlan;
import io.cairn.environment.FileDisk;
import io.cairn.environment.FileFailure;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repairs;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.ConsensusOptions;
import io.cairn.spi.consensus.ConsensusPlugin;
import io.cairn.spi.consensus.SeedableLogPlugin;
import io.cairn.spi.consensus.SharedLogPlugin;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.consensus.StoppedMember.LogOwner;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.plugin.PluginContext;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.files.DirectoryLock;
import io.cairn.spi.store.Member;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The member's data directory while the server runs. It is locked, and verified to belong to this
 * member, cluster and backend.
 */
@Singleton
final class DataDirectory implements AutoCloseable {
  private static final int REQUEST_ELECTIONS = 2;
  private static final int REQUEST_MILLIS = 5_000;

  /** The rate limit for sending snapshots. */
  private static final long SNAPSHOT_BYTES_PER_SECOND_MAX = 1L << 30;

  private final ServerConfig config;
  private final FileDisk disk;
  private final Rng rng;
  private final EventLog log;
  private final Repairs repairs;
  private final AutoRejoin rejoin;
  private final SharedLogIdentity sharedLog;
  private @Nullable DirectoryLock lock;
  private @Nullable MemberIdentity identity;

  /**
   * The stored identity of a new member whose first start has not been recorded yet; otherwise
   * null.
   */
  private @Nullable MemberIdentity unstarted;

  private @Nullable Bootstrap bootstrap;
  private List<Member> joinedMembers = List.of();
  private List<ConfigurationChange> firstEntries = List.of();

  @Inject
  DataDirectory(
      ServerConfig config,
      FileDisk disk,
      Rng rng,
      EventLog log,
      Repairs repairs,
      AutoRejoin rejoin,
      SharedLogIdentity sharedLog) {
    this.sharedLog = sharedLog;
    this.rejoin = rejoin;
    this.config = config;
    this.disk = disk;
    this.rng = rng;
    this.log = log;
    this.repairs = repairs;
  }

  /**
   * Opens the directory, creating it if necessary.
   *
   * @param founding determines the member's ids if the directory has no identity yet
   * @param backend the name of the storage backend
   * @param durable whether the storage backend keeps its data across restarts
   * @param context used to ask the consensus plugin for the cluster's id if the log is shared
   * @param engines opens the storage engine if it has to seed a shared log
   * @throws StartException naming the directory and what is wrong with it
   */
  void open(
      InitialClusterResolver founding,
      String backend,
      boolean durable,
      ConsensusPlugin consensus,
      PluginContext context,
      SharedLogIdentity.EngineOpener engines)
      throws StartException {
    String shown = config.dataDir().toString();
    StoppedMember stoppedMember = consensus.stoppedMember();
    try {
      disk.createDirectories("");
      MemberDirectory directory = directory();
      LogDirectory logDirectory = new LogDirectory(config.dataDir(), disk);
      // Check the directory before locking it. Otherwise a lock file could be left in a directory
      // that is not Cairn's.
      var _ = read(directory);
      disk.createDirectories(MemberDirectory.MEMBER);
      lock = DirectoryLock.acquire(disk.resolve(MemberDirectory.MEMBER));
      repairs.load();
      Optional<MemberIdentity> found = read(directory);
      if (rejoin.replacesMember()) {
        Bootstrap known = founding.known(disk);
        Optional<LogOwner> orphan =
            found.isEmpty()
                ? logDirectory.findOrphan(config.walDir(), stoppedMember)
                : Optional.empty();
        Optional<LogOwner> former =
            found.map(id -> new LogOwner(id.clusterId(), id.memberId())).or(() -> orphan);
        Bootstrap.Outcome ids =
            rejoin.rejoin(known, former, founding.network(), founding.stopRequested());
        if (orphan.isPresent()) {
          logDirectory.linkTo(config.walDir().orElseThrow());
        }
        directory.setAside(
            repairs,
            logDirectory.isLinked() ? Optional.of(stoppedMember::ownsLogFile) : Optional.empty());
        create(ids, backend);
        prepareLog(logDirectory, known);
        return;
      }
      if (found.isPresent() && found.get().boot() > 0) {
        marks()
            .check(
                Optional.of(consensus.descriptor().name())
                    .filter(_ -> consensus instanceof SharedLogPlugin),
                config.cluster().forceNew());
      }
      if (found.isPresent() && beginsAnew(found.get(), backend, durable, stoppedMember)) {
        if (found.get().boot() > 0) {
          directory.markUnstarted(found.get());
        }
        logDirectory.remove(stoppedMember::ownsLogFile);
        directory.forget();
        found = Optional.empty();
      }
      if (consensus instanceof SharedLogPlugin shared) {
        if (found.isPresent()) {
          MemberIdentity known = found.get();
          directory.requireBackend(known, backend);
          if (config.cluster().forceNew() && shared instanceof SeedableLogPlugin seedable) {
            OptionalLong cluster = seedable.findCluster(context, founding.stopRequested());
            known = sharedLog.force(known, cluster, seedable, engines, durable);
          }
          identity = directory.boot(sharedLog.renewIfRemoved(known), backend);
        } else {
          long cluster = sharedLog.clusterToJoin(shared, context, founding.stopRequested());
          unstarted = directory.createUnstarted(backend, cluster, rng.next() | 1, rng.next());
          identity = unstarted.nextBoot();
        }
        marks().recordEngine(shared.descriptor().name());
        return;
      }
      if (found.isPresent()) {
        log.info("server has already been initialized", field("data-dir", shown));
        if (!stoppedMember.hasLog(disk)) {
          throw logDirectory.lost(config.walDir());
        }
        identity = directory.boot(found.get(), backend);
        prepareLog(logDirectory, founding.known(disk));
      } else {
        log.info("initializing a new data directory", field("data-dir", shown));
        Bootstrap begun = founding.begin(disk);
        if (rejoin.isEnabled() && !begun.contacts().isEmpty()) {
          logDirectory.requireUnused(config.walDir(), stoppedMember);
          create(rejoin.join(begun, founding.network(), founding.stopRequested()), backend);
        } else {
          create(begun.decide(), backend);
        }
        prepareLog(logDirectory, begun);
      }
    } catch (IOException e) {
      throw unusable(e);
    } catch (StorageException | ConsensusException | IllegalStateException e) {
      throw new StartException(e.getMessage(), e);
    }
  }

  /**
   * Reads the member's identity. If the member is being replaced and its identity has been lost,
   * this method returns an empty result instead of failing.
   */
  private Optional<MemberIdentity> read(MemberDirectory directory) throws IOException {
    try {
      return rejoin.replacesMember() ? directory.readFormat() : directory.read();
    } catch (MemberDirectory.IdentityLost e) {
      if (rejoin.replacesMember()) {
        return Optional.empty();
      }
      throw e;
    }
  }

  private void create(Bootstrap.Outcome ids, String backend) throws IOException {
    joinedMembers = ids.joinedMembers();
    unstarted = directory().createUnstarted(backend, ids.clusterId(), ids.memberId(), rng.next());
    identity = unstarted.nextBoot();
  }

  private void prepareLog(LogDirectory logDirectory, Bootstrap used)
      throws IOException, StartException {
    logDirectory.prepare(config.walDir());
    bootstrap = used;
    firstEntries = used.firstEntries(identity());
  }

  /**
   * Returns the bootstrap settings of the member's cluster. The result is empty if the cluster uses
   * a shared log.
   */
  Optional<Bootstrap> findBootstrap() {
    return Optional.ofNullable(bootstrap);
  }

  private MemberDirectory directory() {
    return new MemberDirectory(disk, config.dataDir().toString());
  }

  private SharedLogMarks marks() {
    return new SharedLogMarks(disk, config.dataDir().toString());
  }

  /**
   * Records that the member was removed from its cluster, so that it can join again at its next
   * start. This applies to clusters with a shared log.
   */
  void recordRemoval() throws IOException {
    marks().recordRemoval();
    log.info("this member has been removed; at its next start it joins again as a new member");
  }

  /** Records the id under which an operator has added this member to a shared log. */
  void adopt(long id) throws StartException {
    try {
      sharedLog.adopt(identity(), id);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private StartException unusable(IOException cause) {
    return new StartException(
        "cannot use the data directory '%s': %s"
            .formatted(config.dataDir(), FileFailure.describe(cause)),
        cause);
  }

  /**
   * Records the first start of a new member. The member's log must already exist. If the start
   * fails before it is recorded, the directory holds no state that matters, and the next start may
   * use other options. Call this before other members or clients can reach this member.
   *
   * @throws StartException if the directory cannot be written
   */
  void recordFirstStart() throws StartException {
    MemberIdentity created = unstarted;
    if (created == null) {
      return;
    }
    try {
      var _ = directory().boot(created, created.backend());
    } catch (IOException e) {
      throw unusable(e);
    }
    unstarted = null;
  }

  /** Whether the member can discard the directory's contents and start from scratch. */
  private boolean beginsAnew(
      MemberIdentity found, String backend, boolean durable, StoppedMember stoppedMember)
      throws IOException {
    if (found.boot() == 0) {
      log.warn(
          "the first start of this member failed; retrying with the current options",
          field("data-dir", config.dataDir().toString()));
      return true;
    }
    if (!durable && isForgotten(found, backend, stoppedMember)) {
      log.warn(
          "the storage backend keeps no data across restarts; starting as a new member",
          field("backend", backend),
          field("data-dir", config.dataDir().toString()));
      return true;
    }
    return false;
  }

  /**
   * Whether a member with a non-durable backend may delete its files and start from scratch. Such a
   * member loses its state when it stops. Its log is of little use, because a replay would restore
   * only part of the state, or nothing once the log has been compacted. However, a member that has
   * peers must keep its log, which holds its votes and the entries that it has acknowledged.
   */
  private boolean isForgotten(MemberIdentity found, String backend, StoppedMember stoppedMember)
      throws IOException {
    ServerConfig.Origin origin = config.cluster().origin();
    boolean isSoleFounder = !origin.joins() && origin.initial().size() == 1;
    return isSoleFounder && found.backend().equals(backend) && !stoppedMember.hasMetOthers(disk);
  }

  /**
   * The member list that this member received when it joined the cluster. The list is available
   * only at the first start.
   */
  List<Member> joinedMembers() {
    return joinedMembers;
  }

  MemberIdentity identity() {
    MemberIdentity known = identity;
    if (known == null) {
      throw new IllegalStateException("the member's directory is not open");
    }
    return known;
  }

  /** The consensus options of this member. */
  ConsensusOptions consensusOptions() {
    MemberIdentity self = identity();
    ServerConfig.Cluster cluster = config.cluster();
    MemoryPlan plan = MemoryPlan.of(Runtime.getRuntime().maxMemory(), config.memoryBytes());
    return new ConsensusOptions(
        self.clusterId(),
        self.memberId(),
        self.incarnation(),
        self.boot(),
        firstEntries,
        cluster.heartbeatMillis(),
        cluster.electionMillis(),
        cluster.preVote(),
        requestTimeoutMillis(cluster),
        plan.waitingBytes(),
        plan.waitingProposals(),
        false,
        SNAPSHOT_BYTES_PER_SECOND_MAX,
        cluster.forceNew(),
        cluster.initialElectionTickAdvance());
  }

  /** Returns the request timeout. As in etcd, it is five seconds plus two election timeouts. */
  static int requestTimeoutMillis(ServerConfig.Cluster cluster) {
    return REQUEST_MILLIS + REQUEST_ELECTIONS * cluster.electionMillis();
  }

  @Override
  public void close() {
    DirectoryLock held = lock;
    if (held != null) {
      held.close();
    }
  }
}
