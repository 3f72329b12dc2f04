// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import io.cairn.simulator.environment.SimulatedNetwork;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Three members, and the faults that strike them and the tool's connections to them. */
final class Cluster {
  final List<Server> servers;

  private final World world;
  private final List<Runnable> late = new ArrayList<>();
  private long stalledUntilNanos;

  /**
   * If {@code isMisrestored}, the members know one, two and three founders, as after {@code member
   * add}.
   */
  Cluster(World world, int first, boolean isMisrestored) {
    this.world = world;
    stalledUntilNanos = world.queue.now();
    servers =
        IntStream.range(first, first + 3)
            .mapToObj(
                number -> new Server(world, number, first, isMisrestored ? number : first + 2))
            .toList();
  }

  List<String> urls() {
    return servers.stream().map(Server::url).toList();
  }

  void moveTo(List<String> urls) {
    for (int i = 0; i < urls.size(); i++) {
      servers.get(i).moveTo(urls.get(i));
    }
  }

  void start() {
    servers.forEach(Server::start);
  }

  void stop() {
    servers.forEach(Server::stop);
  }

  /** Holds back all bytes between the tool and this cluster. */
  void stall(Duration time) {
    world.note("the way to m" + servers.getFirst().number + "'s cluster stalls for " + time);
    stalledUntilNanos = world.queue.now() + time.toNanos();
  }

  boolean isStalled() {
    return world.queue.now() < stalledUntilNanos;
  }

  /** Carries a message from or to the tool. Messages overtake each other. */
  void carry(Runnable arrival) {
    world.after(
        world.upTo(2).plusNanos(Math.max(0, stalledUntilNanos - world.queue.now())), arrival);
  }

  /**
   * Delivers a request long after the tool has given it up, perhaps only in {@link
   * #deliverLateRequests}.
   */
  void carryLate(Runnable arrival) {
    world.reached.count("late request");
    if (world.oneIn(2)) {
      late.add(arrival);
    } else {
      world.after(world.upTo(30_000), arrival);
    }
  }

  void deliverLateRequests() {
    late.forEach(Runnable::run);
    late.clear();
  }

  void strike() {
    Server victim = world.pick(servers);
    if (!victim.isServing()) {
      return;
    }
    switch (world.dice.below(4)) {
      case 0 -> {
        world.note(victim.url() + " crashes");
        victim.stop();
        victim.start();
      }
      case 1 -> victim.life().pauseUntil(world.queue.now() + world.upTo(7_000).toNanos());
      case 2 -> {
        servers.forEach(other ->
            world.network.wire(
                victim.number, other.number, SimulatedNetwork.Wire.GOOD.withOpen(false)));
        world.after(world.upTo(7_000), world.network::heal);
      }
      default -> stall(world.upTo(8_000));
    }
  }
}
