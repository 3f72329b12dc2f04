// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.environment.SplitMixRng;
import io.cairn.internal.Scale;
import io.cairn.simulator.environment.Bottleneck.Excess;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.parts.Knobs;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * Generates random plans. In 70% of the plans, each class of faults is included with probability
 * one half. Another 20% have a single random class, 5% have only leadership transfers, and 5% have
 * no faults. Each class uses a separate random stream.
 */
@OnLane("owner")
public final class Swarm {
  private static final long SHORT_MILLIS = 12_000;
  private static final long LONG_MILLIS = 300_000;

  /**
   * The duration of a run that tests leases. This is long enough for leases to be checkpointed, and
   * for some checkpointed leases to expire.
   */
  private static final long LEASES_MILLIS = 1_000_000;

  // In a long run, the pauses between a client's calls are multiplied by this factor.
  // Long runs test slow mechanisms such as lease expiry.
  private static final int LONG_THINKING = 64;
  private static final long MILLIS_PER_PEACE = 37_500;

  private static final int LEASE_THINK_MICROS = 1_500_000;
  private static final int LEASE_SECONDS = 700;
  private static final int WATCH_THINK_MICROS = 350_000;

  /**
   * The largest factor by which time intervals are shortened. It turns five minutes into one
   * second.
   */
  private static final int TIME_DIVISOR_MAX = 300;

  /**
   * The interval between calls in a busy workload. At this rate, all entries of a short log are
   * replaced within a second.
   */
  private static final int BUSY_MICROS = 3_000;

  private static final int LARGE_WATCHERS = 8;

  /** The memory for a few short records. */
  private static final int SCARCE_BYTES = 100;

  private static final int LONGEST_VALUE = 1_000_000;
  private static final int SEGMENT_FOR_LONG_VALUES = 4 << 20;

  /** The percentage of watching clients that read nothing during the fault phase. */
  private static final int IDLE_PERCENT = 12;

  private final Rng rng;
  private final int members;
  private final long millis;
  private final List<Fault.Timed> faults = new ArrayList<>();
  private long joined;

  private Swarm(Rng rng, int members, long millis) {
    this.rng = rng;
    this.members = members;
    this.millis = millis;
    this.joined = members;
  }

  /** Generates the plan for a seed. */
  public static Plan plan(long seed) {
    Plan plan = planWithoutRejoins(seed);
    Rng dice = new SplitMixRng(seed).split("lost logs");
    boolean isSuited =
        plan.millis() == SHORT_MILLIS
            && plan.members() >= 3
            && !Plan.leaveMembersHealthy(plan.faults());
    // Only a cluster of five survives the loss of two logs at the same time.
    return isSuited && dice.below(plan.members() == 5 ? 2 : 4) == 0
        ? withLostLogs(plan, dice)
        : plan;
  }

  /** Like {@link #plan(long)}, but also draws the consensus engine and the archive. */
  public static Plan planWithParts(long seed) {
    Plan plan = plan(seed);
    if (plan.millis() == SHORT_MILLIS && new SplitMixRng(seed).split("large").below(8) == 0) {
      return withLargeRevisions(plan);
    }
    // The database and the object store have faults of their own.
    if (Plan.leaveMembersHealthy(plan.faults())) {
      return plan;
    }
    Rng dice = new SplitMixRng(seed).split("parts");
    boolean isSuited = plan.millis() == SHORT_MILLIS && plan.members() >= 3;
    Rng copies = dice.split("older copy");
    if (isSuited && copies.below(16) == 0) {
      return withOlderCopy(plan, copies);
    }
    Rng illnesses = dice.split("sick members");
    if (isSuited && illnesses.below(6) == 0) {
      return withSickMembers(plan, illnesses);
    }
    Rng links = dice.split("slow links");
    if (plan.millis() == SHORT_MILLIS && plan.members() >= 2 && links.below(4) == 0) {
      return withSlowLinks(plan, links);
    }
    if (isSuited && dice.below(6) == 0) {
      plan = withSuccessions(plan, dice);
    }
    if (!plan.has(Fault.AutoRejoin.class) && dice.below(3) == 0) {
      plan = plan.withOption(new Fault.Postgres());
    }
    return plan.millis() == SHORT_MILLIS && dice.below(4) == 0
        ? plan.withOption(new Fault.Archive())
        : plan;
  }

