// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.cairn.conformancetests.explore.Step;
import io.cairn.conformancetests.explore.Steps;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** The rules for tables, commits, views and cursors while an engine is open. */
abstract class StorageContentRules extends StorageSuite {
  private static final int READERS = 4;

  @Nested
  @TestsRule(StorageRules.S1)
  @DisplayName("S1 a table is an ordered map from byte keys to byte values")
  class OrderedMaps {
    @Test
    void keysAreOrderedAsUnsignedBytesAndAPrefixComesFirst() {
      List<Bytes> ordered =
          List.of(
              bytes(0),
              bytes(0, 0),
              bytes(0, 0xff),
              bytes(1),
              bytes(0x7f),
              bytes(0x7f, 0xff),
              bytes(0x80),
              bytes(0xff),
              bytes(0xff, 0),
              bytes(0xff, 0xff));
      StorageEngine engine = open();
      for (int i : new int[] {5, 0, 9, 3, 7, 1, 8, 2, 6, 4}) {
        commit(engine, new Mutation.Put(ANY, ordered.get(i), text("v")));
      }

      List<Bytes> visited = new ArrayList<>();
      try (StorageView view = engine.view();
          Cursor cursor = view.scan(ANY, Bytes.EMPTY, Bytes.EMPTY)) {
        while (cursor.next()) {
          visited.add(cursor.key());
        }
      }

      assertThat(visited).isEqualTo(ordered);
    }

    @Test
    void keysOfTheGreatestLengthAreKept() {
      StorageEngine engine = open();
      Bytes low = bytes(new int[255]);
      Bytes high = bytes(IntStream.generate(() -> 0xff).limit(255).toArray());

      commit(
          engine,
          new Mutation.Put(ANY, low, text("low")),
          new Mutation.Put(ASCENDING, high, text("high")));

      assertThat(get(engine, ANY, low)).isEqualTo(text("low"));
      assertThat(get(engine, ASCENDING, high)).isEqualTo(text("high"));
    }

    @Test
    void aPutReplacesAndADeletionRemoves() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"), put(ANY, "b", "1"));

      commit(engine, put(ANY, "a", "2"), delete(ANY, "b"), delete(ANY, "c"));

      assertThat(content(engine, ANY)).containsExactly(entry("a", "2"));
    }

