// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.simulator.operator.Machine.Flag;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Reads the members' messages, and does what they and the manual advise (V6). */
@OnLane("simulation")
final class Remedies {
  /** The remedy for a message that contains {@code words}. */
  private record Advice(String words, Consumer<Machine> remedy) {}

  private final Site site;
  private final List<Advice> advice =
      List.of(
          new Advice("remove the member and add it again", this::replace),
          new Advice("remove it with 'etcdctl member remove", this::replace),
          new Advice("runs without --auto-rejoin", this::replace),
          new Advice("permanently removed", this::replace),
          new Advice("add this member again", this::replace),
          new Advice("Start this member without the option", this::dropForceOption),
          new Advice("or omit the option", this::dropForceOption),
          new Advice("or replace this member", this::retryOrReplace),
          new Advice("has been copied; start with an empty data directory", this::replace),
          new Advice("error validating peerURLs", this::startWithCurrentMembers),
          new Advice("cannot fetch cluster info", Machine::start),
          new Advice("Restart the member with the key", this::supplyKey),
          new Advice("use 'etcdctl member promote'", this::promote));

  Remedies(Site site) {
    this.site = site;
  }

  /** Follows all advice until {@code condition} holds. */
  void followUntil(String what, BooleanSupplier condition) {
    site.await(
        what,
        () -> {
          site.machines.forEach(this::follow);
          return condition.getAsBoolean();
        });
  }

  void awaitServing(List<Machine> machines) {
    followUntil(
        machines + " to serve",
        () -> !site.isStormy() && machines.stream().allMatch(Machine::isServing));
  }

  private void follow(Machine machine) {
    for (Advice each : advice) {
      if (machine.hasSaid(each.words())) {
        site.reached.count("advice: " + each.words());
        each.remedy().accept(machine);
        return;
      }
    }
    if (machine.hasGivenUp()) {
      site.fail("V6", "the operator finds no advice: " + machine.describe());
    }
  }

  void dropForceOption(Machine machine) {
    machine.flags.remove(Flag.FORCE_NEW_CLUSTER);
    machine.start();
  }

  private void retryOrReplace(Machine machine) {
    if (site.others(machine).stream().allMatch(Machine::isServing)) {
      replace(machine);
    } else {
      machine.start();
    }
  }

  /** Another member may have been added since this one's options were written. */
  private void startWithCurrentMembers(Machine machine) {
    Machine asked = site.pick(site.machines);
    if (asked.lists(machine.url)) {
      machine.initialCluster =
          site.machines.stream().filter(each -> asked.lists(each.url)).toList();
    }
    machine.start();
  }

  private void promote(Machine machine) {
    if (!machine.isServing()) {
      var _ =
          findAt(machine.url)
              .flatMap(learner ->
                  site.attempt(
                      site.pick(site.others(machine)),
                      store -> store.cluster().promote(Caller.LOCAL, learner.id())));
    }
  }

  private void supplyKey(Machine machine) {
    machine.stop();
    machine.flags.remove(Flag.NO_ARCHIVE_KEY);
    machine.start();
  }

  /** Replaces a member by a new one with an empty directory. */
  void replace(Machine machine) {
    machine.kill();
    if (!site.sharesLog()) {
      remove(machine);
      machine.initialCluster =
          site.machines.stream()
              .filter(each -> each == machine || findAt(each.url).isPresent())
              .toList();
      // After the addition, there may be no majority that could confirm it.
      site.await(
          "the addition of " + machine,
          () ->
              site.attempt(
                          site.pick(site.machines),
                          store -> store.cluster().add(Caller.LOCAL, List.of(machine.url), false))
                      .isPresent()
                  || site.machines.stream().anyMatch(other -> other.expects(machine.url)));
    }
    machine.mountEmpty();
    machine.flags.remove(Flag.FORCE_NEW_CLUSTER);
    machine.flags.add(Flag.EXISTING);
    machine.start();
  }

  void remove(Machine machine) {
    site.await(
        "the removal of " + machine,
        () ->
            findAt(machine.url)
                .map(member ->
                    site.attempt(
                            site.pick(site.others(machine)),
                            store -> store.cluster().remove(Caller.LOCAL, member.id()))
                        .isPresent())
                .orElse(true));
  }

  /** Changes the peer URL of a Raft member. */
  void move(Machine machine, String url) {
    long id = findAt(machine.url).orElseThrow().id();
    machine.stop();
    site.await(
        "the move of " + machine,
        () ->
            site.attempt(
                        site.pick(site.machines),
                        store -> store.cluster().update(Caller.LOCAL, id, List.of(url)))
                    .isPresent()
                || findAt(url).isPresent());
    machine.url = url;
    // An option that was left set acts again at another address, and is refused.
    machine.isSuspect |= machine.flags.contains(Flag.FORCE_NEW_CLUSTER);
    machine.start();
    awaitServing(site.machines);
  }

  void disarm() {
    alarms(Alarm.Action.GET, 0).forEach(alarm -> alarms(Alarm.Action.DEACTIVATE, alarm.memberId()));
  }

  List<Alarm> alarms(Alarm.Action action, long member) {
    return site.request(
            site.machines,
            store ->
                store
                    .maintenance()
                    .alarm(Caller.LOCAL, action, new Alarm(member, Alarm.Kind.CORRUPT)))
        .alarms();
  }

  private Optional<Member> findAt(String url) {
    return site
        .request(site.machines, store -> store.cluster().list(Caller.LOCAL, true))
        .members()
        .stream()
        .filter(member -> member.peerUrls().contains(url))
        .findFirst();
  }
}
