// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.archive.format.Point;
import io.cairn.archive.replay.ArchiveReader;
import io.cairn.archive.replay.ArchivedState;
import io.cairn.archive.replay.Catalog;
import io.cairn.kernel.cluster.MemberChange;
import io.cairn.kernel.cluster.MemberIds;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.MemberIdentity;
import io.cairn.kernel.directory.NewDirectory;
import io.cairn.restore.Restoration;
import io.cairn.simulator.cluster.InvariantFailure;
import io.cairn.simulator.operator.Machine.Flag;
import io.cairn.simulator.postgres.SimulatedDatabase;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.Configuration;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.store.Alarm;
import java.io.IOException;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The incidents that replace the cluster. */
@OnLane("simulation")
final class Disasters {
  private static final Pattern LOSS =
      Pattern.compile("ends at revision (\\d+).*add --accept-data-loss");

  private final Site site;
  private final Remedies remedies;

  Disasters(Site site, Remedies remedies) {
    this.site = site;
    this.remedies = remedies;
  }

  void setUp(boolean sharesLog) throws IOException {
    abandonCluster(sharesLog);
    if (!site.bucket.isEmpty()) {
      requireNoEmptyStore();
    }
    site.ledger.clear();
    site.ledger.resume();
    site.riskStorm();
    for (Machine machine : site.machines) {
      machine.mountEmpty();
      machine.start();
    }
  }

  private void requireNoEmptyStore() {
    for (Machine machine : site.machines) {
      machine.mountEmpty();
      machine.start();
    }
    if (site.within(5_000, () -> site.machines.stream().anyMatch(Machine::isServing))) {
      site.fail("V5", "an empty store begins, although the archive has data");
    }
    for (Machine machine : site.machines) {
      machine.kill();
      machine.flags.add(Flag.NO_ARCHIVE_GUARD);
    }
  }

  /** Changes the data of one of two members, and keeps that of the other. */
  void dispute() {
    Machine wrong = site.victim();
    Machine right = site.others(wrong).getFirst();
    var _ = site.request(List.of(wrong), store -> store.flusher().flush().thenApply(_ -> true));
    Mishaps.alterRecord(wrong.volume.openedEngine());
    site.await("an alarm", () -> !remedies.alarms(Alarm.Action.GET, 0).isEmpty());
    site.ledger.suspend();
    site.pass(1_000);
    for (Machine machine : site.machines) {
      if (site.attempt(machine, SideEffects::read).isPresent()) {
        site.fail("V7", machine + " serves keys, although the members' data differs");
      }
    }
    wrong.isSuspect = true;
    wrong.kill();
    right.stop();
    forceWithoutLoss(right, Long.MAX_VALUE);
  }

  void loseLog(Bucket.Archived archived) throws IOException {
    Machine survivor = site.victim();
    if (site.sharesLog() && site.machines.size() > 1 && site.oneIn(2)) {
      survivor.isSuspect = true;
      remedies.remove(survivor);
      site.await("the exit of " + survivor, survivor::hasGivenUp);
    } else if (site.oneIn(2)) {
      survivor.stop();
    } else {
      survivor.kill();
    }
    site.pass(site.dice.below(2_000));
    forceOrRestore(survivor, site.sharesLog(), archived);
  }

  void changeConsensus(Bucket.Archived archived) throws IOException {
    forceOrRestore(site.victim(), true, archived);
  }

  void turnDatabaseBack(Bucket.Archived archived) throws IOException {
    SimulatedDatabase schema = Objects.requireNonNull(site.leader().schema);
    long dumped = site.leader().revision();
    SimulatedDatabase dump = schema.copy();
    long later = site.ledger.audit(site.leader()).revision();
    site.await(
        "later writes", () -> site.machines.stream().allMatch(each -> each.revision() > later));
    boolean areKilled = site.oneIn(2);
    if (areKilled) {
      site.machines.forEach(Machine::kill);
    }
    schema.turnBackTo(dump);
    for (Machine machine : site.machines) {
      machine.isSuspect = true;
      if (areKilled) {
        machine.start();
      }
    }
    site.await(
        "the advice to force a new cluster",
        () ->
            site.machines.stream()
                .allMatch(each -> each.hasGivenUp() && each.hasSaid("--force-new-cluster")));
    Machine seed = Collections.max(site.machines, Comparator.comparingLong(Machine::revision));
    if (site.oneIn(3)) {
      site.ledger.suspend();
      site.machines.forEach(Machine::kill);
      seed.mountEmpty();
      seed.start();
      remedies.awaitServing(List.of(seed));
      seed.stop();
      forceWithoutLoss(seed, dumped);
    } else if (areKilled) {
      forceOrRestore(seed, true, archived);
    } else {
      forceWithoutLoss(seed, Long.MAX_VALUE);
    }
  }

  void forceWithoutLoss(Machine seed, long keptRevision) {
    abandonCluster(site.sharesLog());
    if (!startForced(seed)) {
      throw new InvariantFailure(
          "V6", "the advised start does not keep the data: " + seed.describe());
    }
    growFrom(seed, keptRevision);
  }

