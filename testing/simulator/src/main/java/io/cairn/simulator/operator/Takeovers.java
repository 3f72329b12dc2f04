// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.simulator.cluster.SimulatedDirectory;
import io.cairn.simulator.operator.Machine.Flag;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The incidents in which the members of a quorum could come to serve two histories (V7). */
@OnLane("simulation")
final class Takeovers {
  private static final Bytes FORK_KEY = Bytes.utf8("fork");

  private final Site site;
  private final Remedies remedies;
  private final Disasters disasters;

  Takeovers(Site site, Remedies remedies, Disasters disasters) {
    this.site = site;
    this.remedies = remedies;
    this.disasters = disasters;
  }

  /**
   * Loses at least half of the voters, which return at any moment. One of the others takes over.
   */
  void loseSide() {
    List<Machine> order = shuffled();
    if (site.oneIn(4)) {
      forceTwice(order);
      return;
    }
    List<Machine> survivors = order.subList(0, order.size() / 2);
    List<Machine> lost = order.subList(survivors.size(), order.size());
    order.forEach(each -> each.isSuspect = true);
    boolean lags = order.size() > 2 && site.oneIn(2);
    if (lags) {
      survivors.getFirst().kill();
      site.pass(1_000);
    }
    lost.forEach(Machine::kill);
    site.ledger.suspend();
    if (lags) {
      survivors.getFirst().start();
    }
    site.pass(2L * site.knobs.requestMillis());
    boolean returnsEarly = site.oneIn(2);
    long returnMillis = returnsEarly ? site.dice.below(6_000) : 0;
    if (returnsEarly) {
      site.queue.after(returnMillis * Site.MILLI, "return", () -> lost.forEach(Machine::start));
    }

    List<Machine> chosen = site.oneIn(2) ? survivors : List.of(survivors.getFirst());
    Machine winner = takeOver(chosen, survivors, returnsEarly);
    if (winner == null) {
      site.reached.count("takeovers made needless");
      site.ledger.resume();
    } else {
      boolean isWhole = winner.hasSaid("No acknowledged write is lost");
      // A survivor that is restarting does not respond, so the winner cannot count on its log.
      boolean isJudgeable = !returnsEarly && (isWhole || chosen.size() == 1);
      if (isJudgeable && isWhole != (survivors.size() == lost.size())) {
        site.fail("V1", winner + " misjudges the loss: " + winner.describe());
      }
      site.reached.count(isWhole ? "takeovers without loss" : "takeovers with loss");
      if (returnsEarly) {
        // A majority that has returned before the takeover goes on until it reaches the winner.
        site.pass(3_000L + site.knobs.electionMillis());
      }
      site.ledger.continueAt(winner, isWhole ? Long.MAX_VALUE : 0);
      if (!returnsEarly) {
        site.pass(site.dice.below(2_000));
        lost.forEach(Machine::start);
        if (isWhole && order.stream().allMatch(each -> each.flags.contains(Flag.AUTO_REJOIN))) {
          site.await("the return of the lost side", () -> allServe(winner));
          site.reached.count("sides that return by themselves");
        }
      }
    }
    site.pass(returnMillis + 3_000);
  }

  /** One member takes over and is lost. Another takes over, and then the first one returns. */
  private void forceTwice(List<Machine> order) {
    Machine first = order.get(0);
    Machine second = order.get(1);
    order.forEach(each -> each.isSuspect = true);
    order.forEach(Machine::renewForceOption);
    remedies.awaitServing(order);
    site.ledger.suspend();
    site.pass(2L * site.knobs.requestMillis());
    for (Machine forced : List.of(first, second)) {
      order.forEach(Machine::kill);
      forced.flags.add(Flag.FORCE_NEW_CLUSTER);
      forced.start();
      site.await("the takeover of " + forced, forced::isServing);
      site.pass(1_000);
    }
    first.start();
    site.await("the return of " + first, () -> first.isServing() || first.hasGivenUp());
    if (first.isServing()) {
      site.fail("V7", first + " serves, although " + second + " has taken over later");
    }
    second.kill();
    first.start();
    site.await("the next start of " + first, () -> first.isServing() || first.hasGivenUp());
    if (first.isServing()) {
      site.fail("V7", first + " has forgotten the later takeover of " + second);
    }
    second.start();
    remedies.awaitServing(List.of(second));
    site.reached.count("takeovers that a later one ends");
    site.ledger.continueAt(second, 0);
    order.subList(2, order.size()).forEach(Machine::start);
  }