  /**
   * Returns a plan in which most revisions are too large to stay in memory, and compactions follow
   * closely.
   */
  private static Plan withLargeRevisions(Plan plan) {
    Set<Mix.Kind> kinds = EnumSet.of(Mix.Kind.TXN, Mix.Kind.DELETE, Mix.Kind.COMPACT);
    return new Plan(
        plan.seed(),
        plan.members(),
        plan.clients(),
        LARGE_WATCHERS,
        plan.idlePercent(),
        false,
        plan.millis(),
        plan.knobs().withMemory(SCARCE_BYTES),
        new Scale(plan.scale().countMax(), 1024, plan.scale().timeDivisor()),
        new Mix(kinds, plan.mix().keys(), BUSY_MICROS * plan.clients(), Mix.LEASE_SECONDS),
        plan.faults());
  }

  /**
   * Returns a plan whose only fault is a rollback that one of the peers cannot witness. Among other
   * faults, a rollback seldom finds the conditions that it needs.
   */
  private static Plan withOlderCopy(Plan plan, Rng dice) {
    Swarm swarm = new Swarm(dice, plan.members(), plan.millis());
    long member = swarm.anyone();
    swarm.drawRollBack(1_500L + dice.below(2_000), member, member % plan.members() + 1);
    swarm.faults.sort(Comparator.comparingLong(Fault.Timed::atMillis));
    return plan.withFaults(swarm.faults);
  }

  /** Returns a plan in which one member after another is sick, while all others are healthy. */
  public static Plan withSickMembers(Plan plan, Rng dice) {
    Swarm swarm = new Swarm(dice, plan.members(), plan.millis());
    int election = plan.knobs().electionMillis();
    Fault.Sick.Illness[] illnesses = Fault.Sick.Illness.values();
    long at = 2_000L + 10L * election;
    for (int i = 0; i < 3; i++) {
      swarm.add(at, new Fault.Sick(illnesses[dice.below(illnesses.length)], swarm.victim()));
      at += (SickMembers.ILLNESS + SickMembers.RECOVERY + 1L) * election + dice.below(election);
    }
    // A physical compaction concerns the member's own disk, so it rightly waits for that.
    Set<Mix.Kind> kinds = EnumSet.complementOf(EnumSet.of(Mix.Kind.COMPACT));
    Plan sick =
        plan.withFaults(swarm.faults)
            .withMillis(at)
            .withLoad(
                5,
                plan.watchers(),
                new Mix(kinds, plan.mix().keys(), 200 * election, Mix.LEASE_SECONDS));
    return dice.below(3) == 0 ? sick.withOption(new Fault.Postgres()) : sick;
  }

  /** Returns a plan whose only faults are slow links, in a cluster that may have a learner. */
  public static Plan withSlowLinks(Plan plan, Rng dice) {
    Swarm swarm = new Swarm(dice, plan.members(), plan.millis());
    int election = plan.knobs().electionMillis();
    // The manual permits a round trip of a tenth of the election timeout.
    swarm.add(0, new Fault.Distance((long) election * new int[] {0, 0, 10, 48}[dice.below(4)]));
    long at = 2_000L + 10L * election;
    long learner = plan.members() + 1L;
    boolean hasLearner = dice.below(3) == 0;
    if (hasLearner) {
      swarm.add(at, new Fault.Change(Fault.Change.What.LEARN, learner));
      at += 2_000L + 20L * election;
    }
    Fault.Slow.Trouble[] troubles = Fault.Slow.Trouble.values();
    Excess[] excesses = Excess.values();
    for (int left = dice.below(3) == 0 ? 2 : 1; left > 0; left--) {
      long other = hasLearner && dice.below(3) == 0 ? learner : swarm.anyone();
      swarm.add(
          at,
          new Fault.Slow(
              troubles[dice.below(troubles.length)],
              dice.below(2) == 0 ? Fault.LEADER : other,
              excesses[dice.below(excesses.length)],
              new int[] {2, 3, 6, 12}[dice.below(4)],
              dice.below(2) == 0 ? 2 : 8));
      at += (SlowLinks.TROUBLE + (left > 1 ? SlowLinks.CALM : 1L)) * election;
    }
    return new Plan(
        plan.seed(),
        plan.members(),
        3,
        plan.watchers(),
        plan.idlePercent(),
        false,
        at,
        plan.knobs().withLongPipeline(4 * SlowLinks.LOAD_BYTES),
        Scale.FULL,
        new Mix(
            EnumSet.allOf(Mix.Kind.class), plan.mix().keys(), 200 * election, Mix.LEASE_SECONDS),
        swarm.faults);
  }

