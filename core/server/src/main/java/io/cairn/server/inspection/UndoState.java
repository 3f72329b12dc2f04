// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.operations.inspection.Question;
import io.cairn.operations.undo.Outcome;
import io.cairn.operations.undo.Surroundings;
import io.cairn.operations.undo.Tallies;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What the console shows of an undo. */
sealed interface UndoState {
  enum Progress {
    RUNNING,
    STOPPED,
    /** The writes have ended, but some keys were refused. */
    INCOMPLETE,
    FINISHED
  }

  /**
   * A row of the list of a user's runs.
   *
   * @param reversals 0 for an undo, 1 for its reversal, 2 for the reversal of that, and so on
   */
  record Listed(
      Question.Undo question, int reversals, long ageMillis, Progress state, long written) {}

  /** The writes wait for their turn, or are in progress. */
  record Running(long written) implements UndoState {}

  /**
   * A preview, or the end of the writes.
   *
   * @param failure why the writes have stopped early
   */
  record Result(
      Progress state,
      long until,
      List<Group> outcomes,
      boolean hasKubernetesObjects,
      @Nullable Drawing drawing,
      List<String> notices,
      @Nullable String failure)
      implements UndoState {}

  record Drawing(Surroundings around, boolean lacksTimes, long routine) {}

  /** A key with the revision of its change, or a folder with the number of its keys. */
  record Row(Bytes key, long number) {}

  /** The keys with one outcome: their number, and the first keys and folders. */
  record Group(String name, String heading, long count, List<Row> keys, List<Row> folders) {
    static final int ROWS_MAX = 1000;

    static List<Group> listOf(Tallies tallies, boolean isApplied) {
      List<Group> groups = new ArrayList<>();
      tallies.forEach((outcome, tally) -> groups.add(of(outcome, tally, isApplied)));
      return groups;
    }

    private static Group of(Outcome outcome, Tallies.Tally tally, boolean isApplied) {
      return new Group(
          outcome.name().toLowerCase(Locale.ROOT),
          isApplied ? outcome.applied : outcome.planned,
          tally.count,
          rows(tally.keys.stream(), tally.revisions),
          rows(tally.folders.keySet().stream(), tally.folders));
    }

    private static List<Row> rows(Stream<Bytes> keys, Map<Bytes, Long> numbers) {
      return keys.limit(ROWS_MAX)
          .map(key ->
              new Row(FootprintReader.truncated(key).compact(), numbers.getOrDefault(key, 0L)))
          .toList();
    }
  }
}
