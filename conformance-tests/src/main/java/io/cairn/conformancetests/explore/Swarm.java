// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.explore;

import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Draws one history. Each history has its own subset of the operations, tables, keys and values
 * (swarm testing). Many bugs need an operation to be absent: a barrier that ignores deletions, for
 * example, is correct as long as every batch also has a put.
 */
final class Swarm {
  /**
   * What a history is drawn for. Traces must be short, and faults need a repeatable order of calls.
   */
  enum Purpose {
    MODEL,
    POWER_CUTS,
    FAULTS
  }

  /** Values that an engine may mistake for a marker, or for each other. */
  private static final List<String> PATTERNS =
      List.of("00", "ff", "01", "80", "0a", "4161", "4242", "1f8b");

  /** The cost of an entry, compared with the cost of a byte. */
  private static final int ENTRY_COST = 300;

  private final Dice dice;
  private final Purpose purpose;
  private final Shape shape;
  private final Keys keys;
  private final List<Table> tables;
  private final List<Function<Table, Edit>> edits;
  private final List<Supplier<Edit.Value>> values;
  private final List<Edit.Put> puts = new ArrayList<>();
  private final int views;

  /** An upper bound of the cost of reading or rewriting all data. */
  private long volume;

  Swarm(long seed, int number, Purpose purpose) {
    this.purpose = purpose;
    dice = new Dice(new SplittableRandom(seed + 1_000_003L * number));
    shape =
        switch (purpose) {
          case MODEL -> Shape.plain(number);
          case POWER_CUTS -> Shape.traced(number);
          case FAULTS -> Shape.faulty(number);
        };
    keys = new Keys(dice);
    tables = dice.mix(Steps.TABLES);
    edits = dice.mix(List.of(this::put, this::putAgain, this::delete, this::deleteRange));
    edits.add(this::put);
    int usualLength = dice.size(Math.min(100, shape.length()));
    values =
        dice.mix(
            List.of(
                () -> Steps.noise(dice.size(shape.length()), dice.below(1000)),
                () -> Steps.noise(usualLength, dice.below(1000)),
                () -> Steps.filled(dice.size(shape.length()), dice.of(PATTERNS)),
                () -> Steps.filled(dice.below(3), dice.of(PATTERNS))));
    views = 1 + dice.size(20);
  }

  List<Step> history() {
    Supplier<Step> operations = operations();
    boolean barrierAfterEach = shape.steps() <= 400 && dice.oneIn(purpose == Purpose.MODEL ? 8 : 2);
    boolean changesThreads = purpose == Purpose.MODEL && dice.oneIn(6);
    List<Step> steps = new ArrayList<>();
    // A simple engine copies all its data in every step, so a history with much data ends early.
    long budget = purpose == Purpose.MODEL ? 20_000_000 + 400_000L * shape.steps() : 6_000_000;
    for (int i = 0; i < shape.steps() && budget > 0; i++) {
      Step step = operations.get();
      steps.add(changesThreads && dice.oneIn(2) ? Steps.onOtherThread(step) : step);
      if (barrierAfterEach && step instanceof Step.Commit) {
        steps.add(Steps.barrier());
      }
      budget -= volume;
    }
    if (shape.peaks()) {
      steps.addAll(peak());
    }
    if (!dice.oneIn(4)) {
      steps.add(Steps.barrier());
    }
    return steps;
  }

  private Supplier<Step> operations() {
    List<Supplier<Step>> frequent =
        new ArrayList<>(
            List.of(
                this::commit,
                Steps::barrier,
                () -> Steps.openView(1 + dice.below(views)),
                () -> Steps.closeView(1 + dice.below(views))));
    List<Supplier<Step>> rare =
        new ArrayList<>(
            List.of(Steps::reclaim, Steps::reclaim, this::reopen, Steps::stopReclaiming));
    if (purpose != Purpose.FAULTS) {
      rare.addAll(
          List.of(
              () -> new Step.FailCommit(batch()),
              () -> race(Step.Rival.RECLAIMER),
              Steps::openTwice));
    }
    if (purpose == Purpose.MODEL) {
      frequent.addAll(List.of(this::get, this::scan, this::scan));
      rare.addAll(List.of(Steps::readAll, () -> race(Step.Rival.READERS)));
    }
    List<Supplier<Step>> mix = dice.mix(frequent);
    mix.addAll(Collections.nCopies(1 + mix.size() / 2, this::commit));
    if (purpose != Purpose.MODEL) {
      mix.add(Steps::barrier);
    }
    // Rare operations are slow, and some of them reset what a long history builds up.
    List<Supplier<Step>> rareMix = dice.mix(rare);
    int rarity = Math.max(3, shape.steps() / 8);
    return () -> dice.of(dice.oneIn(rarity) ? rareMix : mix).get();
  }