    @Test
    void aDeletedKeyCanBePutAgain() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));
      commit(engine, delete(ANY, "a"));

      commit(engine, put(ANY, "a", "2"));

      assertThat(content(engine, ANY)).containsExactly(entry("a", "2"));
      assertThat(get(engine, ANY, text("a"))).isEqualTo(text("2"));
    }

    @Test
    void aRangeDeletionTakesItsStartAndLeavesItsEnd() {
      StorageEngine engine = open();
      commit(
          engine, put(ANY, "a", "1"), put(ANY, "b", "2"), put(ANY, "c", "3"), put(ANY, "d", "4"));

      commit(engine, deleteRange(ANY, "b", "d"), deleteRange(ANY, "d", "a"));

      assertThat(content(engine, ANY)).containsExactly(entry("a", "1"), entry("d", "4"));
    }

    @Test
    void aRangeDeletionWithoutEndGoesToTheEnd() {
      StorageEngine engine = open();
      Bytes last = bytes(IntStream.generate(() -> 0xff).limit(255).toArray());
      commit(engine, put(ANY, "a", "1"), put(ANY, "b", "2"), new Mutation.Put(ANY, last, last));

      commit(engine, deleteRange(ANY, "b", ""));

      assertThat(content(engine, ANY)).containsExactly(entry("a", "1"));
    }

    @Test
    void tablesDoNotShareKeys() {
      StorageEngine engine = open();

      commit(engine, put(ANY, "k", "any"), put(OTHER, "k", "other"), put(ASCENDING, "k", "asc"));
      commit(engine, delete(ANY, "k"), deleteRange(ASCENDING, "a", "z"));

      assertThat(content(engine, ANY)).isEmpty();
      assertThat(content(engine, OTHER)).containsExactly(entry("k", "other"));
      assertThat(content(engine, ASCENDING)).isEmpty();
    }
  }

  @Nested
  @TestsRule(StorageRules.S2)
  @DisplayName("S2 a view shows what was committed before it, and nothing later")
  class StableViews {
    @Test
    void laterCommitsDoNotReachAView() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"), put(ANY, "b", "1"), put(ASCENDING, "a", "1"));

      try (StorageView view = engine.view()) {
        commit(engine, put(ANY, "a", "2"), delete(ANY, "b"), put(ANY, "c", "2"));
        commit(engine, deleteRange(ASCENDING, "a", ""));
        engine.barrier();

        assertThat(get(view, ANY, text("a"))).isEqualTo(text("1"));
        assertThat(content(view, ANY)).containsExactly(entry("a", "1"), entry("b", "1"));
        assertThat(drain(view.scanReverse(ANY, Bytes.EMPTY, Bytes.EMPTY)))
            .containsExactly(entry("b", "1"), entry("a", "1"));
        assertThat(content(view, ASCENDING)).containsExactly(entry("a", "1"));
      }
      assertThat(content(engine, ANY)).containsExactly(entry("a", "2"), entry("c", "2"));
    }

    @Test
    void viewsOfManyAgesLiveSideBySide() {
      int ages = Math.clamp(Effort.scale(120), 30, 120);
      StorageEngine engine = open();
      List<StorageView> views = new ArrayList<>();
      for (int i = 0; i < ages; i++) {
        commit(engine, put(ANY, "k", "" + i), put(ASCENDING, "" + (100 + i), "v"));
        views.add(engine.view());
      }
      engine.reclaim();

      for (int i = 0; i < ages; i++) {
        try (StorageView view = views.get(i)) {
          assertThat(get(view, ANY, text("k"))).isEqualTo(text("" + i));
          assertThat(content(view, ASCENDING)).hasSize(i + 1);
        }
      }
    }

    @Test
    void severalThreadsReadOneView() throws Exception {
      StorageEngine engine = open();
      List<Mutation> batch = new ArrayList<>();
      List<Bytes> keys = new ArrayList<>();
      for (int i = 0; i < 200; i++) {
        keys.add(numbered(i));
        batch.add(new Mutation.Put(ASCENDING, numbered(i), numbered(i)));
      }
      engine.commit(batch);

      // An engine may prepare a view at its first read, so each round has a new one.
      try (ExecutorService readers = Executors.newFixedThreadPool(READERS)) {
        for (int round = 0; round < 25; round++) {
          try (StorageView view = engine.view()) {
            Callable<Object> read = Executors.callable(() -> readOften(view, keys));
            for (Future<Object> reader : readers.invokeAll(Collections.nCopies(READERS, read))) {
              reader.get(); // This rethrows a failure of a read.
            }
          }
        }
      }
    }

    private static void readOften(StorageView view, List<Bytes> keys) {
      for (int round = 0; round < 3; round++) {
        List<Bytes> found = new ArrayList<>();
        view.get(ASCENDING, keys, (position, value) -> found.add(value));
        assertThat(found).isEqualTo(keys);
        assertThat(content(view, ASCENDING)).hasSize(keys.size());
      }
    }

    @Test
    void aViewAndItsCursorOutliveTheFilesThatTheyRead() {
      List<Step> steps = new ArrayList<>();
      for (int round = 0; round <= Math.min(24, Effort.scale(24)); round++) {
        steps.add(Steps.commit(Steps.putMany(Steps.A, "61", 50, Steps.noise(20_000, round))));
        steps.add(Steps.barrier());
        if (round == 0) {
          steps.addAll(List.of(Steps.openView(1), Steps.scan(1, Steps.A, "", "", 1)));
        }
      }

      explorer().replay(steps.toArray(Step[]::new));
    }

    @Test
    void aViewAndItsCursorOutliveManyCommits() {
      List<Step> steps =
          new ArrayList<>(
              List.of(
                  Steps.commit(Steps.putMany(Steps.A, "61", 300, Steps.noise(9, 0))),
                  Steps.openView(1),
                  Steps.scan(1, Steps.A, "", "", 1)));
      for (int i = 1; i <= Math.min(1100, Effort.scale(1100)); i++) {
        steps.add(
            Steps.commit(
                Steps.put(Steps.A, "61", Steps.noise(9, i)),
                Steps.delete(Steps.A, "61%06x".formatted(i))));
      }
      steps.addAll(List.of(Steps.barrier(), Steps.reclaim()));

      explorer().replay(steps.toArray(Step[]::new));
    }
  }

  @Nested
  @TestsRule(StorageRules.S3)
  @DisplayName("S3 a commit applies its mutations in order, all or none")
  class AtomicCommits {
    @Test
    void mutationsApplyInOrder() {
      StorageEngine engine = open();

      commit(
          engine,
          put(ANY, "a", "1"),
          put(ANY, "b", "1"),
          deleteRange(ANY, "a", "c"),
          put(ANY, "b", "2"),
          put(ANY, "c", "1"),
          delete(ANY, "c"));

      assertThat(content(engine, ANY))
          .as("the result of one batch, whose mutations apply in order")
          .containsExactly(entry("b", "2"));
    }

    @Test
    void anEmptyBatchChangesNothing() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));

      engine.commit(List.of());

      assertThat(content(engine, ANY)).containsExactly(entry("a", "1"));
    }

    @Test
    void noViewShowsAPartOfABatch() throws Exception {
      int batches = Level.ofThisRun().pick(200, 2000);
      StorageEngine engine = open();
      FutureTask<Void> writing =
          new FutureTask<>(
              () -> {
                for (int batch = 0; batch < batches; batch++) {
                  List<Mutation> mutations = new ArrayList<>();
                  for (int i = 0; i < 100; i++) {
                    mutations.add(put(i % 2 == 0 ? ANY : OTHER, "k" + i, "" + batch));
                  }
                  engine.commit(mutations);
                }
              },
              null);
      Thread writer = Thread.ofPlatform().start(writing);

      try {
        while (!writing.isDone()) {
          try (StorageView view = engine.view()) {
            List<String> values = new ArrayList<>(content(view, ANY).values());
            values.addAll(content(view, OTHER).values());
            assertThat(values.stream().distinct().count())
                .as("batches in a view that was taken during a commit; publish all tables at once")
                .isLessThanOrEqualTo(1);
            assertThat(values.size())
                .as("keys in a view that was taken during a commit")
                .isIn(0, 100);
          }
        }
      } finally {
        writer.join();
      }
      writing.get(); // This rethrows a failure of a commit.
      assertThat(content(engine, ANY).values()).hasSize(50).containsOnly("" + (batches - 1));
    }

    @Test
    void aCommitThatFailsLeavesNothingBehind(TestReporter reporter) {
      StorageEngine engine = open();
      try (StorageView before = engine.view()) {
        assertThatThrownBy(() ->
                engine.commit(BreakingBatch.thatThrows(put(ANY, "a", "1"), put(ANY, "b", "1"))))
            .isInstanceOf(RuntimeException.class);
        assertThat(content(before, ANY)).isEmpty();
      }
      close(engine);

      if (durable(reporter)) {
        assertThat(content(open(), ANY))
            .as(
                "the content after a failed commit and a reopen; close must not store the failed"
                    + " batch")
            .isEmpty();
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S5)
  @DisplayName("S5 a cursor visits the keys of its range once each, in order or in reverse")
  class Cursors {
    private StorageEngine engineWithLetters() {
      StorageEngine engine = open();
      commit(
          engine, put(ANY, "b", "2"), put(ANY, "d", "4"), put(ANY, "a", "1"), put(ANY, "c", "3"));
      return engine;
    }

    @Test
    void theStartIsVisitedAndTheEndIsNot() {
      try (StorageView view = engineWithLetters().view()) {
        assertThat(drain(view.scan(ANY, text("b"), text("d"))).keySet()).containsExactly("b", "c");
        assertThat(drain(view.scanReverse(ANY, text("b"), text("d"))).keySet())
            .containsExactly("c", "b");
      }
    }

    @Test
    void boundsNeedNotBeKeys() {
      try (StorageView view = engineWithLetters().view()) {
        assertThat(drain(view.scan(ANY, text("aa"), text("cc"))).keySet())
            .containsExactly("b", "c");
        assertThat(drain(view.scanReverse(ANY, text("aa"), text("cc"))).keySet())
            .containsExactly("c", "b");
      }
    }

    @Test
    void emptyBoundsMeanEverything() {
      try (StorageView view = engineWithLetters().view()) {
        assertThat(drain(view.scan(ANY, Bytes.EMPTY, Bytes.EMPTY)).keySet())
            .containsExactly("a", "b", "c", "d");
        assertThat(drain(view.scanReverse(ANY, Bytes.EMPTY, Bytes.EMPTY)).keySet())
            .containsExactly("d", "c", "b", "a");
        assertThat(drain(view.scan(ANY, text("c"), Bytes.EMPTY)).keySet())
            .containsExactly("c", "d");
        assertThat(drain(view.scanReverse(ANY, Bytes.EMPTY, text("c"))).keySet())
            .containsExactly("b", "a");
      }
    }

    @Test
    void aRangeWithoutKeysIsEmptyForEver() {
      try (StorageView view = engineWithLetters().view()) {
        for (boolean reverse : new boolean[] {false, true}) {
          for (String[] range : new String[][] {{"b", "b"}, {"d", "a"}, {"x", "z"}, {"0", "9"}}) {
            Bytes from = text(range[0]);
            Bytes to = text(range[1]);
            try (Cursor cursor =
                reverse ? view.scanReverse(ANY, from, to) : view.scan(ANY, from, to)) {
              assertThat(cursor.next()).isFalse();
              assertThat(cursor.next()).isFalse();
            }
          }
        }
      }
    }

    @Test
    void aCursorThatHasEndedDoesNotBeginAnew() {
      try (StorageView view = engineWithLetters().view()) {
        for (boolean reverse : new boolean[] {false, true}) {
          for (Bytes end : List.of(Bytes.EMPTY, text("d"))) {
            try (Cursor cursor =
                reverse ? view.scanReverse(ANY, text("b"), end) : view.scan(ANY, text("b"), end)) {
              int visited = 0;
              while (cursor.next()) {
                visited++;
              }
              assertThat(visited).isEqualTo(end.isEmpty() ? 3 : 2);
              assertThat(cursor.next()).isFalse();
              assertThat(cursor.next()).isFalse();
            }
          }
        }
      }
    }

    @Test
    void cursorsOfOneViewAreIndependent() {
      try (StorageView view = engineWithLetters().view();
          Cursor up = view.scan(ANY, Bytes.EMPTY, Bytes.EMPTY);
          Cursor down = view.scanReverse(ANY, Bytes.EMPTY, Bytes.EMPTY)) {
        for (int i = 0; i < 4; i++) {
          assertThat(up.next()).isTrue();
          assertThat(down.next()).isTrue();
          assertThat(up.key()).isEqualTo(text("" + (char) ('a' + i)));
          assertThat(down.key()).isEqualTo(text("" + (char) ('d' - i)));
        }
        assertThat(up.next()).isFalse();
        assertThat(down.next()).isFalse();
      }
    }

    @Test
    void longRangesAreCompleteBothWays() {
      int count = Level.ofThisRun().pick(20_000, 200_000);
      StorageEngine engine = open();
      for (int batch = 0; batch < 20; batch++) {
        List<Mutation> mutations = new ArrayList<>();
        for (int i = batch * count / 20; i < (batch + 1) * count / 20; i++) {
          mutations.add(new Mutation.Put(ASCENDING, numbered(i), numbered(i)));
        }
        engine.commit(mutations);
        if (batch % 5 == 0) {
          engine.barrier();
        }
      }

      try (StorageView view = engine.view();
          Cursor up = view.scan(ASCENDING, Bytes.EMPTY, Bytes.EMPTY);
          Cursor down = view.scanReverse(ASCENDING, Bytes.EMPTY, Bytes.EMPTY)) {
        for (int i = 0; i < count; i++) {
          assertThat(up.next() && up.key().equals(numbered(i))).isTrue();
          assertThat(down.next() && down.key().equals(numbered(count - 1 - i))).isTrue();
        }
        assertThat(up.next() || down.next()).isFalse();
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S6)
  @DisplayName("S6 a read returns what was written")
  class FaithfulReads {
    @Test
    void arraysHandedInMayBeWrittenAgain() {
      StorageEngine engine = open();
      byte[] key = {'x', 'k', 'x'};
      byte[] value = {'x', 'v', 'x'};

      commit(engine, new Mutation.Put(ANY, Bytes.of(key, 1, 1), Bytes.of(value, 1, 1)));
      Arrays.fill(key, (byte) '!');
      Arrays.fill(value, (byte) '!');

      assertThat(content(engine, ANY)).containsExactly(entry("k", "v"));
    }

    @Test
    void longValuesAreKeptAsShortOnesAre() {
      new LengthProbe(backend(), directory()).examine();
    }

    @Test
    void valuesOfAllLengthsComeBack() {
      StorageEngine engine = open();
      List<Bytes> values = new ArrayList<>();
      for (int length : new int[] {0, 1, 4095, 4096, 70_000, 1_572_864, 8 << 20}) {
        byte[] value = new byte[length];
        for (int i = 0; i < length; i++) {
          value[i] = (byte) (i * 31 + (i >>> 8));
        }
        values.add(Bytes.of(value));
        try {
          commit(engine, new Mutation.Put(ASCENDING, numbered(values.size()), Bytes.of(value)));
          engine.barrier();
        } catch (StorageException e) {
          throw new BrokenRule(
              StorageRules.S1,
              "a value of %d bytes must be accepted, but the engine throws %s; split values that are too long for it"
                  .formatted(length, e),
              e);
        }
      }

      try (StorageView view = engine.view();
          Cursor cursor = view.scan(ASCENDING, Bytes.EMPTY, Bytes.EMPTY)) {
        for (int i = 0; i < values.size(); i++) {
          String what = "the value of %d bytes".formatted(values.get(i).length());
          assertThat(cursor.next()).as("a cursor finds " + what).isTrue();
          assertThat(cursor.value()).as(what + ", from a cursor").isEqualTo(values.get(i));
          assertThat(get(view, ASCENDING, numbered(i + 1))).as(what).isEqualTo(values.get(i));
        }
      }
    }

    @Test
    void callbackOfALookUpMayReadAndThrow() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "b"), put(ANY, "b", "a"));
      List<Bytes> keys = List.of(text("a"), text("b"));
      List<Bytes> found = new ArrayList<>();

      try (StorageView view = engine.view()) {
        assertThatThrownBy(() ->
                view.get(
                    ANY,
                    keys,
                    (_, _) -> {
                      throw new BreakingBatch.Broken();
                    }))
            .isInstanceOf(RuntimeException.class);
        view.get(
            ANY, keys, (_, link) -> view.get(ANY, List.of(link), (_, value) -> found.add(value)));
      }
      close(engine);

      assertThat(found).isEqualTo(keys);
      assertThatCode(() -> open()).as("the directory is free").doesNotThrowAnyException();
    }

    @Test
    void returnedBytesStayValid() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"), put(ANY, "b", "2"));
      List<Bytes> read = new ArrayList<>();

      try (StorageView view = engine.view();
          Cursor cursor = view.scan(ANY, Bytes.EMPTY, Bytes.EMPTY)) {
        while (cursor.next()) {
          read.add(cursor.key());
          read.add(cursor.value());
        }
        view.get(ANY, List.of(text("a"), text("b")), (position, value) -> read.add(value));
      }
      commit(engine, put(ANY, "a", "3"), put(ANY, "b", "4"));
      close(engine);

      assertThat(read.stream().map(Bytes::toString)).containsExactly("a", "1", "b", "2", "1", "2");
    }

    @Test
    void manyKeysAreReturnedInTheOrderAsked() {
      StorageEngine engine = open();
      List<Mutation> batch = new ArrayList<>();
      for (int i = 0; i < 3000; i += 2) {
        batch.add(new Mutation.Put(ASCENDING, numbered(i), text("v" + i)));
      }
      engine.commit(batch);
      engine.barrier();
      commit(engine, put(ANY, "other", "table"));
      List<Bytes> keys = new ArrayList<>();
      List<String> expected = new ArrayList<>();
      for (int i = 2999; i >= 0; i--) {
        keys.add(numbered(i));
        if (i % 2 == 0) {
          expected.add((2999 - i) + "=v" + i);
        }
      }
      keys.add(numbered(0)); // a duplicate key
      expected.add("3000=v0");

      List<String> found = new ArrayList<>();
      try (StorageView view = engine.view()) {
        view.get(ASCENDING, keys, (position, value) -> found.add(position + "=" + value));
        view.get(
            ASCENDING, List.of(), (position, value) -> found.add("callback for an empty key list"));
      }

      assertThat(found).isEqualTo(expected);
    }
  }
}