  private boolean allServe(Machine winner) {
    return winner.kernel().members().membership().voters().size() == site.machines.size()
        && site.machines.stream().allMatch(Machine::isServing);
  }

  /** Forces the chosen survivors at once, and follows refusals. Returns the one that won. */
  private @Nullable Machine takeOver(
      List<Machine> chosen, List<Machine> survivors, boolean mayBeNeedless) {
    for (List<Machine> forced : List.of(chosen, List.of(survivors.getLast()))) {
      forced.forEach(Machine::renewForceOption);
      for (Machine machine : forced) {
        machine.flags.add(Flag.FORCE_NEW_CLUSTER);
        machine.start();
        site.pass(site.oneIn(2) ? 0 : site.dice.below(100));
      }
      site.await(
          "the forced starts",
          () -> forced.stream().allMatch(each -> each.isServing() || each.hasGivenUp()));
      List<Machine> winners = forced.stream().filter(Machine::isServing).toList();
      if (winners.size() > 1) {
        site.fail("V7", winners + " have both taken over");
      }
      boolean isNeedless = forced.stream().anyMatch(each -> each.hasSaid("needs no takeover"));
      for (Machine refused : forced.stream().filter(Machine::hasGivenUp).toList()) {
        site.reached.count("forced starts refused");
        // A supervisor repeats the start before the operator arrives.
        refused.start();
        site.await("the second refusal", refused::hasGivenUp);
        remedies.dropForceOption(refused);
      }
      if (!winners.isEmpty()) {
        return winners.getFirst();
      }
      if (mayBeNeedless && isNeedless) {
        return null;
      }
      site.pass(1_000);
    }
    site.fail(
        "V6", "no survivor may take over: " + survivors.stream().map(Machine::describe).toList());
    return null;
  }

  /** Restarts a member of a healthy cluster with the option, as if it had been left in a file. */
  void forceHealthyMember() {
    Machine machine = site.victim();
    machine.isSuspect = true;
    machine.stop();
    machine.flags.add(Flag.FORCE_NEW_CLUSTER);
    machine.start();
    site.await("the forced start", () -> machine.isServing() || machine.hasGivenUp());
    if (machine.isServing() && machine.kernel().members().membership().members().size() == 1) {
      site.fail("V7", machine + " has left a healthy cluster, and serves alone");
    }
  }

  /** An older copy completes a majority while the only witness is away, which then returns. */
  void forkHistory() {
    List<Machine> order = shuffled();
    Machine witness = order.get(0);
    Machine behind = order.get(1);
    Machine copied = order.get(2);
    order.forEach(each -> each.isSuspect = true);
    order.forEach(Machine::renewForceOption);
    remedies.awaitServing(order);
    behind.kill();
    copied.kill();
    SimulatedDirectory copy = copied.volume.duplicate(site.dice);
    site.pass(site.dice.below(3 * site.knobs.electionMillis()));
    copied.start();
    remedies.awaitServing(List.of(copied));
    site.pass(2_000);
    site.ledger.suspend();
    site.pass(2L * site.knobs.requestMillis());
    witness.kill();
    copied.kill();
    copied.mount(copy);
    behind.start();
    copied.start();
    var _ =
        site.request(
            List.of(behind),
            store -> store.kv().put(Caller.LOCAL, PutRequest.of(FORK_KEY, FORK_KEY)));

    witness.start();
    site.pass(10L * site.knobs.electionMillis());
    RangeRequest read = RangeRequest.of(KeyRange.single(FORK_KEY));
    if (site.attempt(witness, store -> store.kv().range(Caller.LOCAL, read)).isPresent()) {
      site.fail("V7", witness + " serves, although its history is not that of " + behind);
    }
    if (order.stream().anyMatch(each -> each.hasSaid("have different histories"))) {
      site.reached.count("forks found");
    }
    disasters.forceWithoutLoss(witness, Long.MAX_VALUE);
  }

  private List<Machine> shuffled() {
    List<Machine> left = new ArrayList<>(site.machines);
    List<Machine> order = new ArrayList<>();
    while (!left.isEmpty()) {
      order.add(left.remove(site.dice.below(left.size())));
    }
    return order;
  }
}
