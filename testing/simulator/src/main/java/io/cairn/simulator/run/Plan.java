// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.internal.Scale;
import io.cairn.simulator.load.Mix;
import io.cairn.simulator.parts.Knobs;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is decided before a run. Two runs of one plan on one build are identical, event
 * by event. On another build, the plan describes the same scenario, but the random choices within
 * the run differ.
 *
 * @param seed the source of all other random choices
 * @param members the initial number of members
 * @param clients the number of clients that make calls
 * @param watchers the number of clients that watch, each with several watchers
 * @param idlePercent the percentage of watching clients that read nothing until the faults stop
 * @param users whether clients act as users, whose roles and permissions change during the run
 * @param millis the duration of the fault phase
 * @param knobs the members' size limits and time intervals
 * @param scale how much the product's constants are reduced
 * @param mix the workload of clients
 * @param faults the faults, in order of time
 */
public record Plan(
    long seed,
    int members,
    int clients,
    int watchers,
    int idlePercent,
    boolean users,
    long millis,
    Knobs knobs,
    Scale scale,
    Mix mix,
    List<Fault.Timed> faults) {
  /** Copies the list. */
  public Plan {
    faults = List.copyOf(faults);
  }

  /** Returns a copy of this plan with the given faults. */
  public Plan withFaults(List<Fault.Timed> others) {
    return new Plan(
        seed, members, clients, watchers, idlePercent, users, millis, knobs, scale, mix, others);
  }

  /** Returns a copy of this plan with the given workload. */
  public Plan withLoad(int otherClients, int otherWatchers, Mix otherMix) {
    return new Plan(
        seed,
        members,
        otherClients,
        otherWatchers,
        idlePercent,
        users,
        millis,
        knobs,
        scale,
        otherMix,
        faults);
  }

  /** Returns a copy of this plan with access control enabled or disabled. */
  public Plan withUsers(boolean others) {
    return new Plan(
        seed, members, clients, watchers, idlePercent, others, millis, knobs, scale, mix, faults);
  }

  /** Returns a copy of this plan with the given scale. */
  public Plan withScale(Scale other) {
    return new Plan(
        seed, members, clients, watchers, idlePercent, users, millis, knobs, other, mix, faults);
  }

  /** Returns a copy of this plan with the given duration. */
  public Plan withMillis(long others) {
    return new Plan(
        seed, members, clients, watchers, idlePercent, users, others, knobs, scale, mix, faults);
  }

  /** Whether this is a plan for the simulated operator. */
  public boolean hasIncidents() {
    return has(Fault.Operate.class);
  }

  boolean has(Class<? extends Fault> type) {
    return faults.stream().map(Fault.Timed::fault).anyMatch(type::isInstance);
  }

  /** Whether a member may stand still for seconds, and then go on. */
  boolean stallsMembers() {
    return Stream.of(
            Fault.Pause.class,
            Fault.Machine.class,
            Fault.Sleep.class,
            Fault.Disk.class,
            Fault.Sick.class)
        .anyMatch(this::has);
  }

  /** Whether the plan's checks rely on the absence of any further fault. */
  boolean checksAvailability() {
    return has(Fault.Sick.class) || has(Fault.Slow.class);
  }

  Plan withOption(Fault option) {
    return withFaults(
        Stream.concat(Stream.of(new Fault.Timed(0, option)), faults.stream()).toList());
  }

  /** Whether the only faults are leadership transfers. */
  static boolean leaveMembersHealthy(List<Fault.Timed> faults) {
    return faults.stream().allMatch(timed -> timed.fault() instanceof Fault.Transfer);
  }

  /** Formats the plan as the lines of a schedule file. */
  public List<String> format() {
    List<String> lines = new ArrayList<>();
    lines.add("schedule seed=" + seed);
    lines.add(
        "cluster members=%d clients=%d watchers=%d idle=%d users=%d millis=%d"
            .formatted(members, clients, watchers, idlePercent, users ? 1 : 0, millis));
    lines.add(
        "knobs %d %d %d %d %d %d %d %d %d %d %d %d %d %d %d %d %d %d"
            .formatted(
                knobs.heartbeatMillis(),
                knobs.electionMillis(),
                knobs.segmentBytes(),
                knobs.entriesForOthers(),
                knobs.appendBytes(),
                knobs.inflight(),
                knobs.windowBytes(),
                knobs.flushOperations(),
                knobs.flushBytes(),
                knobs.flushMillis(),
                knobs.unflushedBytes(),
                knobs.barrierBytes(),
                knobs.progressMillis(),
                knobs.requestMillis(),
                knobs.probePerMille(),
                knobs.fragmentBytes(),
                knobs.recentBytes(),
                knobs.longestValueBytes()));
    if (!scale.equals(Scale.FULL)) {
      lines.add(
          "scale count=%d bytes=%d time=%d"
              .formatted(scale.countMax(), scale.bytesDivisor(), scale.timeDivisor()));
    }
    StringBuilder kinds = new StringBuilder();
    mix.kinds().forEach(kind -> kinds.append(' ').append(kind));
    lines.add(
        "mix keys=%d think=%d lease=%d%s"
            .formatted(mix.keys(), mix.thinkMicros(), mix.leaseSeconds(), kinds));
    for (Fault.Timed timed : faults) {
      lines.add("at " + timed.atMillis() + " " + timed.fault().text());
    }
    return lines;
  }

  /** Parses the result of {@link #format}. Lines that begin with {@code //} are comments. */
  public static Plan parse(List<String> lines) {
    Fields fields = new Fields();
    List<Fault.Timed> faults = new ArrayList<>();
    @Nullable Knobs knobs = null;
    EnumSet<Mix.Kind> kinds = EnumSet.noneOf(Mix.Kind.class);
    for (String line : lines) {
      List<String> words = List.of(line.strip().split(" +", -1));
      switch (words.getFirst()) {
        case "schedule", "cluster", "scale" -> fields.take(words);
        case "knobs" -> knobs = knobs(words);
        case "mix" -> {
          fields.take(words);
          for (String word : words.subList(1, words.size())) {
            if (!word.contains("=")) {
              kinds.add(Mix.Kind.valueOf(word));
            }
          }
        }
        case "at" ->
            faults.add(
                new Fault.Timed(
                    Long.parseLong(words.get(1)),
                    Fault.parse(String.join(" ", words.subList(2, words.size())))));
        case "", "//" -> {}
        default -> throw new IllegalArgumentException("invalid line in a schedule: '" + line + "'");
      }
    }
    if (knobs == null) {
      throw new IllegalArgumentException("the schedule has no line 'knobs'");
    }
    return new Plan(
        fields.number("seed"),
        (int) fields.number("members"),
        (int) fields.number("clients"),
        (int) fields.number("watchers"),
        (int) fields.numberOr("idle", 0),
        fields.numberOr("users", 0) != 0,
        fields.number("millis"),
        knobs,
        new Scale(
            (int) fields.numberOr("count", Scale.FULL.countMax()),
            (int) fields.numberOr("bytes", 1),
            (int) fields.numberOr("time", 1)),
        new Mix(
            kinds,
            (int) fields.number("keys"),
            (int) fields.number("think"),
            (int) fields.numberOr("lease", Mix.LEASE_SECONDS)),
        faults);
  }

  private static Knobs knobs(List<String> words) {
    int[] all = words.stream().skip(1).mapToInt(Integer::parseInt).toArray();
    if (all.length != 18) {
      throw new IllegalArgumentException(
          "the line 'knobs' needs 18 numbers, but has " + all.length);
    }
    return new Knobs(
        all[0], all[1], all[2], all[3], all[4], all[5], all[6], all[7], all[8], all[9], all[10],
        all[11], all[12], all[13], all[14], all[15], all[16], all[17]);
  }

  /** Parses and holds fields of the form {@code name=number}. */
  private static final class Fields {
    private final Map<String, Long> values = new TreeMap<>();

    void take(List<String> words) {
      for (String word : words) {
        int equals = word.indexOf('=');
        if (equals > 0) {
          values.put(word.substring(0, equals), Long.parseLong(word.substring(equals + 1)));
        }
      }
    }

    long numberOr(String name, long otherwise) {
      return values.getOrDefault(name, otherwise);
    }

    long number(String name) {
      Long value = values.get(name);
      if (value == null) {
        throw new IllegalArgumentException("the schedule has no field '" + name + "'");
      }
      return value;
    }
  }
}
