// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.decorator;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Lists;
import io.cairn.conformancetests.explore.Explorer;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.decorator.StorageDecorator;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the rules D1 to D4 of {@link io.cairn.spi.decorator}. The tests of a decorator extend this
 * class and override only {@link #fixture}. For D1, they also run the storage suites on the result
 * of {@link StorageDecorator#decorate}.
 */
public abstract class DecoratorConformance {
  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(DecoratorRules.CATALOGUE);

  private static final Table TABLE = new Table("any", Table.KeyOrder.ANY);
  private static final List<Mutation> ROWS =
      IntStream.range(1000, 3000)
          .<Mutation>mapToObj(i ->
              new Mutation.Put(TABLE, Bytes.utf8("k" + i), Bytes.utf8(("v" + i).repeat(i % 100))))
          .toList();

  private static final Table META = new Table("meta", Table.KeyOrder.ANY);

  private ObservedBackend backend;
  private StorageOptions options;

  /** Called by the test class of a decorator. */
  protected DecoratorConformance() {}

  /** Returns the fixture that creates the decorators to test. */
  protected abstract DecoratorFixture fixture();

  @BeforeEach
  final void createBackend(@TempDir Path real, @TempDir Path shown, @TempDir Path natives) {
    backend = new ObservedBackend(fixture().open().backend(), real);
    options = new StorageOptions(shown, List.of(TABLE, META), 16 << 20, natives);
  }

  @AfterEach
  final void disposeBackend() throws Exception {
    backend.dispose();
  }

  @Test
  @TestsRule(DecoratorRules.D1)
  final void decoratedEngineAgreesWithTheModel(@TempDir Path scratch) {
    DecoratorFixture.Subject subject = fixture().open();
    try {
      new Explorer(
              StorageDecorator.decorate(subject.backend(), subject.decorator()),
              scratch,
              options.nativeDirectory())
          .explore(1, 5);
    } catch (BrokenRule e) {
      throw new BrokenRule(DecoratorRules.D1, e.rule() + ": " + e.getMessage(), e);
    }
  }

  @Test
  @TestsRule(DecoratorRules.D2)
  final void newInstanceReadsEverythingFromTheWrappedEngine() {
    try (StorageEngine engine = open()) {
      engine.commit(ROWS);
      engine.barrier();
    }

    try (StorageEngine engine = open()) {
      assertThat(rowsOf(engine)).isEqualTo(ROWS);
    }
    assertThat(options.directory()).as("the decorator's own files").isEmptyDirectory();
  }

  @Test
  @TestsRule(DecoratorRules.D3)
  final void callsReachTheWrappedEngine() {
    try (StorageEngine engine = open()) {
      backend.calls.clear();
      engine.commit(ROWS);
      assertThat(backend.calls).containsOnlyOnce("commit");

      engine.barrier();
      engine.reclaim();
      engine.stopReclaiming();
    }

    assertThat(backend.calls)
        .containsSubsequence("commit", "barrier", "reclaim", "stopReclaiming", "close");
  }

  @Test
  @TestsRule(DecoratorRules.D3)
  final void everyKindOfBatchIsOneCommitThatABarrierCovers() {
    Bytes key = Bytes.utf8("k1000");
    byte[] large = new byte[3 << 20];
    new SplittableRandom(3).nextBytes(large);
    List<Mutation> kinds =
        List.of(
            new Mutation.Put(META, key, Bytes.EMPTY),
            new Mutation.Delete(TABLE, key),
            new Mutation.DeleteRange(TABLE, key, Bytes.EMPTY));
    List<List<Mutation>> batches = new ArrayList<>(Lists.cartesianProduct(kinds, kinds));
    batches.add(
        List.of(
            new Mutation.Put(TABLE, key, Bytes.of(large)),
            new Mutation.Put(META, key, Bytes.of(large))));
    // A busy server commits this many bytes, or this many records, at once.
    batches.add(Collections.nCopies(65, new Mutation.Put(TABLE, key, Bytes.of(new byte[1 << 20]))));
    batches.add(Collections.nCopies(140_000, new Mutation.Put(TABLE, key, key)));
    try (StorageEngine engine = open()) {
      for (List<Mutation> batch : batches) {
        engine.commit(ROWS.subList(0, 2));
        engine.barrier();
        backend.calls.clear();

        engine.commit(batch);
        assertThat(count("commit"))
            .as("the commits for one batch of %d mutations", batch.size())
            .isOne();
        engine.barrier();
        engine.reclaim();

        assertThat(backend.calls)
            .as(
                "the calls for a batch of %s, a barrier and a reclaim",
                batch.stream().map(each -> each.getClass().getSimpleName()).limit(2).toList())
            .containsSubsequence("commit", "barrier", "reclaim");
      }
    }
  }

  @Test
  @TestsRule(DecoratorRules.D1)
  final void everyViewAndCursorIsClosed() {
    useEngine();

    assertThat(count("StorageView.close"))
        .as("the closed views of the wrapped engine")
        .isGreaterThanOrEqualTo(count("view"));
    assertThat(count("Cursor.close"))
        .as("the closed cursors of the wrapped engine")
        .isGreaterThanOrEqualTo(count("StorageView.scan") + count("StorageView.scanReverse"));
  }

  @Test
  @TestsRule(DecoratorRules.D4)
  final void exceptionsKeepTheirClass() {
    IOException cause = new IOException("injected");
    useEngine();
    backend.calls.clear();
    useEngine();
    for (String call : new TreeSet<>(backend.calls)) {
      for (StorageException failure :
          List.of(
              new StorageException.Full("injected", cause),
              new StorageException.Damaged("injected"),
              call.equals("open")
                  ? new StorageException.InUse("injected")
                  : new StorageException.Refused("injected"),
              new StorageException.Failed("injected", cause))) {
        backend.calls.clear();
        backend.fail(call, failure);

        assertThat(catchThrowable(this::useEngine))
            .as("the exception after a failed %s", call)
            .hasSameClassAs(failure);
        if (!call.equals("open") && count("close") == 0) {
          throw new BrokenRule(
              DecoratorRules.D3, "after a failed " + call + ", the wrapped engine stays open");
        }
      }
    }
  }

  @Test
  @TestsRule(DecoratorRules.D4)
  final void wrongOptionFailsTheOpenOrShowsInTheCheckRow(TestReporter reporter) {
    StorageDecorator wrong = fixture().withWrongOption().orElse(null);
    if (wrong == null) {
      Remark.NOT_APPLICABLE.publish(reporter, "a wrong option (the fixture has none)");
      return;
    }
    var check =
        new Mutation.Put(META, Bytes.utf8("format"), Bytes.of(new byte[] {0, 0, 0, 0, 0, 0, 0, 1}));
    try (StorageEngine engine = open()) {
      engine.commit(ROWS);
      engine.commit(List.of(check));
    }

    Throwable refusal = catchThrowable(() -> wrong.open(backend, options).close());

    if (refusal != null) {
      assertThat(refusal).isInstanceOf(StorageException.Failed.class);
    } else {
      try (StorageEngine engine = wrong.open(backend, options);
          StorageView view = engine.view()) {
        List<Bytes> read = new ArrayList<>();
        Throwable failure =
            catchThrowable(
                () -> view.get(META, List.of(check.key()), (_, value) -> read.add(value)));
        assertThat(
                failure instanceof StorageException
                    || (!read.isEmpty() && !read.contains(check.value())))
            .as("whether the check row (D7) shows the option that open has accepted")
            .isTrue();
      }
    }
    try (StorageEngine engine = open()) {
      assertThat(rowsOf(engine)).as("the rows under the right option").isEqualTo(ROWS);
    }
  }

  private int count(String call) {
    return Collections.frequency(backend.calls, call);
  }

  private void useEngine() {
    try (StorageEngine engine = open()) {
      var _ = rowsOf(engine);
      try (StorageView view = engine.view();
          Cursor cursor = view.scanReverse(TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
        var _ = cursor.next();
        view.get(TABLE, List.of(Bytes.utf8("k1000")), (_, _) -> {});
      }
      var _ = engine.size();
      engine.commit(ROWS.subList(0, 1));
      engine.barrier();
      engine.reclaim();
    }
  }

  private StorageEngine open() {
    return fixture().open().decorator().open(backend, options);
  }

  private static List<Mutation> rowsOf(StorageEngine engine) {
    List<Mutation> rows = new ArrayList<>();
    try (StorageView view = engine.view();
        Cursor cursor = view.scan(TABLE, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        rows.add(new Mutation.Put(TABLE, cursor.key(), cursor.value()));
      }
    }
    return rows;
  }
}