  /** Returns a plan in which checkpoints, tokens and watchers outlive one leader after another. */
  private static Plan withSuccessions(Plan plan, Rng dice) {
    List<Fault.Timed> faults = new ArrayList<>();
    for (long at = 1_500; at < 3 * SHORT_MILLIS; at += 300 + dice.below(3_000)) {
      faults.add(
          new Fault.Timed(
              at,
              dice.below(4) == 0
                  ? new Fault.Pause(Fault.LEADER, 3L * plan.knobs().electionMillis())
                  : new Fault.Transfer(1L + dice.below(plan.members()))));
    }
    Mix all =
        new Mix(
            EnumSet.allOf(Mix.Kind.class),
            plan.mix().keys(),
            30_000 * plan.clients(),
            Mix.LEASE_SECONDS);
    return plan.withFaults(faults)
        .withMillis(3 * SHORT_MILLIS)
        .withLoad(plan.clients(), plan.watchers(), all)
        .withScale(
            new Scale(plan.scale().countMax(), plan.scale().bytesDivisor(), TIME_DIVISOR_MAX));
  }

  /**
   * Returns a copy of the plan in which members lose their logs and rejoin, often two at a time.
   */
  public static Plan withLostLogs(Plan plan, Rng dice) {
    List<Fault.Timed> faults = new ArrayList<>(plan.faults());
    faults.add(new Fault.Timed(0, new Fault.AutoRejoin()));
    for (long at = 1_500L + dice.below(2_000); at < plan.millis(); at += 500 + dice.below(3_000)) {
      for (int victims = 1 + dice.below(2); victims > 0; victims--) {
        long member = 1L + dice.below(plan.members());
        Fault loss =
            dice.below(4) == 0 ? new Fault.Rot(member, dice.below(1000)) : new Fault.Wipe(member);
        faults.add(new Fault.Timed(at, new Fault.Crash(member, dice.below(2) == 0)));
        faults.add(new Fault.Timed(at + 10, loss));
        faults.add(new Fault.Timed(at + 20 + dice.below(500), new Fault.Restart(member)));
      }
    }
    faults.sort(Comparator.comparingLong(Fault.Timed::atMillis));
    return plan.withFaults(faults);
  }

  private static Plan planWithoutRejoins(long seed) {
    Rng rng = new SplitMixRng(seed);
    Rng shape = rng.split("shape");
    int members = new int[] {1, 2, 3, 3, 3, 3, 3, 5, 5, 4}[shape.below(10)];
    long millis = shape.below(20) == 0 ? LONG_MILLIS : SHORT_MILLIS;
    if (millis == LONG_MILLIS && rng.split("leases").below(3) == 0) {
      return leases(seed);
    }
    Plan plan = plan(seed, rng, shape, members, millis);
    Rng snapshots = rng.split("snapshots");
    if (millis != SHORT_MILLIS || members < 3) {
      return plan;
    }
    plan = snapshots.below(4) == 0 ? withSnapshots(plan, snapshots) : plan;
    Rng engines = rng.split("engines");
    return !Plan.leaveMembersHealthy(plan.faults()) && engines.below(4) == 0
        ? withSpoiledEngines(plan, engines)
        : plan;
  }

