// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.run;

import io.cairn.simulator.environment.Bottleneck.Excess;
import io.cairn.simulator.operator.Incident;
import java.util.List;

/** A fault or an operator's action. The member is given by its number, or {@link #LEADER}. */
public sealed interface Fault {
  /**
   * A member number that stands for whichever member is the leader when the fault occurs. In a
   * {@link Restart}, it stands for all members that are down.
   */
  long LEADER = 0;

  /**
   * A member's process is killed. If {@code power} is true, the power fails too, and unsynced data
   * may be lost.
   */
  record Crash(long member, boolean power) implements Fault {}

  /**
   * A power failure in the middle of a disk operation. The next {@code operations} operations
   * succeed, and the following operation is interrupted.
   */
  record Within(long member, int operations) implements Fault {}

  /** A member's process is started, unless it is already running. */
  record Restart(long member) implements Fault {}

  /** A member's process is paused while its clock keeps running. */
  record Pause(long member, long millis) implements Fault {}

  /**
   * Changes the clocks or the speed of a member's machine.
   *
   * @param clockPerMille the rate of its clock, 1000 if exact
   * @param wallOffsetMillis the error of its wall clock
   * @param slowness the factor by which everything takes longer
   */
  record Machine(long member, int clockPerMille, long wallOffsetMillis, int slowness)
      implements Fault {}

  /** A machine is suspended, as a virtual machine can be. Its clock stops too. */
  record Sleep(long member, long millis) implements Fault {}

  /** All messages from member {@code from} to member {@code to} are lost. */
  record Cut(long from, long to) implements Fault {}

  /** Restores all connections to the default properties. */
  record Heal() implements Fault {}

  /**
   * Sets the default properties of connections.
   *
   * @param delayMicros the mean delay
   * @param lossPerMille how many of a thousand messages are lost
   * @param wildPerMille the rate of both duplication and reordering, per thousand messages
   */
  record Wires(long delayMicros, int lossPerMille, int wildPerMille) implements Fault {}

  /** The connections between two members break. */
  record Break(long a, long b) implements Fault {}

  /**
   * The latency or the error rates of a member's disk change.
   *
   * @param slowMillis the duration of a slow sync
   * @param slowPerMille how many of a thousand syncs are slow
   * @param syncErrors how many of ten thousand syncs fail
   * @param writeErrors how many of ten thousand writes fail
   */
  record Disk(long member, long slowMillis, int slowPerMille, int syncErrors, int writeErrors)
      implements Fault {}

  /**
   * One bit flips in a stopped member's log.
   *
   * @param perMille the bit's position within the part of the log that is known to be durable, in
   *     thousandths; 500 means the middle
   */
  record Rot(long member, int perMille) implements Fault {}

  /**
   * A member's storage engine is damaged. If the member is running, a bit is flipped in one record.
   * If the member is down, the whole engine is lost.
   *
   * @param perMille selects the record, in thousandths; 500 means the middle record
   */
  record Spoil(long member, int perMille) implements Fault {}

  /** A stopped member's data directory is emptied. */
  record Wipe(long member) implements Fault {}

  /** The directory of a member is copied, whether or not the member is running. */
  record Copy(long member) implements Fault {}

  /** A stopped member's data directory is replaced by an earlier copy. */
  record RollBack(long member) implements Fault {}

  /**
   * All members run with {@code --auto-rejoin} from their first start. The scheduled time of this
   * fault is ignored.
   */
  record AutoRejoin() implements Fault {}

  /** The log is in PostgreSQL, unless the run has been given its parts. The time is ignored. */
  record Postgres() implements Fault {}

  /** The leader writes an archive, which is restored at the end. The time is ignored. */
  record Archive() implements Fault {}

  /** Sets the free space on a member's disk. A negative value means unlimited space. */
  record Room(long member, long bytes) implements Fault {}

  /** The leader is asked to transfer leadership. */
  record Transfer(long to) implements Fault {}

  /** A membership change. */
  record Change(What what, long member) implements Fault {
    /** The kind of change. */
    public enum What {
      /** Adds a voter and starts its process. */
      ADD,
      /** Adds a learner and starts its process. */
      LEARN,
      /** Promote a learner. */
      PROMOTE,
      /** Remove a member. */
      REMOVE
    }
  }

