// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.simulator.cluster.SimulatedDirectory;
import io.cairn.simulator.environment.SimulatedNetwork.Wire;
import io.cairn.simulator.operator.Machine.Flag;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Caller;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A takeover during which machines are killed, started and forced at any moment. The survivor
 * grants a lock. Only a majority that has not heard of the takeover may grant it again (V8).
 */
@OnLane("simulation")
final class ContestedTakeover {
  private static final int STEPS = 14;

  /** A member needs this long to make a refusal durable. */
  private static final long RECORDING_NANOS = 100 * Site.MILLI;

  private static final long LOCK_SECONDS = 1_000_000;

  private final Site site;
  private final Remedies remedies;
  private final Disasters disasters;
  private final Machine survivor;
  private final List<Machine> others;

  /**
   * A lease serves as the lock, because a store grants its id once, and the ledger owns all keys.
   */
  private final long lock;

  /** From when each machine must know of the takeover, by its number. */
  private final Map<Integer, Long> knowsSince = new TreeMap<>();

  private List<Long> formerIds = List.of();

  /** Whether the removed members have elected a leader. */
  private boolean isSplit;

  ContestedTakeover(Site site, Remedies remedies, Disasters disasters) {
    this.site = site;
    this.remedies = remedies;
    this.disasters = disasters;
    this.survivor = site.pick(site.machines);
    this.others = site.others(survivor);
    this.lock = site.dice.next() >>> 2 | 1L << 61;
  }

  void run() {
    site.machines.forEach(each -> each.isSuspect = true);
    site.machines.forEach(Machine::renewForceOption);
    remedies.awaitServing(site.machines);
    site.ledger.suspend();
    site.pass(2L * site.knobs.requestMillis());
    formerIds = survivor.kernel().members().membership().configuration().voters();
    SimulatedDirectory oldVolume = takeOver();
    others.forEach(machine -> machine.whenRefusedAsRemoved = () -> refused(machine));
    for (int step = 0; step < STEPS && !isSplit; step++) {
      act(site.pick(others));
      isSplit |= site.within(pauseMillis(), this::hasSecondLeader);
    }
    isSplit |= site.within(2L * site.knobs.requestMillis(), this::hasSecondLeader);
    for (int attempt = 0; isSplit && attempt < 10; attempt++) {
      others.forEach(this::tryLock);
      site.pass(500);
    }
    others.forEach(machine -> machine.whenRefusedAsRemoved = () -> {});
    reunite();
    forceOldVolume(oldVolume);
  }

  /** Loses the majority, and forces the survivor. Returns a copy of a lost volume. */
  private SimulatedDirectory takeOver() {
    List<Machine> neighbours = others.subList(0, site.dice.below(site.machines.size() / 2));
    others.subList(neighbours.size(), others.size()).forEach(Machine::kill);
    SimulatedDirectory oldVolume = others.getLast().volume.duplicate(site.dice);
    site.pass(4L * site.knobs.electionMillis());
    survivor.flags.add(Flag.FORCE_NEW_CLUSTER);
    do {
      survivor.start();
    } while (!site.within(site.dice.below(15_000), this::isSurvivorSettled));
    site.await("the takeover", survivor::isServing);
    var _ =
        site.request(
            List.of(survivor), store -> store.lease().grant(Caller.LOCAL, lock, LOCK_SECONDS));
    neighbours.forEach(machine -> knowsSince.put(machine.number, site.queue.now()));
    return oldVolume;
  }

  private long pauseMillis() {
    return site.dice.below(site.oneIn(2) ? 300 : 4 * site.knobs.electionMillis());
  }

  private boolean hasSecondLeader() {
    return others.stream().anyMatch(other -> other.leadsAs(formerIds));
  }

  private boolean isSurvivorSettled() {
    return survivor.isServing() || survivor.hasGivenUp();
  }

  private void act(Machine other) {
    switch (site.dice.below(10)) {
      case 0, 1 -> survivor.kill();
      case 2 -> survivor.start();
      case 3 -> forceSurvivorAgain();
      case 4 -> kill(other);
      case 5 -> force(other);
      case 6, 7 -> others.stream().filter(Machine::isDown).forEach(Machine::start);
      default -> {
        kill(other);
        other.start();
      }
    }
  }