  /**
   * Returns a copy of the plan in which storage engines are damaged or deleted, one after another.
   */
  public static Plan withSpoiledEngines(Plan plan, Rng dice) {
    List<Fault.Timed> faults = new ArrayList<>(plan.faults());
    for (long at = 1_000L + dice.below(2_000); at < plan.millis(); at += 500 + dice.below(3_000)) {
      long member = 1L + dice.below(plan.members());
      if (dice.below(3) == 0) {
        faults.add(new Fault.Timed(at, new Fault.Crash(member, dice.below(2) == 0)));
        faults.add(new Fault.Timed(at + 20 + dice.below(500), new Fault.Restart(member)));
      }
      faults.add(new Fault.Timed(at + 10, new Fault.Spoil(member, dice.below(1000))));
    }
    faults.sort(Comparator.comparingLong(Fault.Timed::atMillis));
    return plan.withFaults(faults);
  }

  /**
   * Returns a plan in which members go down one at a time, and then need snapshots to catch up.
   * Time intervals are shortened, so the run also produces state that takes minutes to appear in
   * production, such as lease checkpoints.
   */
  private static Plan withSnapshots(Plan plan, Rng dice) {
    // Besides the crashes below, inject only one class of faults. If many classes were active at
    // once, few writes would succeed.
    List<Fault.Timed> faults = new ArrayList<>();
    Fault.Kind[] all = Fault.Kind.values();
    Fault.Kind kind = all[dice.below(all.length)];
    new Swarm(dice.split("nemesis"), plan.members(), plan.millis()).drawClass(kind, faults);
    for (long at = 1_000; at < plan.millis(); at += 2_000) {
      long member = 1L + dice.below(plan.members());
      faults.add(new Fault.Timed(at, new Fault.Crash(member, false)));
      faults.add(new Fault.Timed(at + 1_500, new Fault.Restart(member)));
    }
    faults.sort(Comparator.comparingLong(Fault.Timed::atMillis));
    Set<Mix.Kind> kinds = EnumSet.of(Mix.Kind.LEASE);
    kinds.addAll(plan.mix().kinds());
    return new Plan(
        plan.seed(),
        plan.members(),
        plan.clients(),
        plan.watchers(),
        plan.idlePercent(),
        plan.users(),
        plan.millis(),
        plan.knobs().withShortLog(),
        new Scale(2 << dice.below(2), plan.scale().bytesDivisor(), TIME_DIVISOR_MAX),
        new Mix(kinds, plan.mix().keys(), BUSY_MICROS * plan.clients(), Mix.LEASE_SECONDS),
        faults);
  }

  /**
   * Generates a plan for a long run with few calls. Half of the calls are lease operations, and the
   * leases last through several changes of leader. To cause these changes, the plan repeatedly
   * pauses the current leader.
   */
  public static Plan leases(long seed) {
    Plan drawn = shortPlan(seed, 3);
    Rng dice = new SplitMixRng(seed).split("pauses");
    List<Fault.Timed> pauses = new ArrayList<>();
    for (long at = 5_000; at < LEASES_MILLIS; at += 5_000 + dice.below(90_000)) {
      pauses.add(new Fault.Timed(at, new Fault.Pause(Fault.LEADER, 100 + dice.below(8_000))));
    }
    Set<Mix.Kind> kinds = EnumSet.of(Mix.Kind.PUT, Mix.Kind.LEASE);
    return drawn
        .withScale(Scale.FULL)
        .withFaults(pauses)
        .withLoad(
            drawn.clients(),
            drawn.watchers(),
            new Mix(kinds, drawn.mix().keys(), LEASE_THINK_MICROS, LEASE_SECONDS))
        .withMillis(LEASES_MILLIS);
  }

