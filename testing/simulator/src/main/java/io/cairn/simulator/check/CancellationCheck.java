// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.History;
import io.cairn.simulator.history.Watching;
import io.cairn.spi.environment.OnLane;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.LongUnaryOperator;

/** Checks that no compaction cancels a watcher whose client reads promptly (W2). */
@OnLane("owner")
public final class CancellationCheck {
  private CancellationCheck() {}

  /**
   * Checks the watchers of {@code promptClients}. A watcher may be cancelled if its revision was
   * compacted before its creation, or if its member has skipped revisions with a snapshot.
   *
   * @param snapshotRevision gives the highest revision of a snapshot that a member has installed
   */
  public static List<Violation> run(
      History history, LongUnaryOperator snapshotRevision, Set<Integer> promptClients) {
    List<Violation> violations = new ArrayList<>();
    for (Watching watching : history.watchings()) {
      long created = watching.createdRevision();
      if (promptClients.contains(watching.client())
          && !watching.messages().isEmpty()
          && watching.messages().getLast() instanceof Watching.Received.Compacted(long compacted)
          && compacted > created
          && snapshotRevision.applyAsLong(watching.member()) <= created) {
        violations.add(
            new Violation(
                "W2",
                "client %d reads promptly, but its watcher of %s from revision %d was cancelled at %d"
                    .formatted(watching.client(), watching.range(), created, compacted)));
      }
    }
    return violations;
  }
}