  /** The survivor often dies before it can tell the machine why it has refused it. */
  private void refused(Machine machine) {
    knowsSince.putIfAbsent(machine.number, site.queue.now() + RECORDING_NANOS);
    if (site.oneIn(3)) {
      site.reached.count("survivors that die after a refusal");
      site.queue.after(0, "the survivor dies", survivor::kill);
    }
  }

  private void kill(Machine machine) {
    if (!knows(machine)) {
      knowsSince.remove(machine.number);
    }
    machine.kill();
  }

  private boolean knows(Machine machine) {
    return knowsSince.getOrDefault(machine.number, Long.MAX_VALUE) <= site.queue.now();
  }

  /** With other voters, this would be another incident. */
  private void forceSurvivorAgain() {
    if (survivor.isServing() && survivor.kernel().members().membership().voters().size() == 1) {
      site.reached.count("repeated takeovers");
      survivor.renewForceOption();
      survivor.flags.add(Flag.FORCE_NEW_CLUSTER);
      survivor.start();
    }
  }

  /** A machine that knows of the takeover must refuse to be forced. */
  private void force(Machine machine) {
    // One with --auto-rejoin may have become a member again.
    if (knows(machine) && !machine.flags.contains(Flag.AUTO_REJOIN)) {
      machine.flags.add(Flag.FORCE_NEW_CLUSTER);
      machine.start();
      site.await("the forced start", () -> machine.isServing() || machine.hasGivenUp());
      if (machine.isServing()) {
        site.fail("V8", machine + " takes over, although it has heard of " + survivor);
      }
      site.reached.count("superseded members forced");
      remedies.dropForceOption(machine);
    }
  }

  private void tryLock(Machine machine) {
    long unaware = others.stream().filter(other -> !knows(other)).count();
    CompletableFuture<?> granted =
        machine.call(store -> store.lease().grant(Caller.LOCAL, lock, LOCK_SECONDS));
    var _ =
        granted.thenRun(() -> {
          site.reached.count("locks granted by a second cluster");
          if (2 * unaware <= site.machines.size()) {
            site.fail("V8", survivor + " and " + machine + " have both granted the lock");
          }
        });
  }

  /** With {@code --auto-rejoin}, starting the machines must be enough, unless they have gone on. */
  private void reunite() {
    if (isSplit
        || !site.machines.stream().allMatch(each -> each.flags.contains(Flag.AUTO_REJOIN))) {
      disasters.forceWithoutLoss(survivor, Long.MAX_VALUE);
    } else {
      if (survivor.isDown()) {
        survivor.start();
      }
      site.pass(2L * site.knobs.electionMillis());
      others.stream().filter(Machine::isDown).forEach(Machine::start);
      site.await(
          "the return of all members",
          () -> {
            if (survivor.hasSaid("needs no takeover")) {
              remedies.dropForceOption(
                  survivor); // A member has rejoined before it was forced again.
            }
            return site.machines.stream().allMatch(Machine::isServing)
                && survivor.kernel().members().membership().voters().size() == site.machines.size();
          });
      site.reached.count("contested takeovers that need no person");
      site.ledger.continueAt(survivor, Long.MAX_VALUE);
    }
    remedies.awaitServing(site.machines);
  }

  /** Forces a lost volume at its address, after the cluster has moved on. No other member stops. */
  private void forceOldVolume(SimulatedDirectory oldVolume) {
    Machine replaced = others.getLast();
    Machine old = site.spare;
    String spareUrl = old.url;
    replaced.kill();
    site.others(replaced).forEach(each -> each.isSuspect = false);
    for (Machine machine : site.machines) {
      site.network.wire(old.number, machine.number, Wire.GOOD.withOpen(false));
    }
    old.url = replaced.url;
    old.schema = null;
    old.initialCluster = List.of(old);
    old.mount(oldVolume);
    old.flags.add(Flag.FORCE_NEW_CLUSTER);
    old.start();
    site.await("the takeover of the old volume", old::isServing);
    site.pass(site.dice.below(3_000));
    site.network.heal();
    site.await("the end of the old volume", old::hasGivenUp);
    site.reached.count("old volumes that yield");
    old.kill();
    old.url = spareUrl;
    replaced.start();
  }
}