  /**
   * Generates a plan for a long run with many watching clients. A quarter of these clients read
   * nothing until the end. The workload includes a few one-megabyte values.
   */
  public static Plan watchers(long seed, int minutes, int clients) {
    Rng rng = new SplitMixRng(seed);
    Plan drawn = plan(seed, rng, rng.split("shape"), 3, minutes * 60_000L);
    Set<Mix.Kind> kinds = EnumSet.of(Mix.Kind.PUT, Mix.Kind.RANGE, Mix.Kind.DELETE, Mix.Kind.TXN);
    return new Plan(
        seed,
        drawn.members(),
        3,
        clients,
        25,
        false,
        drawn.millis(),
        drawn.knobs().withLongValues(LONGEST_VALUE, SEGMENT_FOR_LONG_VALUES),
        Scale.FULL,
        new Mix(kinds, 12, WATCH_THINK_MICROS, Mix.LEASE_SECONDS),
        drawn.faults());
  }

  /** Generates a short plan for the given seed and cluster size. */
  public static Plan shortPlan(long seed, int members) {
    Rng rng = new SplitMixRng(seed);
    return plan(seed, rng, rng.split("shape"), members, SHORT_MILLIS);
  }

  private static Plan plan(long seed, Rng rng, Rng shape, int members, long millis) {
    Swarm swarm = new Swarm(rng.split("nemesis"), members, millis);
    swarm.draw();
    Knobs knobs = Knobs.draw(rng.split("knobs"));
    // A short log forces members to install snapshots, and an installation may leave a call without
    // a response. If all members stay healthy, rule L7 requires a response to every call. So use a
    // short log only if the faults make some member unhealthy.
    boolean shortLog =
        !Plan.leaveMembersHealthy(swarm.faults) && rng.split("short log").below(2) == 0;
    return new Plan(
        seed,
        members,
        1 + shape.below(5),
        shape.below(4),
        IDLE_PERCENT,
        rng.split("users").below(4) == 0,
        millis,
        shortLog ? knobs.withShortLog() : knobs,
        millis == SHORT_MILLIS ? drawScale(rng.split("scale")) : Scale.FULL,
        Mix.draw(rng.split("mix")).slower(millis == LONG_MILLIS ? LONG_THINKING : 1),
        swarm.faults);
  }

  /**
   * Randomly chooses how far to scale down counts, sizes and time intervals. Each of the three is
   * scaled down with probability 2/3, independently of the others.
   */
  private static Scale drawScale(Rng rng) {
    return new Scale(
        rng.below(3) == 0 ? Scale.FULL.countMax() : 2 << rng.below(3),
        rng.below(3) == 0 ? 1 : 64 << (2 * rng.below(3)),
        rng.below(3) == 0 ? 1 : TIME_DIVISOR_MAX >> rng.below(2));
  }

  private void draw() {
    Set<Fault.Kind> kinds = EnumSet.noneOf(Fault.Kind.class);
    int which = rng.below(10);
    Fault.Kind[] all = Fault.Kind.values();
    if (which < 2) {
      kinds.add(all[rng.below(all.length)]);
    } else if (which == 9 && rng.split("handovers").below(2) == 0) {
      kinds.add(Fault.Kind.TRANSFER); // Clients must not notice a transfer among healthy members.
    } else if (which < 9) {
      for (Fault.Kind kind : all) {
        if (rng.below(2) == 0) {
          kinds.add(kind);
        }
      }
    }
    for (Fault.Kind kind : kinds) {
      // Each class of faults has its own random stream, so that omitting one class does not affect
      // the others.
      new Swarm(rng.split(kind.name()), members, millis).drawClass(kind, faults);
    }
    faults.sort(Comparator.comparingLong(Fault.Timed::atMillis));
  }

  private void drawClass(Fault.Kind kind, List<Fault.Timed> into) {
    long meanMillis = (400L << rng.below(5)) * Math.max(1, millis / MILLIS_PER_PEACE);
    long at = 300L + rng.below(2000);
    while (at < millis) {
      drawOne(kind, at);
      at += 50 + Long.remainderUnsigned(rng.next(), 2 * meanMillis);
    }
    into.addAll(faults);
  }

  private void add(long atMillis, Fault fault) {
    faults.add(new Fault.Timed(atMillis, fault));
  }

