// SPDX-License-Identifier: Apache-2.0
package io.cairn.consensuspostgres.engine;

import io.cairn.consensuspostgres.journal.Head;
import io.cairn.internal.InvariantViolation;
import io.cairn.spi.environment.OnLane;
import java.io.IOException;

/**
 * Stops the member if the journal's history diverges from the history that this member has already
 * seen (J5).
 */
@OnLane("journal")
final class Lineage {
  /** The advice for a journal that cannot be used any more. */
  static final String HOW_TO_SEED =
      "To keep the data of a member, start it once with --force-new-cluster and a new"
          + " --postgres-schema, and then start the others on that schema with new data"
          + " directories and --initial-cluster-state=existing";

  private final JournalConsensus.Environment environment;
  private final String location;

  private long epoch;
  private long seen;

  /**
   * Reads the member's {@link EpochFile}.
   *
   * @param reached the highest index that the member has applied, in this run or an earlier one
   * @param seeds whether the member may initialize a new journal with the member's own data
   */
  Lineage(JournalConsensus.Environment environment, String location, long reached, boolean seeds)
      throws IOException {
    this.environment = environment;
    this.location = location;
    EpochFile file = EpochFile.read(environment.disk());
    epoch = file.epoch();
    seen = Math.max(reached, file.seen());
    if (seeds && epoch == 0) {
      epoch = environment.rng().next() | 1;
      new EpochFile(epoch, 0).write(environment.disk());
    }
  }

  long epoch() {
    return epoch;
  }

  /** The highest index that this member knows to be committed. */
  long seen() {
    return seen;
  }

  /**
   * Records the head of the journal, as reported in a response. Whenever the journal accepts a
   * request, call this method before using the rest of the response.
   */
  void follow(Head head) {
    if (head.epoch() != epoch) {
      record(new EpochFile(head.epoch(), 0));
      epoch = head.epoch();
    }
    InvariantViolation.check(
        head.index() >= seen, "the accepted head of the journal never moves backwards");
    seen = head.index();
  }

  /**
   * Records that the journal has lost entries, and returns the error message with which the member
   * stops.
   */
  String lost() {
    record(new EpochFile(epoch, seen));
    return ("the journal in %s lacks entries that this member has seen, up to index %d: the"
            + " database has lost commits in a fail-over or a restore, or it holds a different"
            + " history. Stop all members, and keep their data directories. %s. To accept the loss"
            + " instead, start one member with a new data directory and without clients, stop it"
            + " when it is ready, and keep the data of that member")
        .formatted(location, seen, HOW_TO_SEED);
  }

  private void record(EpochFile file) {
    try {
      file.write(environment.disk());
    } catch (IOException e) {
      throw environment
          .exit()
          .fail("cannot write '" + EpochFile.PATH + "' in the data directory; check the disk", e);
    }
  }
}