  /** Takes the largest edit through every operation, which chance would rarely do. */
  private List<Step> peak() {
    Table table = dice.of(tables);
    int count = shape.count() + dice.size(shape.count() / 4);
    Bytes key = keys.toPut(table, count);
    Edit.Put put =
        new Edit.Put(
            table, key, count, Steps.noise(shape.length() + dice.size(shape.length() / 8), 0));
    List<Edit> batch =
        List.of(
            Steps.put(Steps.A, "6669", Steps.noise(4, 1)),
            put,
            Steps.put(Steps.AB, "6c61", Steps.noise(4, 2)));
    List<Step> steps = new ArrayList<>();
    if (purpose != Purpose.FAULTS && dice.oneIn(2)) {
      steps.add(new Step.FailCommit(batch));
    }
    steps.addAll(List.of(observed(new Step.Commit(batch)), Steps.barrier()));
    List<Step> middle =
        new ArrayList<>(List.of(reopen(), scan(), get(), Steps.commit(delete(table))));
    middle.add(
        purpose == Purpose.FAULTS || dice.oneIn(2)
            ? Steps.reclaim()
            : Steps.withReclaimer(
                Steps.commit(Steps.delete(Steps.A, "6669")),
                Steps.barrier(),
                Steps.commit(Steps.delete(Steps.AB, "6c61"))));
    Collections.shuffle(middle, dice.random());
    steps.addAll(middle);
    Edit removal =
        dice.oneIn(3)
            ? new Edit.Delete(table, key, count)
            : new Edit.DeleteRange(table, key, dice.oneIn(2) ? Bytes.EMPTY : Batch.key(key, count));
    steps.addAll(
        List.of(
            observed(Steps.commit(removal)),
            Steps.reclaim(),
            Steps.commit(Steps.put(Steps.A, "6669", Steps.noise(4, 3))),
            Steps.barrier()));
    return steps;
  }

  private Step observed(Step commit) {
    return purpose == Purpose.MODEL ? Steps.withReaders(commit) : commit;
  }

  private Step race(Step.Rival rival) {
    List<Supplier<Step>> choices =
        List.of(this::commit, this::commit, this::commit, Steps::barrier);
    List<Step> steps =
        new ArrayList<>(
            several(1 + dice.size(shape.peaks() ? 1 : 8), () -> dice.of(choices).get()));
    if (rival == Step.Rival.READERS && dice.oneIn(3)) {
      steps.add(Steps.reclaim());
    }
    return new Step.Race(rival, steps);
  }

  private Step reopen() {
    return Steps.reopen(dice.of(List.of(1, 4, 64, 4096)));
  }

  private Step get() {
    Table table = dice.of(tables);
    List<Bytes> asked = several(dice.size(dice.oneIn(10) ? 1100 : 40), () -> keys.toFind(table));
    return new Step.Get(view(), table, dice.oneIn(3) ? asked.stream().sorted().toList() : asked);
  }

  private Step scan() {
    Table table = dice.of(tables);
    List<Bytes> range = range(table);
    return new Step.Scan(
        view(),
        table,
        range.getFirst(),
        range.getLast(),
        dice.oneIn(2),
        dice.oneIn(3) ? dice.size(100) : 1_000_000);
  }

  private int view() {
    return dice.oneIn(2) ? Steps.NEW_VIEW : 1 + dice.below(views);
  }

  private Step commit() {
    return new Step.Commit(batch());
  }

  private List<Edit> batch() {
    List<Function<Table, Edit>> kinds = dice.oneIn(3) ? List.of(dice.of(edits)) : edits;
    return several(dice.size(shape.edits()), () -> dice.of(kinds).apply(dice.of(tables)));
  }

  private Edit put(Table table) {
    int count = count();
    Edit.Value value = dice.of(values).get();
    volume += (long) count * (ENTRY_COST + value.length());
    puts.add(new Edit.Put(table, keys.toPut(table, count), count, value));
    return puts.getLast();
  }

  /** Repeats an earlier put, with the same value or with another of the same length. */
  private Edit putAgain(Table table) {
    Edit.Put earlier = puts.isEmpty() ? null : puts.reversed().get(dice.size(puts.size() - 1));
    if (earlier == null || earlier.table().equals(Steps.LOG)) {
      return put(table);
    }
    return dice.oneIn(2)
        ? earlier
        : new Edit.Put(
            earlier.table(),
            earlier.key(),
            earlier.count(),
            Steps.filled(earlier.value().length(), dice.of(PATTERNS)));
  }

  private Edit delete(Table table) {
    return new Edit.Delete(table, keys.toFind(table), count());
  }

  private Edit deleteRange(Table table) {
    List<Bytes> range = range(table);
    return new Edit.DeleteRange(table, range.getFirst(), range.getLast());
  }

  /** Two bounds, which are in order most of the time. */
  private List<Bytes> range(Table table) {
    Bytes from = keys.bound(table);
    Bytes to = keys.bound(table);
    return to.isEmpty() || from.compareTo(to) < 0 || dice.oneIn(4)
        ? List.of(from, to)
        : List.of(to, from);
  }

  private int count() {
    return Math.max(1, dice.size(shape.count()));
  }

  private static <T> List<T> several(int count, Supplier<T> next) {
    return Stream.generate(next).limit(count).toList();
  }
}