  private long anyone() {
    return 1L + rng.below(members);
  }

  /**
   * Picks a member. The choice favors the leader, because a fault on the leader does the most harm.
   */
  private long victim() {
    return rng.below(3) == 0 ? Fault.LEADER : anyone();
  }

  private void drawOne(Fault.Kind kind, long at) {
    switch (kind) {
      case KILL, POWER -> {
        long member = victim();
        if (kind == Fault.Kind.POWER && rng.below(3) != 0) {
          add(at, new Fault.Within(member, rng.below(6)));
        } else {
          add(at, new Fault.Crash(member, kind == Fault.Kind.POWER));
        }
        add(at + 20 + rng.below(3000), new Fault.Restart(member));
      }
      case ALL_DOWN -> {
        if (rng.below(3) == 0) {
          for (long member = 1; member <= members; member++) {
            add(at + rng.below(2), new Fault.Crash(member, rng.below(2) == 0));
            add(at + 50 + rng.below(1500), new Fault.Restart(member));
          }
        }
      }
      case PAUSE -> {
        if (rng.below(2) == 0) {
          add(at, new Fault.Pause(victim(), 100 + rng.below(4000)));
        } else {
          long member = anyone();
          add(at, new Fault.Machine(member, 1000, 0, 2 << rng.below(6)));
          add(at + rng.below(4000), new Fault.Machine(member, 1000, 0, 1));
        }
      }
      case CLOCK -> {
        if (rng.below(2) == 0) {
          add(at, new Fault.Sleep(victim(), 100 + rng.below(5000)));
        } else {
          long wall = rng.below(2) == 0 ? 0 : rng.below(2_000_000) - 1_000_000L;
          add(at, new Fault.Machine(anyone(), 900 + rng.below(201), wall, 1));
        }
      }
      case PARTITION -> drawPartition(at);
      case WIRES -> {
        if (rng.below(4) == 0) {
          add(at, new Fault.Wires(200, 0, 0));
        } else {
          add(
              at,
              new Fault.Wires(
                  100L << rng.below(11),
                  rng.below(2) * rng.below(200),
                  rng.below(2) * rng.below(150)));
        }
      }
      case BREAK -> add(at, new Fault.Break(anyone(), anyone()));
      case SLOW_DISK -> {
        long member = anyone();
        add(at, new Fault.Disk(member, 1L << rng.below(11), 10 << rng.below(6), 0, 0));
        add(at + rng.below(5000), new Fault.Disk(member, 0, 0, 0, 0));
      }
      case BAD_DISK -> {
        long member = anyone();
        boolean sync = rng.below(2) == 0;
        add(at, new Fault.Disk(member, 0, 0, sync ? 100 : 0, sync ? 0 : 100));
        add(at + 500 + rng.below(2000), new Fault.Disk(member, 0, 0, 0, 0));
        add(at + 3000 + rng.below(2000), new Fault.Restart(member));
      }
      case FULL_DISK -> {
        long member = anyone();
        add(at, new Fault.Room(member, rng.below(100_000)));
        add(at + 500 + rng.below(3000), new Fault.Room(member, -1));
        add(at + 3600 + rng.below(500), new Fault.Restart(member));
      }
      case TRANSFER -> add(at, new Fault.Transfer(anyone()));
      case CHANGE -> drawChange(at);
      case DEFRAGMENT -> add(at, new Fault.Defragment(victim()));
      case ALARM -> {
        long member = anyone();
        add(at, new Fault.Alarm(member, true));
        add(at + 50 + rng.below(1500), new Fault.Alarm(member, false));
      }
      case ROT -> {
        // Damage a data directory at most once per seed. The damage is permanent, and only a
        // minority of the members may be damaged.
        if (faults.isEmpty() && rng.split("roll back").below(3) == 0) {
          long member = anyone();
          drawRollBack(at, member, rng.below(2) == 0 ? anyone() : member);
        } else if (faults.isEmpty()) {
          long member = anyone();
          long when = at + rng.below((int) millis / 2);
          add(when, new Fault.Crash(member, false));
          int place = rng.below(1000);
          add(when + 10, rng.below(2) == 0 ? new Fault.Rot(member, place) : new Fault.Wipe(member));
          add(when + 20 + rng.below(2000), new Fault.Restart(member));
        }
      }
    }
  }