  private void forceOrRestore(Machine seed, boolean sharesLog, Bucket.Archived archived)
      throws IOException {
    abandonCluster(sharesLog);
    long seen = seed.revision();
    writeBackProgress(seed.volume.disk());
    if (startForced(seed)) {
      growFrom(seed, seen);
      return;
    }
    Matcher loss = LOSS.matcher(seed.describe());
    if (loss.find()) {
      site.reached.count("advice: --accept-data-loss");
      seed.flags.add(Flag.ACCEPT_DATA_LOSS);
      forceWithoutLoss(seed, Long.parseLong(loss.group(1)));
    } else if (seed.hasSaid("--accept-data-loss does not apply")) {
      restore(archived);
    } else {
      site.fail("V1", "the refusal names no revision or no option: " + seed.describe());
    }
  }

  /**
   * Syncs a killed member's record of its progress, as the operating system does before an operator
   * arrives. An earlier power cut may hide the loss of the last second, which is a documented
   * limit.
   */
  private static void writeBackProgress(Disk disk) throws IOException {
    String path = "member/SEEN";
    if (disk.exists(path)) {
      try (DiskFile file = disk.open(path)) {
        file.sync();
      }
    }
  }

  private boolean startForced(Machine seed) {
    seed.renewForceOption();
    site.riskStorm();
    seed.flags.add(Flag.FORCE_NEW_CLUSTER);
    seed.start();
    site.await("the forced start", () -> seed.isServing() || seed.hasGivenUp());
    return seed.isServing();
  }

  private void growFrom(Machine seed, long keptRevision) {
    site.ledger.continueAt(seed, keptRevision);
    site.riskStorm();
    for (Machine other : site.others(seed)) {
      remedies.replace(other);
      remedies.followUntil(other + " to join", other::isServing);
    }
    disarmKeptAlarms();
  }

  /** A new cluster keeps the alarms of the state from which it starts. */
  private void disarmKeptAlarms() {
    if (site.hasDiverged) {
      remedies.disarm();
    }
  }

  /** Restores a random state, with the steps of {@code cairnutl archive restore}. */
  void restore(Bucket.Archived archived) throws IOException {
    abandonCluster(site.sharesLog());
    ArchiveReader reader = archived.reader();
    Point point = select(archived);
    List<Machine> founders = site.sharesLog() ? List.of(site.pick(site.machines)) : site.machines;
    List<ConfigurationChange> entries =
        founders.stream()
            .map(each ->
                MemberChange.ofInitialMember(each.founderId(), each.toString(), List.of(each.url))
                    .encode())
            .toList();
    try (ArchivedState state = reader.open(point)) {
      for (Machine machine : founders) {
        fill(
            machine,
            new Restoration(state.withoutHistory(), entries, Restoration.RAISE),
            founders.stream().map(Machine::founderId).toList());
      }
    }
    site.ledger.turnBackTo(archived.contents(), point.revision());
    if (site.sharesLog()) {
      forceWithoutLoss(founders.getFirst(), Long.MAX_VALUE);
    } else {
      site.riskStorm();
      founders.forEach(Machine::start);
      site.ledger.continueAt(site.pick(founders), Long.MAX_VALUE);
      disarmKeptAlarms();
    }
  }

  private Point select(Bucket.Archived archived) throws IOException {
    long known = archived.contents().revision();
    Optional<Point> timed =
        site.bucket
            .atTime(archived, site.wallMillis() - site.dice.below(8_000))
            .filter(point -> point.revision() <= known);
    site.reached.count(timed.isPresent() ? "restores by time" : "restores by revision");
    if (timed.isPresent()) {
      return timed.get();
    }
    Catalog.Range range =
        site.pick(
            archived.reader().catalog().ranges().stream()
                .filter(each -> each.firstRevision() <= known)
                .toList());
    int span = (int) (Math.min(known, range.lastRevision()) - range.firstRevision());
    return archived.reader().atRevision(range.firstRevision() + site.dice.below(span + 1));
  }

  private void fill(Machine machine, Restoration restoration, List<Long> voters)
      throws IOException {
    machine.mountEmpty();
    Disk disk = machine.volume.disk();
    NewDirectory directory = new NewDirectory(disk, new MemberDirectory(disk, machine.toString()));
    try (StorageEngine engine = machine.volume.openEngine(directory.begin())) {
      long cluster =
          MemberIds.ofRestoredCluster(voters, restoration.fill(engine, (_, _) -> {}).digest());
      MemberIdentity identity =
          new MemberIdentity(
              machine.volume.backend(), cluster, machine.founderId(), site.dice.next(), 1);
      if (!site.sharesLog()) {
        machine.beginLog(
            identity,
            new AppliedPoint(
                voters.size(), Restoration.TERM, new Configuration(voters, List.of())));
      }
      directory.complete(identity);
    }
  }

  /** Stops all members, keeps copies of their volumes, and configures them for a new cluster. */
  private void abandonCluster(boolean sharesLog) {
    site.ledger.suspend();
    SimulatedDatabase schema = sharesLog ? new SimulatedDatabase(site.outside) : null;
    for (Machine machine : site.machines) {
      machine.kill();
      if (!machine.isSuspect) {
        machine.formerVolumes.add(machine.volume.duplicate(site.dice));
      }
      machine.isSuspect = true;
      machine.schema = schema;
      machine.flags.removeAll(List.of(Flag.EXISTING, Flag.FORCE_NEW_CLUSTER));
    }
  }
}
