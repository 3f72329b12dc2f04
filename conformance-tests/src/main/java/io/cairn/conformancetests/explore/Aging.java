// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.conformancetests.internal.Scratch;
import io.cairn.spi.storage.StorageEngine;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/**
 * A history that takes an engine past its first files. Each round writes 1 MiB, and deletes most of
 * the previous round. A few entries of each round stay, so that a file must be merged before it can
 * be removed.
 *
 * @param description what the engine did when the history was drawn
 */
record Aging(List<Step> steps, String description) {
  private static final int BULK_BYTES = 512 << 10;

  /**
   * Runs rounds on an engine until it holds less than half of what was written, within the bounds.
   */
  static Aging draw(Subject subject, long seed, int roundsMin, int roundsMax) {
    return subject.inNewDirectory(directory -> {
      Dice dice = new Dice(new SplittableRandom(seed));
      List<Step> steps = new ArrayList<>();
      Set<Path> seen = new HashSet<>();
      Map<Path, Long> files = Map.of();
      int rounds = 0;
      boolean reuses = false;
      try (StorageEngine engine = subject.open(directory, Subject.MEBIBYTES)) {
        while (rounds < (reuses ? roundsMin : roundsMax)) {
          List<Step.Commit> commits = round(++rounds, dice);
          new Task(
                  () -> {
                    commits.forEach(commit -> engine.commit(Batch.expand(commit.edits())));
                    engine.barrier();
                  })
              .join();
          steps.addAll(commits);
          steps.add(Steps.barrier());
          files = Scratch.fileSizes(directory);
          seen.addAll(files.keySet());
          reuses |= Scratch.bytesIn(directory) < (long) rounds * BULK_BYTES;
        }
      }
      return new Aging(
          steps,
          "a history of %d MiB (the bound is %d), in which the engine began %d files, removed %d, and %s"
              .formatted(
                  rounds,
                  roundsMax,
                  seen.size(),
                  seen.size() - files.size(),
                  reuses ? "reused space" : "did not yet reuse space"));
    });
  }

  private static List<Step.Commit> round(int number, Dice dice) {
    return Stream.of(Steps.LOG, Steps.A)
        .map(table -> {
          int count = 1 + dice.size(200);
          return new Step.Commit(
              List.of(
                  Steps.putMany(table, key(number, 0), 2, Steps.noise(dice.size(500), number)),
                  Steps.putMany(
                      table,
                      key(number, 1),
                      count,
                      Steps.noise(BULK_BYTES / count, dice.below(1_000_000))),
                  Steps.deleteRange(table, key(number - 1, 1), key(number - 1, 2)),
                  // A merge that drops this deletion too early revives an entry of a much older
                  // file.
                  Steps.delete(table, key(number / 2, 0))));
        })
        .toList();
  }

  private static String key(int round, int part) {
    return "%04x%02x".formatted(round, part);
  }
}