  /**
   * Schedules a rollback of a member's data directory. First the directory is copied. Then the
   * member restarts at least once, which makes the copy outdated. Finally the member starts from
   * the copy.
   *
   * @param absent a member that is down throughout, so that fewer members can detect the rollback;
   *     {@code member} itself if there is none
   */
  private void drawRollBack(long at, long member, long absent) {
    boolean inUse = rng.below(2) == 0;
    add(at, inUse ? new Fault.Copy(member) : new Fault.Crash(member, rng.below(2) == 0));
    add(at + 10, inUse ? new Fault.Crash(member, rng.below(2) == 0) : new Fault.Copy(member));
    if (absent != member) {
      add(at + 10, new Fault.Crash(absent, false));
    }
    long when = at + 20;
    for (int starts = 1 + rng.below(3); starts > 0; starts--) {
      add(when + rng.below(300), new Fault.Restart(member));
      when += 700 + rng.below(1500);
      add(when, new Fault.Crash(member, rng.below(2) == 0));
      when += 10;
    }
    add(when, new Fault.RollBack(member));
    if (absent != member) {
      add(when + rng.below(100), new Fault.Restart(absent));
    }
    int again = rng.below(8);
    for (int i = 0; i < 5; i++) {
      if (i == again) {
        add(when, new Fault.RollBack(member));
      }
      when += 10 + rng.below(1000);
      add(when, new Fault.Restart(member));
    }
  }

  private void drawPartition(long at) {
    switch (rng.below(5)) {
      case 0 -> cutOff(at, List.of(victim()), rng.below(3));
      case 1 -> {
        List<Long> side = new ArrayList<>();
        for (long member = 1; member <= members; member++) {
          if (rng.below(2) == 0) {
            side.add(member);
          }
        }
        cutOff(at, side, rng.below(3));
      }
      case 2 -> {
        // A bridge: one member can reach both sides, but the sides cannot reach each other.
        long bridge = anyone();
        for (long a = 1; a <= members; a++) {
          for (long b = 1; b <= members; b++) {
            if (a != bridge && b != bridge && a % 2 != b % 2) {
              add(at, new Fault.Cut(a, b));
            }
          }
        }
      }
      case 3 -> {
        // A ring: each member can reach only its neighbours.
        for (long a = 1; a <= members; a++) {
          for (long b = 1; b <= members; b++) {
            if (Math.floorMod(a - b, members) > 1 && Math.floorMod(b - a, members) > 1) {
              add(at, new Fault.Cut(a, b));
            }
          }
        }
      }
      default -> add(at, new Fault.Cut(anyone(), anyone()));
    }
    add(at + 200 + rng.below(6000), new Fault.Heal());
  }

  private void cutOff(long at, List<Long> side, int direction) {
    for (long a : side) {
      for (long b = 1; b <= members; b++) {
        if (!side.contains(b)) {
          if (direction != 1) {
            add(at, new Fault.Cut(a, b));
          }
          if (direction != 2) {
            add(at, new Fault.Cut(b, a));
          }
        }
      }
    }
  }

  private void drawChange(long at) {
    switch (rng.below(4)) {
      case 0 -> {
        if (joined < members + 3L) {
          add(at, new Fault.Change(Fault.Change.What.LEARN, ++joined));
          add(at + 1500 + rng.below(3000), new Fault.Change(Fault.Change.What.PROMOTE, joined));
        }
      }
      case 1 -> {
        if (joined < members + 3L) {
          add(at, new Fault.Change(Fault.Change.What.ADD, ++joined));
        }
      }
      default -> add(at, new Fault.Change(Fault.Change.What.REMOVE, 1 + rng.below((int) joined)));
    }
  }
}
