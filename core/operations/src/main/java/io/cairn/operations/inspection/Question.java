// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.inspection;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.KeyRange;
import java.util.List;

/** A request to a member. The field {@code ask} of its JSON has the name of the record. */
public sealed interface Question {
  /** Asks for a {@link Footprint}. */
  record Usage(KeyRange range, int offset, int separator, int depth, int limit)
      implements Question {
    public Footprint.Request request() {
      return new Footprint.Request(range, offset, separator, depth, limit);
    }
  }

  /**
   * Asks for the {@link io.cairn.kernel.inspection.Changes} up to the revision {@code until}, or
   * for all if that is 0.
   */
  record History(KeyRange range, long from, long until, int limit) implements Question {}

  /**
   * Asks for the revision that was current at a time. The response is a number, -1 if no member
   * knows.
   */
  record Revision(long ageMillis) implements Question {}

  /**
   * Asks for the age of a revision in milliseconds. The response is -1 if the member does not know.
   */
  record Age(long revision) implements Question {}

  /** Asks for the age of each revision, as the member that applied it first knows it. */
  record Ages(List<Long> revisions) implements Question {}

  /** Asks for the {@link io.cairn.kernel.inspection.RevisionTimes} of the member. */
  record Times() implements Question {}

  /**
   * Asks for the preview of an undo, or starts its writes. The fields are the options of {@code
   * cairnutl undo}.
   *
   * @param only text that each key must contain
   * @param except text that no key may contain, unless it is empty
   * @param run the name under which the member keeps the record of the writes
   * @param reverses the run whose writes are taken back, unless it is empty
   */
  record Undo(
      Bytes prefix,
      String only,
      String except,
      String namespace,
      String deleted,
      long revision,
      long until,
      boolean revertChanged,
      boolean removeNew,
      String run,
      String reverses,
      boolean apply)
      implements Question {}

  /** Asks for the progress or the result of the last writes of an {@link Undo}. */
  record UndoRun(String run) implements Question {}

  /** Asks for the runs of {@link Undo} that the member keeps for the caller, newest first. */
  record Undos() implements Question {}

  /** Asks for the leases that have keys, all of which the caller may read. */
  record OwnLeases() implements Question {}

  /** Asks for the {@link Load} of the cluster. */
  record Top(int seconds, Load.Order order, int limit) implements Question {}
}
