// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import dagger.Lazy;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repairs;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.consensus.StoppedMember.LogOwner;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.ApiVersion;
import io.cairn.spi.store.Member;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Locks the data directory, finds the facts for {@link StartAction#decide}, and carries out the
 * action.
 */
@Singleton
final class DataDirectory {
  private final MemberSettings settings;
  private final MemberHost host;
  private final Volume volume;
  private final StorageSource storage;
  private final Replication replication;
  private final Lazy<SharedLogReplication> shared;
  private final Founders founders;
  private final AutoRejoin rejoin;
  private final ForceOption force;
  private final ArchiveGuard archiveGuard;
  private final Repairs repairs;
  private final Rng rng;
  private final EventLog log;
  private final MemberDirectory directory;
  private final SharedLogMarks marks;
  private final StoppedMember stopped;

  private Optional<StartResult.Restart> loss = Optional.empty();
  private Optional<MemberIdentity> found = Optional.empty();
  private @Nullable MemberIdentity identity;
  private boolean isNew;
  private List<Member> joinedMembers = List.of();
  private List<ConfigurationChange> firstEntries = List.of();

  @Inject
  DataDirectory(
      MemberSettings settings,
      MemberHost host,
      Volume volume,
      StorageSource storage,
      ConsensusSource consensus,
      Replication replication,
      Lazy<SharedLogReplication> shared,
      Founders founders,
      AutoRejoin rejoin,
      ForceOption force,
      ArchiveGuard archiveGuard,
      Repairs repairs,
      Rng rng,
      EventLog log) {
    this.settings = settings;
    this.host = host;
    this.volume = volume;
    this.storage = storage;
    this.replication = replication;
    this.shared = shared;
    this.founders = founders;
    this.rejoin = rejoin;
    this.force = force;
    this.archiveGuard = archiveGuard;
    this.repairs = repairs;
    this.rng = rng;
    this.log = log;
    this.directory = DirectoryModule.directory(volume);
    this.marks = DirectoryModule.marks(volume);
    this.stopped = consensus.stopped();
  }

  /** Opens or creates the directory, and passes the member's identity to {@code next}. */
  void open(Optional<StartResult.Restart> previous, Steps steps, Steps.Step<MemberIdentity> next)
      throws IOException {
    loss = previous.filter(StartResult.Restart::rejoins);
    volume.disk().createDirectories("");
    // Read before locking, so that no lock file is left in a directory that is not Cairn's.
    var _ = read();
    volume.disk().createDirectories(MemberDirectory.MEMBER);
    volume.lock();
    repairs.load();
    force.load();
    found = read();
    act(
        steps,
        self -> {
          firstEntries = replication.prepareLog(self);
          identity = self;
          log.info(
              "starting etcd server",
              field("local-member-id", MemberIds.text(self.memberId())),
              field("cluster-id", MemberIds.text(self.clusterId())),
              field("local-server-version", ApiVersion.SERVER),
              field("name", settings.cluster().self()),
              field("data-dir", volume.path()),
              field("backend", self.backend()),
              field("boot", self.boot()));
          next.run(self);
        });
  }

  /** Reads the identity. A member that is being replaced may have lost it. */
  private Optional<MemberIdentity> read() throws IOException {
    if (loss.isEmpty()) {
      return directory.read();
    }
    try {
      return directory.readFormat();
    } catch (MemberDirectory.IdentityLost e) {
      return Optional.empty();
    }
  }

  private boolean holds(StartAction.Fact fact) throws IOException {
    return switch (fact) {
      case FORCED -> force.isPending();
      case JOINS -> settings.cluster().joins();
      case MAY_ASK_PEERS -> replication.rejoins() && !founders.discover().contacts().isEmpty();
      case SOLE_FOUNDER -> !settings.cluster().joins() && settings.cluster().initial().size() == 1;
      case VOLATILE_BACKEND -> !storage.isDurable();
      case SHARED_LOG -> replication.sharedLogName().isPresent();
      case SEEDABLE -> shared.get().isSeedable();
      case LOG_LOST -> loss.isPresent();
      case HAS_IDENTITY -> found.isPresent();
      case HAS_STARTED -> found.orElseThrow().boot() > 0;
      case HAS_LOG -> stopped.hasLog(volume.disk());
      case HAS_MET_OTHERS -> stopped.hasMetOthers(volume.disk());
      case OTHER_BACKEND -> !found.orElseThrow().backend().equals(storage.backend());
      case OTHER_CONSENSUS -> !marks.findEngine().equals(replication.sharedLogName());
      case REMOVED -> marks.isRemoved();
      case STORE_EXISTS -> shared.get().findStore().isPresent();
      case STORE_IS_OWN -> shared.get().hasFollowedStore(found.orElseThrow());
    };
  }

  private void act(Steps steps, Steps.Step<MemberIdentity> next) throws IOException {
    EventLog.Field where = field("data-dir", volume.path());
    log.info(
        found.isPresent()
            ? "server has already been initialized"
            : "initializing a new data directory",
        where);
    Steps.Step<MemberIdentity> boot = self -> next.run(directory.boot(self, storage.backend()));
    Steps.Step<Joiner.Ids> create = ids -> next.run(create(ids));
    Steps.Step<Joiner.Ids> begin = ids -> beginCluster(ids, steps, create);
    switch (StartAction.decide(this::holds)) {
      case OPEN -> boot.run(found.orElseThrow());
      case FOUND ->
          steps.after(
              founders.discover().found(),
              self -> (self.isFirst() ? begin : create).run(self.ids()));
      case JOIN -> steps.after(founders.discover().join(steps.executor()), create);
      case ASK_PEERS -> {
        volume.requireUnusedLog(stopped);
        Joiner joiner =
            rejoin.joiner(
                host.firstState().isPresent()
                    || (archiveGuard.isOn() && founders.discover().goesFirst()));
        steps.after(
            steps.untilEnd(joiner.start()), ids -> (joiner.isFirst() ? begin : create).run(ids));
      }
      case REJOIN -> replace(steps, create);
      case RETRY_FIRST_START -> {
        log.warn("the first start of this member failed; retrying with the current options", where);
        beginAnew(steps, next);
      }
      case FORGET -> {
        log.warn(
            "the storage backend keeps no data across restarts; starting as a new member",
            field("backend", storage.backend()),
            where);
        directory.markUnstarted(found.orElseThrow());
        beginAnew(steps, next);
      }
      case OPEN_STORE, JOIN_STORE -> {
        if (archiveGuard.isOn()
            && shared.get().isSeedable()
            && shared.get().findStore().isEmpty()) {
          archiveGuard.check();
        }
        create.run(shared.get().join());
      }
      case RENEW_ID -> boot.run(shared.get().renew(found.orElseThrow()));
      case SEED -> boot.run(shared.get().seed(found.orElseThrow(), storage));
      case REFUSE_OTHER_BACKEND ->
          throw directory.otherBackend(found.orElseThrow(), storage.backend());
      case REFUSE_OTHER_CONSENSUS -> throw marks.otherEngine(replication.sharedLogName());
      case REFUSE_MISSING_LOG -> throw volume.missingLog();
      case REFUSE_MISSING_STORE ->
          throw new StartRefusal(
              "--initial-cluster-state=existing is set, but the database has no such store;"
                  + " check the database and the schema, or start this member again when the"
                  + " first member is ready");
      case REFUSE_EMPTY_SURVIVOR ->
          throw new StartRefusal(
              "--force-new-cluster continues with this member's data, but '%s' has none; check --data-dir, choose another member, or omit the option"
                  .formatted(volume.path()));
      case REFUSE_OVERWRITE ->
          throw new StartRefusal(
              "--force-new-cluster never overwrites a store, and the schema holds that of cluster %x; name a new schema"
                  .formatted(shared.get().findStore().orElseThrow()));
    }
  }

  private void beginCluster(Joiner.Ids ids, Steps steps, Steps.Step<Joiner.Ids> create)
      throws IOException {
    Optional<FirstState> first = host.firstState();
    if (first.isPresent()) {
      first.get().restore();
      steps.end(
          new StartResult.Restart(
              "the data directory has been restored; start the member again", false));
    } else {
      archiveGuard.check();
      create.run(ids);
    }
  }

  private void beginAnew(Steps steps, Steps.Step<MemberIdentity> next) throws IOException {
    volume.removeLog(stopped::ownsLogFile);
    directory.forget();
    found = Optional.empty();
    act(steps, next);
  }

  /** The old files stay in place until the cluster has admitted the new id. */
  private void replace(Steps steps, Steps.Step<Joiner.Ids> create) throws IOException {
    Optional<LogOwner> orphan = found.isEmpty() ? volume.findOrphanLog(stopped) : Optional.empty();
    Optional<LogOwner> former =
        found.map(id -> new LogOwner(id.clusterId(), id.memberId())).or(() -> orphan);
    rejoin.rejoin(
        loss.orElseThrow(),
        former,
        steps,
        ids -> {
          if (orphan.isPresent()) {
            volume.linkLog();
          }
          directory.setAside(
              repairs, volume.isLogLinked() ? Optional.of(stopped::ownsLogFile) : Optional.empty());
          create.run(ids);
        });
  }

  private MemberIdentity create(Joiner.Ids ids) throws IOException {
    isNew = true;
    joinedMembers = ids.members();
    MemberIdentity created =
        directory.createUnstarted(storage.backend(), ids.clusterId(), ids.memberId(), rng.next());
    force.useUp(); // A new directory is no survivor.
    return created.nextBoot();
  }

  /**
   * Records the first start of a new member, after its log exists and before peers or clients can
   * reach it. Until then the directory holds no state that matters, and the next start may use
   * other options.
   */
  void recordFirstStart() throws IOException {
    if (isNew) {
      var _ = directory.boot(identity().withBoot(0), storage.backend());
    }
  }

  /** Records the id under which an operator has added this member to a shared log. */
  void adopt(long id) throws IOException {
    shared.get().adopt(identity(), id);
  }

  String describe(IOException failure) {
    return "cannot use the data directory '%s': %s"
        .formatted(volume.path(), volume.describe(failure));
  }

  boolean isOpen() {
    return identity != null;
  }

  MemberIdentity identity() {
    return Objects.requireNonNull(identity, "the data directory is not open");
  }

  /** The members of the cluster that this start has joined; otherwise empty. */
  List<Member> joinedMembers() {
    return joinedMembers;
  }

  List<ConfigurationChange> firstEntries() {
    return firstEntries;
  }
}
