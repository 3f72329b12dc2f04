// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.environment.Printable;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValue;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Blocks a copy that has diverged, and lists its own writes. A cluster is a copy for as long as it
 * has the {@link Claim}, whoever uses it.
 */
final class Quarantine {

  private static final int ATTEMPTS = 3;
  private static final int LINES_MAX = 1_000;
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);

  private final Members sources;
  private final Members targets;
  private final Side source;
  private final Side target;

  private final Retries retries;

  Quarantine(Members sources, Members targets, Retries retries) {
    this.sources = sources;
    this.targets = targets;

    this.retries = retries;
    source = sources.cluster();
    target = targets.cluster();
  }

  /** Prints what it could not do, because the divergence is the command's error. */
  void impose(PrintStream out) throws InterruptedException {
    String verdict;
    try {
      if (!retries.attempts(ATTEMPTS, this::isCopy)) {
        out.println(
            "The target is not marked as a copy, so it is not blocked, and its writes are not"
                + " listed.");
        return;
      }
      verdict = retries.attempts(ATTEMPTS, this::block);
    } catch (ToolException e) {
      verdict = "It is unknown whether the target still accepts writes: " + e.getMessage();
    }
    try {
      retries.attempts(ATTEMPTS, this::list).forEach(out::println);
    } catch (ToolException e) {
      out.println("The target's own writes could not be listed: " + e.getMessage());
    } finally {
      out.println(verdict);
    }
  }

  /**
   * A silent source may only be stalled. Returns if the operator makes the target the original, or
   * if it is still equal.
   */
  void imposeIfSourceReturns(PrintStream out) throws ToolException, InterruptedException {
    out.printf(
        "The target will be blocked if the source returns. If the clients have moved, it may lack"
            + " their last writes and their locks: see 'When Cairn is dead' in"
            + " docs/operate/migrate.md. Stop the source for good, restart the clients, and run:%n "
            + " %s%n",
        target.access().etcdctl("lease revoke " + Long.toHexString(Claim.LEASE)));
    long revision = retries.call(target::revision);
    if (retries.call(
        () ->
            isCopy()
                && (revision > source.revision()
                    || source.isCompacted(revision - 1)
                    || !haveEqualHashes(revision)))) {
      impose(out);
      throw Divergence.foreignWrite(revision);
    }
    out.println(
        "The target stays writable: it equals the source, or is no longer marked as a copy.");
  }

  private boolean isCopy() throws InterruptedException {
    return target.marks().contains(Claim.LEASE);
  }

  private String block() throws InterruptedException {
    Alarm fence = Fence.quarantining(target);
    if (!target.alarms().contains(fence)) {
      if (source.alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT)) {
        return "The target is not blocked, because the source is. Stop one of them before you"
            + " disarm that alarm.";
      }
      var _ =
          target.await(
              target.store().maintenance().alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, fence));
    }
    return "The target is blocked with a CORRUPT alarm, so that only the source confirms writes. It"
        + " lacks the source's newer ones.";
  }

  /**
   * The replay may have gone on after a foreign write, so the source's changes can have later
   * numbers in the target.
   */
  private List<String> list() throws ToolException, InterruptedException {
    long end = target.revision();
    long sourceEnd = source.revision();
    long newest = Math.min(end, sourceEnd);
    long targetOldest = oldestKept(target, 1, newest);
    long oldest = oldestKept(source, targetOldest, newest);
    long guess = findMatch(oldest, newest);
    // Equal events prove nothing about earlier ones: a heartbeat can reach both sides.
    long common = guess > oldest && haveEqualHashes(guess) ? guess : oldest;
    long first = end + 1;
    List<String> lines = new ArrayList<>();
    try (var copies = new RevisionFeed(retries.host(), target, common);
        var originals = new RevisionFeed(retries.host(), source, common)) {
      Revision original =
          common < sourceEnd && !source.isCompacted(common) ? next(originals) : null;
      for (long number = common + 1; number <= end && lines.size() < LINES_MAX; number++) {
        Revision copy = next(copies);
        if (original != null && original.operations().equals(copy.operations())) {
          original = original.number() < sourceEnd ? next(originals) : null;
        } else {
          first = Math.min(first, number);
          for (KeyValue change :
              copy.changes().stream().limit(LINES_MAX - (long) lines.size()).toList()) {
            lines.add(describe(change, first));
          }
        }
      }
    }
    lines.addFirst(
        "Changes after revision %d that only the target has: %d%s"
            .formatted(common, lines.size(), lines.size() < LINES_MAX ? "" : " or more"));
    if (common == oldest && oldest > 1) {
      lines.addFirst(
          "THIS LIST MAY BE INCOMPLETE. After a compaction, whether earlier revisions differ is unknown. The target's history begins at revision %d."
              .formatted(targetOldest));
      first = targetOldest;
    }
    lines.add(
        "This shows their values, among any that were replayed:\n  "
            + target.access().etcdctl("watch --prefix '' --write-out json --rev " + first));

    return lines;
  }

  /** Returns a recent revision with the same events on both sides, or else {@code oldest}. */
  private long findMatch(long oldest, long newest) throws ToolException, InterruptedException {
    long revision = newest;
    for (long step = 1;
        revision > oldest && !read(source, revision).equals(read(target, revision));
        step *= 2) {
      revision = Math.max(oldest, revision - step);
    }
    return revision;
  }

  private boolean haveEqualHashes(long revision) throws ToolException, InterruptedException {
    Set<Integer> hashes = new HashSet<>();
    for (Members cluster : List.of(sources, targets)) {
      var _ = cluster.count();
      Side member = cluster.serving().getFirst();
      hashes.add(
          member.awaitScan(member.store().maintenance().hashKv(Caller.LOCAL, revision)).hash());
    }
    return hashes.size() == 1;
  }

  /**
   * The oldest revision from {@code first} to {@code newest} that is not compacted, or else the
   * last.
   */
  private static long oldestKept(Side side, long first, long newest) throws InterruptedException {
    long low = first;
    for (long high = newest; low < high; ) {
      long middle = (low + high) >>> 1;
      if (side.isCompacted(middle)) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private Revision read(Side side, long revision) throws ToolException, InterruptedException {
    try (var feed = new RevisionFeed(retries.host(), side, revision - 1)) {
      return next(feed);
    }
  }

  private static Revision next(RevisionFeed feed) throws ToolException, InterruptedException {
    try {
      return Optional.ofNullable(feed.poll(EVENT_TIMEOUT))
          .orElseThrow(() -> new StepFailure("a watch has not sent revision " + (feed.last() + 1)));
    } catch (Divergence e) {
      throw new ToolException("the history after revision " + feed.last() + " cannot be read", e);
    }
  }

  /** Warns of a change that would do harm if it were repeated on the source. */
  private String describe(KeyValue change, long parted) throws InterruptedException {
    String warning =
        source
            .await(source.find(change.key(), 0))
            .map(there ->
                there.modRevision() >= parted
                    ? "  (the source has changed it too)"
                    : there.lease() != 0 ? "  (it has a live lease on the source)" : "")
            .orElse("");
    return "  %d  %s  %s%s"
        .formatted(
            change.modRevision(),
            Revision.isPut(change) ? "PUT" : "DELETE",
            Printable.of(change.key()),
            warning);
  }
}
