// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.StoreService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * An operator moves the clients to another cluster, and perhaps back. The target begins empty,
 * which is a copy of the source at revision 1. If the tool asks for a new restore, the clients stay
 * where they are.
 *
 * <p>Wherever they end up, no acknowledged write is lost, even with one machine. No deleted key
 * returns, no lock has two holders, and the locks of dead clients expire.
 */
final class MigrationRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int STORMY_ATTEMPTS = 3;
  private static final int ATTEMPTS_MAX = 7;

  private final World world;
  private final boolean isMisrestored;
  private final Clients clients;
  private final List<ToolProcess> tools = new ArrayList<>();

  /** The cluster that the clients use, and the other one. */
  private Cluster source;

  private Cluster target;

  private MigrationRun(World world) {
    this.world = world;
    isMisrestored = world.oneIn(10);
    source = new Cluster(world, 1, false);
    target = new Cluster(world, 4, isMisrestored);
    clients = new Clients(world, source);
  }

  static World of(long seed) {
    return of(seed, MigrationRun::migrateAndReturn);
  }

  /** The switch is killed while its alarm is delayed, and the clients stay where they are. */
  static World withLateAlarm(long seed) {
    return of(seed, MigrationRun::killSwitchBeforeItsAlarm);
  }

  private static World of(long seed, Consumer<MigrationRun> operator) {
    var world = new World(seed);
    // Threads hand over to each other all the time, which is cheapest among virtual ones.
    CompletableFuture.runAsync(
            () -> new MigrationRun(world).run(operator), Thread::startVirtualThread)
        .join();
    return world;
  }

  private void run(Consumer<MigrationRun> operator) {
    try {
      source.start();
      clients.start();
      world.pass(world.upTo(10_000).plusSeconds(5));
      operator.accept(this);
      judge();
    } finally {
      clients.kill();
      tools.forEach(ToolProcess::kill);
      source.stop();
      target.stop();
      world.pass(TIMEOUT);
      world.require(tools.stream().allMatch(ToolProcess::hasExited), "the tool ignores a signal");
    }
  }

  private void migrateAndReturn() {
    strikeLater();
    if (migrate() && !isMisrestored && world.oneIn(2)) {
      prepareWayBack();
      world.reached.count(migrate() ? "switched back" : "stayed");
    }
  }

  /**
   * The members take over the public URLs one by one, so a client learns some private ones. The
   * operator tries those for the way back, before taking new ones.
   */
  private void prepareWayBack() {
    List<String> publicUrls = target.urls();
    target.moveTo(source.urls());
    world.pass(Duration.ofSeconds(6));
    for (int i = 0; i < publicUrls.size(); i++) {
      clients.refresh();
      world.pass(world.upTo(500));
      source.servers.get(i).moveTo(publicUrls.get(i));
      source.servers.get(i).start();
      world.pass(world.upTo(2_000).plusSeconds(2));
    }
    target.start();
    ToolProcess tool = launch(false);
    var _ = world.within(TIMEOUT, tool::hasExited);
    if (tool.hasSaid("neither cluster has advertised")) {
      world.reached.count("known URLs refused");
    }
    tool.kill();
    target.moveTo(publicUrls.stream().map(url -> url.replace(":2379", ":22379")).toList());
  }

  private void killSwitchBeforeItsAlarm() {
    target.start();
    world.pass(Duration.ofSeconds(10));
    ToolProcess tool = launch(true);
    world.delaysAlarm = () -> tool.hasSaid("Blocking writes");
    var _ = world.within(TIMEOUT, () -> world.reached.counts().containsKey("late alarm"));
    tool.kill();
    world.pass(TIMEOUT);
    source.deliverLateRequests();
    world.pass(Duration.ofSeconds(1));
    world.require(
        !ask(source, store -> store.maintenance().status(LOCAL)).orElseThrow().alarms().isEmpty(),
        "the late alarm was not raised");
  }

  /** Returns whether the tool has switched. */
  private boolean migrate() {
    target.start();
    ToolProcess follower = launch(false);
    var _ = world.within(TIMEOUT, () -> follower.hasSaid("lag-ms") || follower.hasExited());
    if (!isMisrestored && world.oneIn(6) && loseSource()) {
      return false;
    }
    if (world.oneIn(2)) {
      clients.startCompacting();
    }
    world.isStormy = true;
    var _ = world.within(world.upTo(40_000), follower::hasExited);
    for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
      world.isStormy = attempt < STORMY_ATTEMPTS;
      ToolProcess tool = trySwitch();
      if (tool.hasSaid("Switched at")) {
        finish(tool);
        return true;
      }
      if (tool.hasSaid("restore it from a new backup")
          || (isMisrestored && tool.hasSaid("member list"))) {
        world.reached.count(isMisrestored ? "unfit target refused" : "restore demanded");
        abandon();
        return false;
      }
      // etcd's API has no guard for a grant, so a late one can mark a cluster as a copy again.
      if (tool.hasSaid("lease revoke 636169726e")
          && world.reached.counts().containsKey("late grant")) {
        var _ = ask(source, store -> store.lease().revoke(LOCAL, 0x636169726eL));
      }
      if (tool.hasSaid("Otherwise disarm")) {
        disarm();
      }
    }
    world.require(false, "the switch fails even without faults");
    return false;
  }

  private ToolProcess trySwitch() {
    ToolProcess tool = launch(true);
    if (world.isStormy && world.oneIn(2)) {
      // The fence is too short for faults at random times to hit it.
      var _ = world.within(TIMEOUT, () -> tool.hasSaid("Blocking writes") || tool.hasExited());
      world.pass(world.upTo(150));
      strike();
    }
    if (!world.within(TIMEOUT, () -> tool.hasSaid("Switched at") || tool.hasExited())) {
      tool.interrupt();
    }
    var _ = world.within(TIMEOUT, () -> tool.hasSaid("Switched at") || tool.hasExited());
    return tool;
  }

  /**
   * The operator is slow to stop the source, and believes the tool if it says that this is done.
   */
  private void finish(ToolProcess tool) {
    world.reached.count("switched");
    if (world.oneIn(2)) {
      world.pick(List.of(source, source, target)).stall(world.upTo(40_000));
    }
    for (Server server : source.servers) {
      if (!world.within(world.upTo(15_000), () -> tool.hasSaid("has stopped serving"))) {
        server.stop();
      }
    }
    world.require(
        world.within(TIMEOUT, tool::hasExited) && !tool.hasSaid("Error"),
        "the tool does not see the source stop");
    if (!tool.hasSaid("Clients must reach the target")) {
      world.pass(Clients.TTL);
    }
    world.isStormy = false;
    moveClients();
    if (target.servers.stream().anyMatch(Server::runs)) {
      world.pass(Clients.TTL.multipliedBy(2));
      target.stop();
    }
  }

  /** The source dies while nothing lags. The operator moves the clients, and forgets the tool. */
  private boolean loseSource() {
    clients.kill();
    world.pass(Duration.ofSeconds(5));
    boolean isEqual =
        ask(source, Clients::readAll)
                .map(RangeResult::kvs)
                .equals(ask(target, Clients::readAll).map(RangeResult::kvs))
            && !tools.getLast().hasExited();
    if (isEqual) {
      world.reached.count("source lost");
      source.stop();
      moveClients();
    }
    clients.start();
    return isEqual;
  }

  private void moveClients() {
    Cluster former = source;
    source = target;
    target = former;
    clients.moveTo(source);
  }

  private void abandon() {
    world.isStormy = false;
    tools.forEach(ToolProcess::interrupt);
    world.pass(Duration.ofSeconds(30));
    source.deliverLateRequests();
    world.pass(Duration.ofSeconds(1));
    disarm();
  }

  /** Runs the command that the tool has printed, if it has. */
  private void disarm() {
    if (tools.stream().anyMatch(tool -> tool.hasSaid("alarm disarm"))) {
      for (Alarm alarm :
          ask(
                  source,
                  store ->
                      store
                          .maintenance()
                          .alarm(LOCAL, Alarm.Action.GET, new Alarm(0, Alarm.Kind.NONE)))
              .orElseThrow()
              .alarms()) {
        var _ =
            ask(source, store -> store.maintenance().alarm(LOCAL, Alarm.Action.DEACTIVATE, alarm));
      }
    }
  }

  private void judge() {
    world.pass(Duration.ofSeconds(15));
    source.deliverLateRequests();
    world.pass(Duration.ofSeconds(1));
    if (tools.stream().anyMatch(ToolProcess::mayHaveLeftAlarm)) {
      disarm();
    }
    clients.kill();
    clients.start();
    long before = clients.acquisitions();
    world.require(
        world.within(TIMEOUT, () -> clients.acquisitions() > before),
        "the locks of dead clients do not expire");
    clients.kill();
    source.servers.getFirst().stop();
    ask(source, Clients::readAll)
        .ifPresentOrElse(
            clients::check, () -> world.require(false, "all data is lost with one machine"));
  }

  private void strikeLater() {
    world.after(
        world.upTo(12_000),
        () -> {
          if (world.isStormy) {
            strike();
          }
          strikeLater();
        });
  }

  private void strike() {
    ToolProcess tool = tools.getLast();
    switch (world.dice.below(10)) {
      case 0 -> tool.kill();
      case 1 -> tool.interrupt();
      case 2 -> tool.host.pause(world.upTo(15_000));
      default -> world.pick(List.of(source, target)).strike();
    }
  }

  private ToolProcess launch(boolean switches) {
    tools.add(new ToolProcess(world, source, target, switches));
    return tools.getLast();
  }

  /** Repeats a request until it succeeds. */
  private <T> Optional<T> ask(Cluster cluster, Function<StoreService, CompletionStage<T>> request) {
    for (int attempt = 0; attempt < 60; attempt++) {
      CompletableFuture<T> response = world.pick(cluster.servers).call(request);
      if (world.within(Duration.ofSeconds(1), () -> response.state() == Future.State.SUCCESS)) {
        return Optional.of(response.resultNow());
      }
    }
    return Optional.empty();
  }
}
