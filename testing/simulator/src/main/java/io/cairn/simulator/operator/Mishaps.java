// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.state.Tables;
import io.cairn.simulator.cluster.SimulatedDirectory;
import io.cairn.simulator.operator.Machine.Flag;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import java.util.List;

/** The incidents that the cluster must survive without losing a write. */
@OnLane("simulation")
final class Mishaps {
  private static final int HOUR_MILLIS = 3_600_000;
  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  private final Site site;
  private final Remedies remedies;

  Mishaps(Site site, Remedies remedies) {
    this.site = site;
    this.remedies = remedies;
  }

  void changeOptions() {
    Machine machine = site.victim();
    machine.stop();
    for (Flag flag :
        List.of(
            Flag.EXISTING,
            Flag.AUTO_REJOIN,
            Flag.NO_AUTO_REPAIR,
            Flag.INITIAL_CORRUPT_CHECK,
            Flag.NO_ARCHIVE_KEY)) {
      if (site.oneIn(2) && !machine.flags.remove(flag)) {
        machine.flags.add(flag);
      }
    }
    site.riskStorm();
    machine.start();
    promote(machine);
  }

  void loseDisk() {
    Machine machine = site.victim();
    machine.kill();
    machine.mountEmpty();
    site.riskStorm();
    machine.start();
    // A founder of another cluster than the running one neither serves nor stops.
    if (!site.sharesLog()
        && !machine.flags.contains(Flag.AUTO_REJOIN)
        && !site.within(5_000, machine::hasGivenUp)) {
      remedies.replace(machine);
    }
  }

  void startOlderCopy() {
    Machine machine = site.victim();
    SimulatedDirectory copy = machine.volume.duplicate(site.dice);
    machine.kill();
    machine.start();
    remedies.awaitServing(site.machines);
    site.pass(2_000); // The peers record the restart, and so become witnesses.
    machine.kill();
    machine.mount(copy);
    site.riskStorm();
    machine.start();
  }

  void startFormerVolume(Machine machine) {
    SimulatedDirectory own = machine.volume;
    machine.kill();
    machine.flags.remove(Flag.FORCE_NEW_CLUSTER);
    machine.mount(site.pick(machine.formerVolumes).duplicate(site.dice));
    machine.start();
    // Both sides refuse each other. A slow start lets the healthy members hear of it first.
    machine.pauseUntil(site.queue.now() + site.dice.below(300) * Site.MILLI);
    site.pass(4_000);
    site.others(machine).forEach(site.ledger::audit);
    machine.kill();
    if (site.oneIn(2)) {
      remedies.replace(machine);
    } else {
      machine.mount(own);
      machine.start();
    }
  }

  void swapAddresses() {
    Machine one = site.victim();
    Machine other = site.pick(site.others(one));
    String first = one.url;
    String second = other.url;
    site.riskStorm();
    if (site.sharesLog()) {
      one.kill();
      other.kill();
      one.url = second;
      other.url = first;
      // The first to start may take the other one for lost, and remove it.
      one.isSuspect = true;
      other.isSuspect = true;
      one.start();
      other.start();
    } else {
      remedies.move(one, site.spare.url);
      remedies.move(other, first);
      remedies.move(one, second);
    }
  }

  void diverge() {
    if (site.sharesLog() && site.oneIn(2)) {
      lengthenLog(site.leader());
      site.pass(5L * site.knobs.electionMillis()); // The log is trimmed.
    }
    Machine machine = site.victim();
    machine.isSuspect = true;
    var _ = site.request(List.of(machine), store -> store.flusher().flush().thenApply(_ -> true));
    Kernel diverged = machine.kernel();
    site.hasDiverged = true;
    alterRecord(machine.volume.openedEngine());
    if (site.sharesLog()) {
      lengthenLog(machine);
    }
    if (!machine.repairs()) {
      site.await("an alarm", () -> !remedies.alarms(Alarm.Action.GET, 0).isEmpty());
      site.pass(2_000); // The operator reads the log.
      remedies.replace(machine);
      remedies.disarm();
    } else {
      site.await("a rebuild", () -> !machine.isServing() || machine.kernel() != diverged);
      if (site.sharesLog()) {
        // The healthy members have the only trusted data until they have stored a snapshot.
        site.others(machine).stream().filter(_ -> !site.oneIn(4)).forEach(each -> each.crash(true));
      }
      site.riskStorm();
    }
  }

  /** A long log makes the leader store a snapshot. */
  private static void lengthenLog(Machine machine) {
    DeleteRequest padding = new DeleteRequest(KeyRange.single(Bytes.of(new byte[3_000])), false);
    for (int i = 0; i < 10; i++) {
      var _ = machine.call(store -> store.kv().delete(Caller.LOCAL, padding));
    }
  }

  /** Changes the value in the first record, which ends with its value. */
  static void alterRecord(StorageEngine engine) {
    try (StorageView view = engine.view();
        Cursor records = view.scan(Tables.REVISIONS, Bytes.EMPTY, Bytes.EMPTY)) {
      InvariantViolation.check(records.next(), "the client has written a key");
      byte[] record = RECORDS.open(records.key(), records.value()).toByteArray();
      record[record.length - 1] ^= 1;
      engine.commit(
          List.of(
              new Mutation.Put(
                  Tables.REVISIONS, records.key(), RECORDS.seal(records.key(), Bytes.of(record)))));
    }
    engine.barrier();
  }

  void drill() {
    Machine original = site.victim();
    Machine copy = site.spare;
    copy.initialCluster = List.of(copy);
    if (original.schema == null) {
      copy.mount(original.volume.duplicate(site.dice));
      copy.flags.add(Flag.FORCE_NEW_CLUSTER);
    } else {
      copy.schema = original.schema.copy();
      copy.mountEmpty();
    }
    site.riskStorm();
    boolean isCalm = !site.isStormy();
    copy.start();
    site.await("the start of the copy", () -> copy.isServing() || copy.hasGivenUp());
    if (original.schema == null && copy.hasGivenUp()) {
      site.reached.count("forced copies refused");
      copy.kill();
      return;
    }
    if (original.schema == null && isCalm) {
      site.fail("V7", "a forced copy of " + original + " serves while the original is reachable");
    }
    var _ =
        site.request(
            List.of(copy),
            store ->
                store.kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8("drill"), Ledger.VALUE)));
    site.pass(Machine.COMPARISON_MILLIS + 1_000);
    copy.kill();
  }

  void stepClock() {
    Machine machine = site.victim();
    machine.setClock((site.oneIn(2) ? 1L : -1L) * (1 + site.dice.below(24)) * HOUR_MILLIS);
    site.pass(500L + site.dice.below(4_000));
    machine.setClock(0);
    site.pass(3_000);
  }

  void interruptArchive() {
    Machine machine = site.pick(site.machines);
    site.bucket.setReachable(false);
    site.pass(site.dice.below(3_000));
    machine.kill();
    site.pass(site.dice.below(5_000));
    machine.start();
    promote(machine);
    site.bucket.setReachable(true);
  }

  private void promote(Machine machine) {
    remedies.awaitServing(site.machines);
    long id = machine.kernel().memberStatus().memberId();
    var _ = site.attempt(site.leader(), store -> store.maintenance().moveLeader(Caller.LOCAL, id));
  }
}