  /**
   * One member is sick for a while. If a plan has no other faults, {@link SickMembers} checks that
   * clients do not suffer.
   */
  record Sick(Illness illness, long member) implements Fault {
    /** What is wrong with the member. */
    public enum Illness {
      /** It reaches neither its peers nor a shared log. */
      CUT_OFF,
      /** It receives nothing from its peers. */
      DEAF,
      /** Its peers receive nothing from it. */
      MUTE,
      /** It reaches its other peers, but not the leader or the shared log. */
      ONE_LINK,
      /** Its syncs hang. */
      STALLED,
      /** It applies nothing, as when a read of its engine hangs. */
      STUCK,
      /** Its process is killed. */
      KILLED
    }
  }

  /** All links have a constant delay from here on. */
  record Distance(long micros) implements Fault {}

  /**
   * Links are slow for a while, under a load of large writes. If a plan has no other faults, {@link
   * SlowLinks} checks who leads.
   *
   * @param overload by how many times the load exceeds the bandwidth; for {@link Trouble#DISTANCE},
   *     the delay in tenths of an election timeout
   * @param writes into how many writes the load of an election timeout is divided
   */
  record Slow(Trouble trouble, long member, Excess excess, int overload, int writes)
      implements Fault {
    /** Which links are slow. */
    public enum Trouble {
      /** All that the member sends shares a bottleneck. */
      UPLINK,
      /** All that the member receives shares a bottleneck. */
      DOWNLINK,
      /** The link from the leader to the member has a bottleneck. */
      ONE_LINK,
      /** The links between the leader and the member have a long delay. */
      DISTANCE,
      /** Each member has a bottleneck for all that it sends. */
      ALL_UPLINKS,
      /** The same, but the load is one write that takes longer than an election timeout. */
      LONG_MESSAGE
    }
  }

  /** Defragments the engine of a member. */
  record Defragment(long member) implements Fault {}

  /** Raises or clears a NOSPACE alarm. */
  record Alarm(long member, boolean raise) implements Fault {}

  /**
   * An incident for the simulated operator. Incidents take as long as they need, so their times
   * give only the order. A plan with incidents has no other faults.
   *
   * @param seed the source of the incident's random choices, including the faults during it
   */
  record Operate(Incident incident, long seed) implements Fault {}

  /** A fault and its scheduled time, in milliseconds from the start of the run. */
  record Timed(long atMillis, Fault fault) {}

  /** The categories of faults. The random seed of a run determines which categories are enabled. */
  enum Kind {
    /** Crashes and restarts of processes. */
    KILL,
    /** Power cuts. */
    POWER,
    /** Simultaneous crashes of all processes. */
    ALL_DOWN,
    /** Pauses and slow machines. */
    PAUSE,
    /** Clock drift and skew. */
    CLOCK,
    /** Partitions. */
    PARTITION,
    /** Lost, delayed and duplicated messages. */
    WIRES,
    /** Connections that break. */
    BREAK,
    /** Slow disks. */
    SLOW_DISK,
    /** Disks that fail. */
    BAD_DISK,
    /** Disks that fill up. */
    FULL_DISK,
    /** Transfers of leadership. */
    TRANSFER,
    /** Changes of membership. */
    CHANGE,
    /** Corruption of data at rest. */
    ROT,
    /** Defragmentation. */
    DEFRAGMENT,
    /** NOSPACE alarms. */
    ALARM
  }

  /** Returns the class to which this fault belongs. */
  default Kind kind() {
    return switch (this) {
      case Crash crash -> crash.power() ? Kind.POWER : Kind.KILL;
      case Within _ -> Kind.POWER;
      case Restart _ -> Kind.KILL;
      case Pause _ -> Kind.PAUSE;
      case Machine _, Sleep _ -> Kind.CLOCK;
      case Cut _, Heal _, Sick _ -> Kind.PARTITION;
      case Wires _, Distance _, Slow _ -> Kind.WIRES;
      case Break _ -> Kind.BREAK;
      case Disk disk -> disk.syncErrors() + disk.writeErrors() > 0 ? Kind.BAD_DISK : Kind.SLOW_DISK;
      case Rot _, Spoil _, Wipe _, Copy _, RollBack _ -> Kind.ROT;
      case Room _ -> Kind.FULL_DISK;
      case AutoRejoin _, Postgres _, Archive _ -> Kind.ROT;
      case Transfer _ -> Kind.TRANSFER;
      case Change _, Operate _ -> Kind.CHANGE;
      case Defragment _ -> Kind.DEFRAGMENT;
      case Alarm _ -> Kind.ALARM;
    };
  }

