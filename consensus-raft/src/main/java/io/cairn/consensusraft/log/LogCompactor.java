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
 * snapshot. While a snapshot is checked and installed, more entries may be written than the log
 * usually keeps. These entries stay until the receiver has them; otherwise the receiver would need
 * one snapshot after another.
 */
@OnLane("raft")
public final class LogCompactor {
  /**
   * Applied entries that stay in the log for other members.
   *
   * @param entries the number of applied entries to keep, as long as they fit into {@code bytes}
   * @param bytes the bound for entries that other members may need
   * @param bytesWhileSending the bound while a snapshot is sent to a member, and until that member
   *     has the entries after the snapshot
   * @param memoryBytes how many bytes of applied entries stay in memory for followers
   */
  public record Kept(long entries, long bytes, long bytesWhileSending, int memoryBytes) {
    /** The default, which keeps as many entries as etcd does. */
    public static final Kept STANDARD = new Kept(5000, 64 << 20, 512 << 20, 16 << 20);

    /** Returns the standard limits, with the given number of log entries and of bytes in memory. */
    public static Kept of(long entries, int memoryBytes) {
      return new Kept(entries, STANDARD.bytes, STANDARD.bytesWhileSending, memoryBytes);
    }
  }

  /**
   * The log stops keeping entries for the receiver of a snapshot once the receiver has made no
   * progress for this many ticks.
   */
  private static final int IDLE_TICKS_MAX = 100;

  /** Marks the entries that are kept for a member that receives a snapshot. */
  private static final class Pin {
    /** A lower bound of the last index that the member holds. */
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

  // The pins, at most one per member.
  private final TreeMap<Long, Pin> pinned = new TreeMap<>();

  /** Where the log ended at the last tick. */
  private long lastIndexBefore = Long.MAX_VALUE;

  /** The last request to compact the log, and the log's last index and term at that time. */
  private Asked asked = new Asked(new LogWork.Cut(0, 0, 0), 0, 0);

  /**
   * The inputs of a compaction. If they have not changed, the result is the same, so an idle member
   * need not wake its log lane.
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
   * Makes the log keep the entries after the current applied index for {@code member}. Called when
   * a snapshot is being sent to that member.
   */
  public void pin(long member) {
    pinned.computeIfAbsent(member, _ -> new Pin(core.applied())).sending = true;
  }

  /**
   * Called when the transfer has ended.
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
   * Whether a member's pin can be released. This is the case if the member lags by at most one
   * tick, or has stopped making progress.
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
