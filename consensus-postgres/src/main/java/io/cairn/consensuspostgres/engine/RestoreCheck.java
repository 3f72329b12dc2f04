// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.consensuspostgres.journal.Request;
import io.cairn.spi.consensus.ConfigurationChange;
import io.cairn.spi.environment.OnLane;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Holds a starting member back while the journal is in doubt (J8). The members that can vouch for
 * the journal get some time to arrive. After that, this member marks the restore in the log.
 */
@OnLane("journal")
final class RestoreCheck {
  /**
   * The wait, in election timeouts. A leader that is cut off resigns after two, so no archiver runs
   * when the revision is raised.
   */
  private static final int ELECTIONS = 5;

  private final JournalConsensus.Environment environment;
  private final String location;
  private final List<Entry> mark;
  private final long waitNanos;

  private boolean isWaiting;
  private OptionalLong sinceNanos = OptionalLong.empty();

  /** A member without a {@code mark} accepts the journal as it is. */
  RestoreCheck(
      JournalConsensus.Environment environment,
      String location,
      List<ConfigurationChange> mark,
      long electionNanos) {
    this.environment = environment;
    this.location = location;
    this.mark = mark.stream().map(Entry::of).toList();
    this.waitNanos = ELECTIONS * electionNanos;
    this.isWaiting = !mark.isEmpty();
  }

  /** Whether this process has not yet seen the journal free of doubt. */
  boolean isWaiting() {
    return isWaiting;
  }

  void observe(Head head) {
    if (!head.isInDoubt()) {
      isWaiting = false;
    } else if (sinceNanos.isEmpty()) {
      sinceNanos = OptionalLong.of(environment.time().nanos());
      environment
          .log()
          .warn(
              "the database may have been restored; the revision will be raised and the history"
                  + " compacted, unless a member that used the database last vouches for it within"
                  + " a few seconds",
              field("journal", location));
    }
  }

  /** The batch that marks the restore, once the wait is over. */
  Request.@Nullable Append findMark() {
    boolean isDue =
        sinceNanos.isPresent() && environment.time().nanos() - sinceNanos.getAsLong() >= waitNanos;
    return isDue ? new Request.Append(mark.size(), BatchFormat.encode(mark), false, 0, 0) : null;
  }
}
