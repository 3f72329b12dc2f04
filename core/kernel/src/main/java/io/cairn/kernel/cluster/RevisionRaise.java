// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.cluster;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.spi.consensus.ForcibleConsensus.Position;
import io.cairn.spi.consensus.RestorableLog;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Moves a store whose history was replaced to revisions that no client has seen (decision 074).
 *
 * <p>A restore or a forced start only {@linkplain MemberRegistry#demandRaise demands} the raise,
 * and so does the mark of a restored {@link RestorableLog}. Each member proposes a target before it
 * serves, and the first in the log takes effect. So members that were restored separately agree,
 * and two restores of one file differ.
 *
 * @param random a number that differs between any two starts
 */
@ThreadSafe
public record RevisionRaise(ServiceContext context, MemberRegistry members, long random) {
  /** Lua prints the numbers below this one exactly. The clock reaches it in 2057. */
  public static final long ORDINARY_LIMIT = 100_000_000_000_000L;

  private static final long ORIGIN_MILLIS = Instant.parse("2026-01-01T00:00:00Z").toEpochMilli();
  private static final long STEPS_PER_MILLI = 100;

  /** An earlier clock has been reset, perhaps to the first day of the year. */
  private static final long CLOCK_MILLIS_MIN = Instant.parse("2026-02-01T00:00:00Z").toEpochMilli();

  private static final long CLOCK_MILLIS_MAX = ORIGIN_MILLIS + ORDINARY_LIMIT / STEPS_PER_MILLI - 1;

  /** The least distance that is skipped without a usable clock. */
  private static final long BLIND_DISTANCE = 1_000_000_000;

  /** The bound of the random part of that distance. The clock covers it in about a day. */
  private static final long BLIND_SPREAD = 10 * BLIND_DISTANCE;

  /** A later target would soon exceed the integers of JavaScript. */
  private static final long TARGET_MAX = 8_800_000_000_000_000L;

  /**
   * The revision that follows {@code revision} when a raise is applied. Logs are replayed, so this
   * function must stay the same in all releases.
   */
  public static long after(long revision, long target) {
    return revision < target && target <= TARGET_MAX ? target : revision + BLIND_DISTANCE;
  }

  /**
   * The revision that the clock chooses, unless the clock is wrong or not ahead of {@code
   * revision}. A store uses fewer revisions than the clock has steps, so the result is ahead of
   * every history that began with an earlier raise.
   */
  static OptionalLong findOnClock(long revision, long wallMillis) {
    if (wallMillis < CLOCK_MILLIS_MIN || wallMillis > CLOCK_MILLIS_MAX) {
      return OptionalLong.empty();
    }
    // The release R9 counted microseconds since 1970, and its revisions must not be used again.
    long clock =
        revision < ORDINARY_LIMIT
            ? (wallMillis - ORIGIN_MILLIS) * STEPS_PER_MILLI
            : TimeUnit.MILLISECONDS.toMicros(wallMillis);
    return clock > revision ? OptionalLong.of(clock) : OptionalLong.empty();
  }

  /** Lets a shared log demand a raise if it has been restored. Call it before consensus starts. */
  public void prepare() {
    if (context.consensus() instanceof RestorableLog log) {
      // Among the entries that the release R9 knows, only a forced change demands a raise. These
      // two are valid in any membership, and leave it as it was.
      long id = random >>> 1 | 1;
      var forced = new ForcedRemoval(0, new Position(0, 0), id, "");
      log.markRestoreWith(
          List.of(
              MemberChange.add(id, List.of(), true, Integer.MAX_VALUE).encode(),
              MemberChange.force(id, forced).encode()));
    }
  }

  /** Raises the revision if the applied entries demand that. The caller repeats a failed call. */
  public CompletableFuture<Void> complete() {
    if (!members.awaitsRaise()) {
      return CompletableFuture.allOf();
    }
    long kept = context.statePublisher().state().revision();
    long distance = context.options().cluster().raiseDistance();
    long wallMillis = context.time().wallMillis();
    OptionalLong chosen =
        distance > 0 ? OptionalLong.of(kept + distance) : findOnClock(kept, wallMillis);
    long target = chosen.orElse(kept + BLIND_DISTANCE + Math.floorMod(random, BLIND_SPREAD));
    return context
        .proposer()
        .propose(new Command.RaiseRevision(target))
        .thenAccept(done -> {
          long raised = done.header().revision();
          EventLog log = context.log();
          log.info(
              "raised the revision and compacted the history, so that clients read again",
              field("kept-revision", kept),
              field("new-revision", raised));
          if (chosen.isEmpty() && raised == target) {
            log.warn(
                "the clock is wrong or behind the revision, so the revision was raised by a random"
                    + " distance; clients may have seen later ones. Check the clock, and restart"
                    + " the clients that watch",
                field("clock", Instant.ofEpochMilli(wallMillis)));
          }
        });
  }
}
