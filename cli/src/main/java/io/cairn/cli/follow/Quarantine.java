// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.cli.command.ToolException;
import io.cairn.environment.Printable;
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

/** Blocks a copy that has taken writes of its own, and lists those writes. */
final class Quarantine {
  private static final Duration USE_TIMEOUT = Duration.ofSeconds(5);
  private static final int ATTEMPTS = 3;
  private static final int LINES_MAX = 1_000;
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);

  private final Members sources;
  private final Members targets;
  private final Side source;
  private final Side target;
  private final Claim claim;
  private final Retries retries;

  Quarantine(Members sources, Members targets, Claim claim, Retries retries) {
    this.sources = sources;
    this.targets = targets;
    this.claim = claim;
    this.retries = retries;
    source = sources.cluster();
    target = targets.cluster();
  }

  /** Prints what it could not do, because the divergence is the command's error. */
  void impose(PrintStream out) throws InterruptedException {
    try {
      // Only a cluster that a run has followed is known to be the copy.
      if (!retries.attempts(ATTEMPTS, target::marks).contains(Claim.LEASE)) {
        return;
      }
      out.println(retries.attempts(ATTEMPTS, this::block));
    } catch (ToolException e) {
      out.println("It is unknown whether the target still accepts writes: " + e.getMessage());
    }
    try {
      retries.attempts(ATTEMPTS, this::list).forEach(out::println);
    } catch (ToolException e) {
      out.println(
          "The target's own writes could not be listed ("
              + e.getMessage()
              + "). Repeat the command.");
    }
  }

  /**
   * The clients may have moved on purpose, so a run that was not following needs proof that they
   * have not.
   */
  private String block() throws ToolException, InterruptedException {
    Alarm fence = Fence.quarantining(target);
    if (!target.alarms().contains(fence)) {
      if (source.alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT)
          || !(claim.isOwn() || isSourceInUse())) {
        return "The target is not blocked, because the clients may have moved there. Stop the"
            + " cluster that they are not to use.";
      }
      var _ =
          target.await(
              target.store().maintenance().alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, fence));
    }
    return "The target is blocked with a CORRUPT alarm, so that only the source confirms writes. It"
               + " lacks the source's newer ones.";
  }

  /** Deletions prove nothing, because the leases of an abandoned cluster expire. */
  private boolean isSourceInUse() throws ToolException, InterruptedException {
    try (var feed = new RevisionFeed(retries.host(), source, source.revision())) {
      for (Revision next; (next = feed.poll(USE_TIMEOUT)) != null; ) {
        if (next.puts().findAny().isPresent()) {
          return true;
        }
      }
      return false;
    }
  }

  /**
   * The replay may have gone on after a foreign write, so the source's changes can have later
   * numbers in the target.
   */
  private List<String> list() throws ToolException, InterruptedException {
    long end = target.revision();
    long sourceEnd = source.revision();
    long newest = Math.min(end, sourceEnd);
    long oldest = oldestKept(newest);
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
          copy.changes().stream()
              .limit(LINES_MAX - (long) lines.size())
              .map(Quarantine::describe)
              .forEach(lines::add);
        }
      }
    }
    lines.addFirst(
        "Changes after revision %d that only the target has: %d%s"
            .formatted(common, lines.size(), lines.size() < LINES_MAX ? "" : " or more"));
    lines.add(
        "This shows their values, among any that were replayed:\n  "
            + target.access().etcdctl("watch --prefix '' --write-out json --rev " + first));
    if (common == oldest && oldest > 1) {
      lines.add("Whether earlier revisions differ is unknown, because they are compacted.");
    }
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

  /** The oldest revision that neither side has compacted, but at most {@code newest}. */
  private long oldestKept(long newest) throws InterruptedException {
    long low = 1;
    for (long high = newest; low < high; ) {
      long middle = (low + high) >>> 1;
      if (source.isCompacted(middle) || target.isCompacted(middle)) {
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

  private static String describe(KeyValue change) {
    return "  %d  %s  %s"
        .formatted(
            change.modRevision(),
            Revision.isPut(change) ? "PUT" : "DELETE",
            Printable.of(change.key()));
  }
}