  /** Formats the fault as a line of a schedule: its name and its fields. */
  default String text() {
    return switch (this) {
      case Crash f -> "crash " + f.member() + (f.power() ? " power" : " process");
      case Within f -> "crash-within " + f.member() + " " + f.operations();
      case Restart f -> "restart " + f.member();
      case Pause f -> "pause " + f.member() + " " + f.millis();
      case Machine f ->
          "machine %d %d %d %d"
              .formatted(f.member(), f.clockPerMille(), f.wallOffsetMillis(), f.slowness());
      case Sleep f -> "sleep " + f.member() + " " + f.millis();
      case Cut f -> "cut " + f.from() + " " + f.to();
      case Heal _ -> "heal";
      case Sick f -> "sick " + f.illness() + " " + f.member();
      case Distance f -> "distance " + f.micros();
      case Slow f ->
          "slow %s %d %s %d %d"
              .formatted(f.trouble(), f.member(), f.excess(), f.overload(), f.writes());
      case Operate f -> "incident " + f.incident() + " " + f.seed();
      case Wires f ->
          "wires %d %d %d".formatted(f.delayMicros(), f.lossPerMille(), f.wildPerMille());
      case Break f -> "break " + f.a() + " " + f.b();
      case Disk f ->
          "disk %d %d %d %d %d"
              .formatted(
                  f.member(), f.slowMillis(), f.slowPerMille(), f.syncErrors(), f.writeErrors());
      case Rot f -> "rot " + f.member() + " " + f.perMille();
      case Spoil f -> "spoil " + f.member() + " " + f.perMille();
      case Wipe f -> "wipe " + f.member();
      case Copy f -> "copy " + f.member();
      case RollBack f -> "roll-back " + f.member();
      case AutoRejoin _ -> "auto-rejoin";
      case Postgres _ -> "postgres";
      case Archive _ -> "archive";
      case Room f -> "room " + f.member() + " " + f.bytes();
      case Transfer f -> "transfer " + f.to();
      case Change f -> "change " + f.what() + " " + f.member();
      case Defragment f -> "defragment " + f.member();
      case Alarm f -> "alarm " + f.member() + (f.raise() ? " raise" : " end");
    };
  }

  /** Parses the result of {@link #text}. */
  static Fault parse(String line) {
    List<String> words = List.of(line.strip().split(" +", -1));
    return switch (words.getFirst()) {
      case "crash" -> new Crash(at(words, 1), words.get(2).equals("power"));
      case "crash-within" -> new Within(at(words, 1), (int) at(words, 2));
      case "restart" -> new Restart(at(words, 1));
      case "pause" -> new Pause(at(words, 1), at(words, 2));
      case "machine" ->
          new Machine(at(words, 1), (int) at(words, 2), at(words, 3), (int) at(words, 4));
      case "sleep" -> new Sleep(at(words, 1), at(words, 2));
      case "cut" -> new Cut(at(words, 1), at(words, 2));
      case "incident" -> new Operate(Incident.valueOf(words.get(1)), at(words, 2));
      case "sick" -> new Sick(Sick.Illness.valueOf(words.get(1)), at(words, 2));
      case "distance" -> new Distance(at(words, 1));
      case "slow" ->
          new Slow(
              Slow.Trouble.valueOf(words.get(1)),
              at(words, 2),
              Excess.valueOf(words.get(3)),
              (int) at(words, 4),
              (int) at(words, 5));
      case "heal" -> new Heal();
      case "wires" -> new Wires(at(words, 1), (int) at(words, 2), (int) at(words, 3));
      case "break" -> new Break(at(words, 1), at(words, 2));
      case "disk" ->
          new Disk(
              at(words, 1),
              at(words, 2),
              (int) at(words, 3),
              (int) at(words, 4),
              (int) at(words, 5));
      case "wipe" -> new Wipe(at(words, 1));
      case "copy" -> new Copy(at(words, 1));
      case "roll-back" -> new RollBack(at(words, 1));
      case "rot" -> new Rot(at(words, 1), (int) at(words, 2));
      case "spoil" -> new Spoil(at(words, 1), (int) at(words, 2));
      case "auto-rejoin" -> new AutoRejoin();
      case "postgres" -> new Postgres();
      case "archive" -> new Archive();
      case "room" -> new Room(at(words, 1), at(words, 2));
      case "transfer" -> new Transfer(at(words, 1));
      case "defragment" -> new Defragment(at(words, 1));
      case "alarm" -> new Alarm(at(words, 1), words.get(2).equals("raise"));
      case "change" -> new Change(Change.What.valueOf(words.get(1)), at(words, 2));
      default -> throw new IllegalArgumentException("unknown fault '" + line + "'");
    };
  }

  private static long at(List<String> words, int index) {
    return Long.parseLong(words.get(index));
  }
}
