// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.operations.ToolException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Proves that all serving members of both clusters have the same history.
 *
 * <p>Hashes cover the history up to some revision, and take seconds per gigabyte. Later revisions
 * are read back from each member and compared event by event, so little remains to be done under
 * the fence. A compaction or another member makes the proof begin again.
 */
final class Proof {
  private static final Duration EVENT_TIMEOUT = Duration.ofSeconds(15);

  private final Host host;
  private final Members source;
  private final Members target;
  private final Compactions compactions;
  private final Hashes hashes;
  private final Position position;
  private Phase.Proven proven = Phase.Proven.NOTHING;
  private long compacted;
  private long provenValueBytes;

  Proof(
      Host host,
      Members source,
      Members target,
      Compactions compactions,
      Hashes hashes,
      Position position) {
    this.host = host;
    this.source = source;
    this.target = target;
    this.compactions = compactions;
    this.hashes = hashes;
    this.position = position;
  }

  /** Extends the proof at least to the revision that the replay has reached. */
  Phase.Proven extend() throws ToolException, InterruptedException {
    List<Side> sources = source.serving();
    List<Side> targets = target.serving();
    long valueBytes = position.valueBytes();
    long revision = Math.max(proven.revision(), position.revision());
    // If only the target was compacted, LateWrites has done that; copy() refuses anything else.
    if (compactions.ofSource() == compacted
        && (compactions.copy() || compactions.ofTarget() <= proven.revision())
        && proven.sourceMembers().containsAll(ids(sources))
        && proven.targetMembers().containsAll(ids(targets))) {
      compareEvents(
          Stream.concat(sources.stream(), targets.stream()).toList(),
          revision,
          valueBytes - provenValueBytes > Fragments.WHOLE_BYTES_MAX / 2);
    } else {
      Hashes.Equal equal =
          hashes
              .compare(sources, targets)
              .orElseThrow(() -> new StepFailure("the clusters are not yet compacted alike"));
      compacted = equal.compacted();
      revision = equal.revision();
    }
    provenValueBytes = valueBytes;
    proven = new Phase.Proven(revision, ids(sources), ids(targets));
    return proven;
  }

  private void compareEvents(List<Side> members, long last, boolean usesFragments)
      throws ToolException, InterruptedException {
    List<RevisionFeed> feeds =
        members.stream().map(member -> new RevisionFeed(host, member, proven.revision())).toList();
    try {
      for (RevisionFeed feed : last > proven.revision() ? feeds : List.<RevisionFeed>of()) {
        feed.useFragments(usesFragments);
        var _ = feed.open(); // All members prepare their first response at the same time.
      }
      for (long revision = proven.revision() + 1; revision <= last; revision++) {
        Revision expected = next(feeds.getFirst(), members.getFirst());
        for (int i = 1; i < feeds.size(); i++) {
          if (!next(feeds.get(i), members.get(i)).equals(expected)) {
            throw Divergence.unequal(
                "events of the %s and the %s"
                    .formatted(members.getFirst().name(), members.get(i).name()),
                revision);
          }
        }
      }
    } catch (ToolException e) {
      if (Math.max(compactions.ofSource(), compactions.ofTarget()) > proven.revision()) {
        throw new StepFailure("a compaction has disturbed the comparison of events");
      }
      throw e;
    } finally {
      feeds.forEach(RevisionFeed::close);
    }
  }

  private Revision next(RevisionFeed feed, Side member) throws ToolException, InterruptedException {
    Revision next = feed.poll(EVENT_TIMEOUT);
    if (next == null) {
      proven = Phase.Proven.NOTHING; // Hashes may be quicker than these events.
      throw new StepFailure("the " + member.name() + " does not send its events");
    }
    return next;
  }

  private static Set<Long> ids(List<Side> members) {
    return members.stream().map(Side::memberId).collect(Collectors.toSet());
  }
}
