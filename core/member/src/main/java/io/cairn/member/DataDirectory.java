// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static io.cairn.spi.environment.EventLog.field;

import dagger.Lazy;
import io.cairn.internal.ApiVersion;
import io.cairn.kernel.cluster.Departure;
import io.cairn.kernel.cluster.Joiner;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.cluster.Survey;
import io.cairn.kernel.directory.Marks;
import io.cairn.kernel.directory.Marks.Mark;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.Repairs;
import io.cairn.member.StartAction.Fact;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.consensus.StoppedMember;
import io.cairn.spi.consensus.StoppedMember.LogOwner;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.store.Member;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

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
  private final MemberNetwork network;
  private final Marks marks;
  private final StoppedMember stopped;

  private final CompletableFuture<MemberIdentity> opened = new CompletableFuture<>();
  private final Set<Fact> learned = EnumSet.noneOf(Fact.class);
  private Survey survey = new Survey(Map.of(), Map.of());
  private List<String> foundersElsewhere = List.of();
  private Optional<StartResult.Restart> loss = Optional.empty();
  private Optional<MemberIdentity> found = Optional.empty();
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
      MemberNetwork network,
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
    this.network = network;
    this.marks = DirectoryModule.marks(volume);
    this.stopped = consensus.stopped();
  }

  /** Opens or creates the directory. */
  CompletableFuture<?> open(Optional<StartResult.Restart> previous, Steps steps)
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
    log.info(
        found.isPresent()
            ? "server has already been initialized"
            : "initializing a new data directory",
        field("data-dir", volume.path()));
    act(StartAction.decide(this::holds), steps);
    return opened;
  }

  /** Decides again about the open directory, with further facts. Only a refusal can result. */
  void learn(Steps steps, Fact... facts) throws IOException {
    learned.addAll(List.of(facts));
    StartAction action = StartAction.whenOpen(this::holds);
    if (action != StartAction.OPEN) {
      act(action, steps);
    }
  }

  /**
   * Decides again with {@code fact}, knowing that the founders at {@code urls} have another
   * cluster.
   */
  void learn(Steps steps, Fact fact, List<String> urls) throws IOException {
    foundersElsewhere = urls;
    learn(steps, fact);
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

  private boolean holds(Fact fact) throws IOException {
    return switch (fact) {
      case FORCED -> force.isPending();
      case FORCE_WAS_REFUSED -> force.findRefusal().isPresent();
      case FORCE_USED_ELSEWHERE -> force.wasUsedElsewhere();
      case ACCEPTS_LOSS -> settings.start().acceptsDataLoss();
      case OTHER_DIRECTORY -> findOtherDirectory().isPresent();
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
      case OTHER_CONSENSUS -> !findSharedLog().equals(replication.sharedLogName());
      case REMOVED -> marks.has(Mark.REMOVED);
      case STORE_EXISTS -> shared.get().findStore().isPresent();
      case STORE_IS_OWN -> shared.get().hasFollowedStore(found.orElseThrow());
      case SUPERSEDED -> isOusted(Departure.SUPERSEDED);
      case FORKED -> isOusted(Departure.FORKED);
      case CALLED -> marks.has(Mark.CALLED);
      case KEPT_DATA -> repairs.findKeptMember().isPresent();
      case AWAITED -> founders.discover().findAwaited(survey).isPresent();
      case ADDED -> founders.discover().isAdded(survey);
      case FOUNDER_ELSEWHERE -> !foundersElsewhere.isEmpty();
      case SURVEYED, UNLISTED, UNPUBLISHED, ALONE -> learned.contains(fact);
    };
  }

  private Optional<MemberSettings.OtherDirectory> findOtherDirectory() {
    return settings.others().stream().filter(other -> volume.holdsStore(other.path())).findFirst();
  }

  private Optional<String> findSharedLog() throws IOException {
    return marks.find(Mark.SHARED_LOG).map(String::strip);
  }

  private boolean isOusted(Departure how) throws IOException {
    return found.isPresent()
        && marks.find(Mark.OUSTED).equals(Optional.of(ousting(found.get(), how)));
  }

  private static String ousting(MemberIdentity member, Departure how) {
    return MemberIds.text(member.memberId()) + " " + how + "\n";
  }

  private void act(StartAction action, Steps steps) throws IOException {
    EventLog.Field where = field("data-dir", volume.path());
    switch (action) {
      case OPEN -> boot(found.orElseThrow());
      case SURVEY -> {
        // Founders start in any order, but only its peers can tell an added member its id.
        long seconds = holds(Fact.JOINS) && !replication.rejoins() ? 10 : 1;
        steps.after(
            founders.discover().survey(network, TimeUnit.SECONDS.toNanos(seconds)),
            responses -> {
              survey = responses;
              learned.add(Fact.SURVEYED);
              act(StartAction.decide(this::holds), steps);
            });
      }
      case FOUND -> {
        Joiner.Ids ids = founders.discover().found(survey);
        begin(
            ids,
            survey.running().values().stream()
                .noneMatch(peer -> peer.clusterId() == ids.clusterId()),
            steps);
      }
      case JOIN -> create(founders.discover().join(survey));
      case JOIN_FOUNDERS ->
          steps.after(
              steps.untilEnd(
                  rejoin.joinFounders(founders.discover().findAwaited(survey).orElseThrow())),
              this::create);
      case ASK_PEERS -> {
        volume.requireUnusedLog(stopped);
        Joiner joiner =
            rejoin.joiner(
                host.firstState().isPresent()
                    || (archiveGuard.isOn() && founders.discover().goesFirst()));
        steps.after(steps.untilEnd(joiner.start()), ids -> begin(ids, joiner.isFirst(), steps));
      }
      case REJOIN -> replace(steps);
      case RETRY_FIRST_START -> {
        log.warn("the first start of this member failed; retrying with the current options", where);
        beginAnew(steps);
      }
      case FORGET -> {
        log.warn(
            "the storage backend keeps no data across restarts; starting as a new member",
            field("backend", storage.backend()),
            where);
        directory.markUnstarted(found.orElseThrow());
        beginAnew(steps);
      }
      case OPEN_STORE, JOIN_STORE -> {
        if (archiveGuard.isOn()
            && shared.get().isSeedable()
            && shared.get().findStore().isEmpty()) {
          archiveGuard.check();
        }
        create(shared.get().join());
      }
      case RENEW_ID -> boot(shared.get().renew(found.orElseThrow()));
      case SEED -> boot(shared.get().seed(found.orElseThrow(), storage));
      case REFUSE_OTHER_BACKEND ->
          throw directory.otherBackend(found.orElseThrow(), storage.backend());
      case REFUSE_OTHER_CONSENSUS ->
          throw new StartRefusal(
              findSharedLog().isPresent()
                  ? "the data directory '%s' belongs to a store with --consensus %s; start with that option, or move the store with 'etcdctl snapshot save' and 'cairnutl snapshot restore'"
                      .formatted(volume.path(), findSharedLog().orElseThrow())
                  : "the data directory '%s' was not created with --consensus %s; use an empty directory to join that store. If the directory has just been restored from a backup, start once with --force-new-cluster to create the store from it"
                      .formatted(volume.path(), replication.sharedLogName().orElseThrow()));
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
      case REFUSE_OTHER_DIRECTORY -> {
        MemberSettings.OtherDirectory other = findOtherDirectory().orElseThrow();
        throw new StartRefusal(
            "the data directory '%s' is empty, but %s names the directory '%s', which holds a store. To use that store, set data-dir to that path where the other options are set. To begin an empty store, remove that setting"
                .formatted(volume.path(), other.setting(), other.path()));
      }
      case REFUSE_SECOND_STORE ->
          throw StartRefusal.secondStore(marks.find(Mark.CALLED).orElseThrow());
      case REFUSE_SEPARATE_STORE ->
          throw new StartRefusal(
              "'%s' holds a cluster of this member alone, but the members at %s, which --initial-cluster names, serve another cluster. If they are to be replaced, stop them. To join them, add this member with 'etcdctl member add', and start it with an empty data directory; or restore all members from the same file, with the whole --initial-cluster. For a separate store, name only this member in that option"
                  .formatted(volume.path(), foundersElsewhere));
      case REFUSE_SUPERSEDED -> throw StartRefusal.superseded();
      case REFUSE_FORKED -> throw StartRefusal.forked();
      case REFUSE_FORCE_AGAIN ->
          throw ForceOption.refusal(
              "was refused at an earlier start: " + force.findRefusal().orElseThrow());
      case REFUSE_FORCE_ELSEWHERE ->
          throw ForceOption.refusal(
              "was used up at another address or path. If this directory is a copy that is to"
                  + " become a separate cluster, delete its file member/FORCED. Otherwise it has"
                  + " only been moved");
      case REFUSE_OUSTED_SURVIVOR ->
          throw ForceOption.unacceptedLoss(
              "another member has taken over, and this one lacks all writes since then");
      case REFUSE_UNLISTED_SURVIVOR ->
          throw new StartRefusal(
              "--force-new-cluster needs a member of the cluster, but this one's log does not list"
                  + " it; use the option on another member, restore a backup, or omit the option if"
                  + " the cluster works");
      case REFUSE_SEPARATE_SURVIVOR ->
          throw force.refuse(
              "this member had never served, and the members at %s ran another cluster. To join them, add it with 'etcdctl member add', and empty its data directory. To keep its data instead, stop them, empty theirs, and start them only after this one"
                  .formatted(foundersElsewhere));
      case REFUSE_UNFINISHED_REJOIN ->
          throw new StartRefusal(
              "--force-new-cluster finds no data, because this member has not finished a rejoin. Use another member if one is left, or omit the option if the cluster works. To continue with its former data, move '%1$s/member' away, and put '%1$s/%2$s' in its place"
                  .formatted(volume.path(), repairs.findKeptMember().orElseThrow()));
    }
  }

  private void begin(Joiner.Ids ids, boolean isFirst, Steps steps) throws IOException {
    if (isFirst && host.firstState().isPresent()) {
      host.firstState().orElseThrow().restore();
      steps.end(
          new StartResult.Restart(
              "the data directory has been restored; start the member again", false));
      return;
    }
    if (isFirst) {
      archiveGuard.check();
    }
    create(ids);
    if (founders.known().contacts().isEmpty()) {
      marks.write(Mark.FOUNDED, "");
    }
  }

  private void beginAnew(Steps steps) throws IOException {
    volume.removeLog(stopped::ownsLogFile);
    directory.forget();
    found = Optional.empty();
    act(StartAction.decide(this::holds), steps);
  }

  /** The old files stay in place until the cluster has admitted the new id. */
  private void replace(Steps steps) throws IOException {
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
          create(ids);
        });
  }

  private void create(Joiner.Ids ids) throws IOException {
    isNew = true;
    joinedMembers = ids.members();
    MemberIdentity created =
        directory.createUnstarted(storage.backend(), ids.clusterId(), ids.memberId(), rng.next());
    force.useUp(); // A new directory is no survivor.
    finishOpening(created.nextBoot());
  }

  private void boot(MemberIdentity stored) throws IOException {
    finishOpening(directory.boot(stored, storage.backend()));
  }

  private void finishOpening(MemberIdentity self) throws IOException {
    firstEntries = replication.prepareLog(self);
    log.info(
        "starting etcd server",
        field("local-member-id", MemberIds.text(self.memberId())),
        field("cluster-id", MemberIds.text(self.clusterId())),
        field("local-server-version", ApiVersion.SERVER),
        field("name", settings.cluster().self()),
        field("data-dir", volume.path()),
        field("backend", self.backend()),
        field("boot", self.boot()));
    opened.complete(self);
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

  /** Records a takeover by this member, which overrules the signs of other stores. */
  void recordTakeover() throws IOException {
    marks.clear(Mark.OUSTED, Mark.CALLED, Mark.FOUNDED);
    force.useUp();
  }

  /** Otherwise the member would serve again whenever the one that has taken over is down. */
  void recordDeparture(Departure how) throws IOException {
    replication.departed();
    if (how != Departure.REMOVED) {
      marks.write(Mark.OUSTED, ousting(identity(), how));
    }
  }

  void recordCaller(String caller) throws IOException {
    marks.write(Mark.CALLED, caller);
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
    return opened.isDone();
  }

  MemberIdentity identity() {
    return opened.resultNow();
  }

  /** The members of the cluster that this start has joined; otherwise empty. */
  List<Member> joinedMembers() {
    return joinedMembers;
  }

  List<ConfigurationChange> firstEntries() {
    return firstEntries;
  }
}
