// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.parts;

import io.cairn.spi.environment.Rng;

/**
 * A simulated member's size limits and time intervals. They are small enough to make rare code
 * paths common.
 *
 * @param heartbeatMillis the length of a tick
 * @param electionMillis the election timeout
 * @param segmentBytes the size of a log segment
 * @param entriesForOthers how many applied entries stay in the log for followers
 * @param appendBytes entries per append message
 * @param inflight unacknowledged appends per follower
 * @param windowBytes applied entries kept in memory for followers
 * @param flushOperations records per engine commit
 * @param flushBytes bytes per engine commit
 * @param flushMillis how long a change waits before it is flushed
 * @param unflushedBytes the size limit for unflushed changes
 * @param barrierBytes the flushed bytes that trigger a barrier
 * @param progressMillis the interval of progress notifications
 * @param requestMillis the request timeout
 * @param probePerMille how often an unlikely but legal choice is taken
 * @param fragmentBytes the size above which a watch response is fragmented, if the watcher allows
 *     it
 * @param recentBytes the size of the recent log, and the limit on history that was fetched for
 *     watchers
 * @param longestValueBytes the length of the occasional large values that clients write; 0 if all
 *     values are small
 */
public record Knobs(
    int heartbeatMillis,
    int electionMillis,
    int segmentBytes,
    int entriesForOthers,
    int appendBytes,
    int inflight,
    int windowBytes,
    int flushOperations,
    int flushBytes,
    int flushMillis,
    int unflushedBytes,
    int barrierBytes,
    int progressMillis,
    int requestMillis,
    int probePerMille,
    int fragmentBytes,
    int recentBytes,
    int longestValueBytes) {
  private static final int FRAGMENT_BYTES = 1 << 19;
  private static final int RECENT_BYTES = 1 << 16;
  private static final int SHORT_SEGMENT_BYTES = 8 << 10;
  private static final int LONG_PIPELINE = 512;

  /**
   * Returns a copy in which clients occasionally write large values, and log segments are large
   * enough to hold them.
   */
  public Knobs withLongValues(int bytes, int segment) {
    return new Knobs(
        heartbeatMillis,
        electionMillis,
        segment,
        entriesForOthers,
        appendBytes,
        inflight,
        windowBytes,
        flushOperations,
        flushBytes,
        flushMillis,
        unflushedBytes,
        barrierBytes,
        progressMillis,
        requestMillis,
        probePerMille,
        fragmentBytes,
        recentBytes,
        bytes);
  }

  /** Returns a copy in which a leader sends as far ahead as in production, and keeps its log. */
  public Knobs withLongPipeline(int segment) {
    return new Knobs(
        heartbeatMillis,
        electionMillis,
        segment,
        LONG_PIPELINE,
        appendBytes,
        LONG_PIPELINE,
        windowBytes,
        flushOperations,
        flushBytes,
        flushMillis,
        unflushedBytes,
        barrierBytes,
        progressMillis,
        requestMillis,
        probePerMille,
        fragmentBytes,
        recentBytes,
        longestValueBytes);
  }

  /**
   * Returns a copy with very short log retention. With these settings, a member needs a snapshot
   * even after a brief outage.
   */
  public Knobs withShortLog() {
    return new Knobs(
        heartbeatMillis,
        electionMillis,
        SHORT_SEGMENT_BYTES,
        entriesForOthers,
        appendBytes,
        inflight,
        0,
        flushOperations,
        flushBytes,
        flushMillis,
        unflushedBytes,
        Math.min(barrierBytes, SHORT_SEGMENT_BYTES),
        progressMillis,
        requestMillis,
        probePerMille,
        fragmentBytes,
        recentBytes,
        longestValueBytes);
  }

  /** Returns a copy that keeps only {@code bytes} of recent or unflushed records in memory. */
  public Knobs withMemory(int bytes) {
    return new Knobs(
        heartbeatMillis,
        electionMillis,
        segmentBytes,
        entriesForOthers,
        appendBytes,
        inflight,
        windowBytes,
        flushOperations,
        flushBytes,
        flushMillis,
        bytes,
        barrierBytes,
        progressMillis,
        requestMillis,
        probePerMille,
        fragmentBytes,
        bytes,
        longestValueBytes);
  }

  /** Picks a random value for every knob except {@code longestValueBytes}, which is 0. */
  public static Knobs draw(Rng rng) {
    int heartbeat = pick(rng, 20, 50, 100);
    return new Knobs(
        heartbeat,
        heartbeat * pick(rng, 5, 10),
        pick(rng, 16, 32, 64, 128) << 10,
        rng.below(pick(rng, 10, 200)),
        pick(rng, 100, 2_000, 1 << 20),
        1 + rng.below(8),
        pick(rng, 0, 1_000, 1 << 20),
        1 + rng.below(40),
        pick(rng, 300, 2_000, 20_000),
        pick(rng, 5, 30, 100),
        pick(rng, 2_000, 20_000, 1 << 20),
        pick(rng, 500, 5_000, 50_000),
        pick(rng, 200, 1_000, 5_000),
        pick(rng, 1_500, 3_000, 7_000),
        pick(rng, 0, 10, 200),
        pick(rng, 150, 1_000, FRAGMENT_BYTES),
        pick(rng, 500, 5_000, RECENT_BYTES),
        0);
  }

  private static int pick(Rng rng, int... choices) {
    return choices[rng.below(choices.length)];
  }
}
