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
import java.util.List;
import java.util.Optional;

/** Blocks a copy that has taken writes of its own, and lists those writes. */
record Quarantine(Side source, Side target, Claim claim, Retries retries, PrintStream out) {
  private static final int ATTEMPTS = 3;
  private static final int LINES_MAX = 1_000;
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(30);

  /** Prints what it could not do, because the divergence is the command's error. */
  void impose() throws InterruptedException {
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
   * If nobody was following, or the source does not serve, the clients may have moved on purpose.
   */
  private String block() throws InterruptedException {
    Alarm fence = Fence.quarantining(target);
    if (!target.alarms().contains(fence)) {
      if (source.alarms().stream().anyMatch(alarm -> alarm.kind() == Alarm.Kind.CORRUPT)
          || !claim.isOwn()) {
        return "The target is not blocked, because the clients may have moved there. Stop the"
                   + " cluster that they are not to use.";
      }
      var _ =
          target.await(
              target.store().maintenance().alarm(Caller.LOCAL, Alarm.Action.ACTIVATE, fence));
    }
    return "The target is blocked, so that only the source confirms writes. To keep the target"
               + " instead, stop the source and run:\n"
               + "  "
        + target.access().etcdctl("alarm disarm");
  }

  /**
   * The replay may have gone on after a foreign write, so the source's changes can have later
   * numbers in the target.
   */
  private List<String> list() throws ToolException, InterruptedException {
    long end = target.revision();
    long sourceEnd = source.revision();
    long common = findCommon(Math.min(end, sourceEnd));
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
        "This shows all its changes from there on, with their values:\n  "
            + target.access().etcdctl("watch --prefix '' --rev " + (common + 1)));
    return lines;
  }

  /**
   * Returns a revision that both sides share, or else the oldest from which they can be compared.
   */
  private long findCommon(long newest) throws ToolException, InterruptedException {
    long revision = newest;
    for (long step = 1;
        isKept(revision - 1) && !read(source, revision).equals(read(target, revision));
        step *= 2) {
      while (step > 1 && !isKept(revision - step)) {
        step /= 2;
      }
      revision -= step;
    }
    return revision;
  }

  private boolean isKept(long revision) throws InterruptedException {
    return revision > 0 && !source.isCompacted(revision) && !target.isCompacted(revision);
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
