// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensusraft.log;

import io.cairn.consensusraft.core.Configuration;
import io.cairn.consensusraft.core.RaftCore;
import io.cairn.spi.consensus.StateMachine;
import io.cairn.spi.environment.OnLane;
import java.util.TreeMap;

/**
 * Decides how much of the log can be compacted. The log keeps the entries that the state machine
 * could still need (C10). It also keeps entries for members that lag slightly or are receiving a
 * snapshot. Writes continue while a member checks and installs a snapshot. The log keeps these new
 * entries until that member has them, even beyond the usual size limit. Otherwise the member would
 * need another snapshot as soon as it had installed the first.
 */
@OnLane("raft")
public final class LogCompactor {
  /**
   * Limits on the applied entries that the log retains for other members.
   *
   * @param entries the number of applied entries to keep, as long as they fit into {@code bytes}
   * @param bytes the normal size limit of the retained entries
   * @param bytesWhileSending the size limit during a snapshot transfer. It applies until the
   *     receiver also has the entries that follow the snapshot
   * @param memoryBytes how many bytes of applied entries stay in memory for followers
   */
  public record Kept(long entries, long bytes, long bytesWhileSending, int memoryBytes) {
    /** The default, which keeps as many entries as etcd does. */
    public static final Kept STANDARD = new Kept(5000, 64 << 20, 512 << 20, 16 << 20);

    /** Returns the standard limits, with {@code entries} and {@code memoryBytes} overridden. */
    public static Kept of(long entries, int memoryBytes) {
      return new Kept(entries, STANDARD.bytes, STANDARD.bytesWhileSending, memoryBytes);
    }
  }

  /**
   * The log stops keeping entries for the receiver of a snapshot once the receiver has made no
   * progress for this many ticks.
   */
  private static final int IDLE_TICKS_MAX = 100;

  /** Prevents the compaction of entries that the receiver of a snapshot still needs. */
  private static final class Pin {
    /** Once the member has installed the snapshot, it needs only the entries after this index. */
    long index;

    boolean sending = true;
    int idleTicks;

    Pin(long index) {
      this.index = index;
    }
  }

  private final RaftCore core;
  private final StateMachine machine;
  private final LogWork log;
  private final LogPipeline logPipeline;
  private final Kept kept;

  // Maps a member ID to the pin that retains log entries for that member.
  private final TreeMap<Long, Pin> pinned = new TreeMap<>();

  /** The last index of the log at the previous tick. */
  private long lastIndexBefore = Long.MAX_VALUE;

  /** The last request to compact the log, and the log's last index and term at that time. */
  private Asked asked = new Asked(new LogWork.Cut(0, 0, 0), 0, 0);

  /**
   * The inputs of a log compaction. If they are the same as last time, the compaction is skipped,
   * so that an idle member does not wake its log lane.
   */
  private record Asked(LogWork.Cut cut, long lastIndex, long term) {}

  public LogCompactor(
      RaftCore core, StateMachine machine, LogWork log, LogPipeline logPipeline, Kept kept) {
    this.core = core;
    this.machine = machine;
    this.log = log;
    this.logPipeline = logPipeline;
    this.kept = kept;
  }

  /**
   * Called when a snapshot is being sent to {@code member}. That member will need the entries after
   * the current applied index, so this method makes the log keep them.
   */
  public void pin(long member) {
    pinned.computeIfAbsent(member, _ -> new Pin(core.applied())).sending = true;
  }

  /**
   * Called when a snapshot transfer to {@code member} has succeeded or failed.
   *
   * @param index the index of the snapshot that the member installed, or 0 if the transfer failed
   */
  public void sent(long member, long index) {
    Pin pin = pinned.get(member);
    if (pin != null) {
      pin.sending = false;
      pin.idleTicks = 0;
      pin.index = Math.max(pin.index, index);
    }
  }

  /**
   * Whether the log can stop retaining entries for a member. This is the case if the member has
   * every entry that existed at the previous tick, or has stopped making progress.
   */
  private boolean needsNoMore(long member, Pin pin) {
    if (pin.sending) {
      return false;
    }
    long match = core.matchOf(member);
    pin.idleTicks = match > pin.index ? 0 : pin.idleTicks + 1;
    pin.index = Math.max(pin.index, match);
    return match >= lastIndexBefore || pin.idleTicks > IDLE_TICKS_MAX;
  }

  public void tick() {
    pinned.entrySet().removeIf(pin -> needsNoMore(pin.getKey(), pin.getValue()));
    lastIndexBefore = core.lastIndex();
    Configuration inForce = core.configuration();
    long may = Math.min(machine.durableIndex(), core.applied());
    long should = may;
    if (!inForce.isSoleMember(core.self())) {
      should = Math.min(should, core.applied() - kept.entries);
      for (Configuration.Member member : inForce.members()) {
        long match = core.matchOf(member.id());
        should = match == 0 ? should : Math.min(should, match);
      }
    }
    for (Pin pin : pinned.values()) {
      should = Math.min(should, pin.index);
    }
    long bytesMax = pinned.isEmpty() ? kept.bytes : kept.bytesWhileSending;
    LogWork.Cut cut = new LogWork.Cut(may, should, bytesMax);
    Asked now = new Asked(cut, core.lastIndex(), core.role().term());
    if (!now.equals(asked)) {
      asked = now;
      logPipeline.onLog(() -> log.cut(cut, inForce));
    }
  }
}
