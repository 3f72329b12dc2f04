// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.collect.Maps;
import com.google.common.io.Closer;
import io.cairn.conformancetests.AppendingEngine.Variant;
import io.cairn.conformancetests.disk.Fault;
import io.cairn.conformancetests.explore.Edit;
import io.cairn.conformancetests.explore.Explorer;
import io.cairn.conformancetests.explore.Step;
import io.cairn.conformancetests.explore.Steps;
import io.cairn.conformancetests.forwarding.ForwardingEngine;
import io.cairn.conformancetests.powercut.PowerCuts;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Plants the flaws that only an exploration shows. The tests need strace. */
@Tag("soak")
final class ExplorerTest {
  private static final long SEED = 1;

  record Row(Flaw flaw, Consumer<Explorer> search, String finding) {
    @Override
    public String toString() {
      return flaw.name();
    }
  }

  static final List<Row> SHRUNK =
      List.of(
          new Row(Flaw.S3_LARGE_BATCHES_SHOW_IN_PARTS, ExplorerTest::model, "withReaders(commit("),
          new Row(Flaw.S4_RECLAIM_DOES_NOT_SYNC, ExplorerTest::powerCuts, "replayWithPowerCuts("),
          new Row(Flaw.S4_A_BARRIER_SWALLOWS_ITS_ERROR, fault(Fault.FAILED_SYNC), "barrier()"));

  static final List<Row> FOUND =
      List.of(
          new Row(
              Flaw.S4_LATER_FILES_ARE_NOT_SYNCED,
              explorer -> explorer.exploreAging(SEED, 16, 28),
              "the power is cut"),
          new Row(Flaw.S4_A_FAILED_SYNC_IS_REPEATED, fault(Fault.FAILED_SYNC), "the power is cut"),
          new Row(Flaw.S4_A_LEFTOVER_FILE_IS_NOT_TRUNCATED, ExplorerTest::powerCuts, "checksum"),
          new Row(
              Flaw.S4_A_FAILED_STAT_IS_AN_EMPTY_STORE,
              explorer -> explorer.exploreOtherCalls(SEED, 120),
              "a state that is not allowed"),
          new Row(
              Flaw.S4_A_FAILED_OPEN_KEEPS_AN_UNSYNCED_FILE,
              explorer -> explorer.exploreOpening(SEED, 500),
              "the power is cut"),
          new Row(Flaw.S4_A_SHORT_WRITE_IS_IGNORED, fault(Fault.SHORT_WRITE), "checksum"),
          new Row(
              Flaw.S7_WORK_GOES_ON_AFTER_A_FAILED_BARRIER,
              fault(Fault.FAILED_RENAME),
              "not refused"),
          new Row(
              Flaw.S8_A_FULL_DISK_IS_A_FAILED_MEDIUM, fault(Fault.FULL_DISK), "instead of Full"),
          new Row(
              Flaw.S10_RECLAIM_UNDOES_A_CONCURRENT_COMMIT, ExplorerTest::model, "withReclaimer("));

  @TempDir Path directory;

  @BeforeEach
  void doNotShrink() {
    System.setProperty("cairn.shrink.seconds", "0");
  }

  @AfterEach
  void shrinkAsUsual() {
    System.clearProperty("cairn.shrink.seconds");
  }

  @ParameterizedTest
  @FieldSource("FOUND")
  void flawIsFound(Row row) {
    assertThat(find(row)).contains(row.finding());
  }

  @ParameterizedTest
  @FieldSource("SHRUNK")
  void failureShrinksToATestThatFailsOnlyWithTheFlaw(Row row) throws Exception {
    System.setProperty("cairn.shrink.seconds", "300");

    String message = find(row);

    String test = message.substring(message.indexOf("// import"));
    assertThat(test).contains(row.finding());
    assertThat(test.lines().filter(line -> line.startsWith("    "))).hasSizeBetween(1, 6);
    try (URLClassLoader loader = compile(test)) {
      var run = loader.loadClass("Pasted").getMethod("run", Explorer.class);
      assertThatThrownBy(() -> run.invoke(null, explorer(row.flaw())))
          .hasCauseInstanceOf(BrokenRule.class);
      run.invoke(null, explorer(null));
    }
  }

  @Test
  void shrinkingFindsTheThresholdOfALength() {
    System.setProperty("cairn.shrink.seconds", "300");

    assertThatThrownBy(() -> model(explorer(Flaw.S6_LARGE_VALUES_ARE_CUT)))
        .hasMessageContaining("(1048577, ");
  }

  @Test
  void recordsBehindALostOneMustNotReturn() {
    Step[] commits =
        IntStream.range(0, 12)
            .mapToObj(
                i -> Steps.commit(Steps.put(Steps.A, "%02x".formatted(i), Steps.noise(30, i))))
            .toArray(Step[]::new);

    appending(Variant.NONE).replayWithPowerCuts(commits);
    assertThatThrownBy(() -> appending(Variant.KEEPS_THE_TAIL).replayWithPowerCuts(commits))
        .hasMessageContaining("a commit takes the place of the first lost one");
  }

  @Test
  void engineThatMapsItsFileIsJudgedByItsSyncs() {
    Step[] steps = {Steps.commit(Steps.put(Steps.A, "01", Steps.noise(30, 1))), Steps.barrier()};

    appending(Variant.MAPS).replayWithPowerCuts(steps);
    assertThatThrownBy(() -> appending(Variant.MAPS_WITHOUT_SYNC).replayWithPowerCuts(steps))
        .hasMessageContaining("the power is cut");
  }

  @Test
  void agingEndsWhenSpaceIsReusedOrAtItsBound() {
    assertThat(explorer(null).exploreAging(SEED, 2, 12)).contains("of 3 MiB", "reused space");
    assertThat(explorer(null).exploreAging(SEED, 2, 2)).contains("of 2 MiB", "did not yet reuse");
  }

  @Test
  void leakedDescriptorDoesNotHideALoss() throws IOException {
    try (Closer leaked = Closer.create()) {
      Explorer explorer =
          opening(options -> {
            try {
              leaked.register(FileChannel.open(options.directory()));
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
            return new ModelBackend(Flaw.S4_THE_DIRECTORY_IS_NOT_SYNCED).open(options);
          });

      assertThatThrownBy(explorer::replay).extracting("rule").isEqualTo("S11");
      assertThatThrownBy(() -> powerCuts(explorer))
          .hasMessageContaining("a state that is not allowed");
    }
  }

  @Test
  void eachCallOfOpenFailsOrTheCoverageSaysSo() {
    Explorer.Coverage all = explorer(null).exploreOpening(SEED, 500);

    assertThat(all.failed()).isEqualTo(all.calls()).isGreaterThan(5);
    assertThat(explorer(null).exploreOpening(SEED, 2))
        .isEqualTo(new Explorer.Coverage(2, all.calls()));
  }

  /** Only one of many like calls is harmful, so a sample of each kind would miss it. */
  @Test
  void oneHarmfulListingAmongManyIsFound() {
    Explorer explorer =
        opening(options -> {
          for (int i = 0; i < 6; i++) {
            if (options.directory().toFile().list() == null && i == 3) {
              var _ = options.directory().resolve("state").toFile().delete();
            }
          }
          return new ModelEngine(options, null);
        });

    assertThatThrownBy(() -> explorer.exploreOpening(SEED, 500))
        .hasMessageContainingAll("during open", "not allowed", "replayWithFailedOpens(");
  }

  @Test
  void cursorThatEndsEarlyOnceIsNotTakenForALostCommit() {
    AtomicInteger opens = new AtomicInteger();
    Explorer explorer =
        opening(options -> {
          StorageEngine engine = new ModelEngine(options, null);
          return opens.incrementAndGet() == 2
              ? withEmptyFirstView(engine, options.tables())
              : engine;
        });

    assertThatThrownBy(() -> explorer.replay(put("01"), Steps.barrier()))
        .hasMessageContaining("cursor")
        .extracting("rule")
        .isEqualTo("S6");
  }

  @Test
  void partOfAFailedBatchIsCalledSo() {
    Edit.Value value = Steps.noise(1, 0);
    Step batch = Steps.failCommit(Steps.put(Steps.A, "01", value), Steps.put(Steps.A, "02", value));

    assertThatThrownBy(() -> explorer(Flaw.S3_A_FAILED_BATCH_LEAVES_A_PART).replay(batch))
        .hasMessageContaining("a part of one batch");
  }

  @Test
  void wrongStateIsComparedWithTheNearestAllowedOne() {
    Explorer explorer =
        opening(options -> {
          boolean isNew = Files.notExists(options.directory().resolve("state"));
          StorageEngine engine = new ModelEngine(options, null);
          if (isNew) {
            engine.barrier();
          } else {
            engine.commit(
                Stream.of(1, 2, 4, 5)
                    .<Mutation>map(i ->
                        new Mutation.Put(
                            Steps.A, Bytes.of(new byte[] {i.byteValue()}), Bytes.EMPTY))
                    .toList());
          }
          return engine;
        });

    assertThatThrownBy(() -> explorer.replay(put("01"), put("02"), put("03"), put("04"), put("05")))
        .hasMessageContaining("the key \"03\"");
  }

  @Test
  void programGetsAReportOfPowerCuts() throws IOException {
    PowerCuts.Report sound = new PowerCuts(new ModelBackend(), directory, SEED, 0).run(10);
    PowerCuts.Report flawed =
        new PowerCuts(new ModelBackend(Flaw.S4_THE_DIRECTORY_IS_NOT_SYNCED), directory, SEED, 0)
            .run(100);

    assertThat(sound.images()).isEqualTo(10);
    assertThat(sound.failures()).isEmpty();
    assertThat(flawed.failures()).singleElement().asString().contains("the power is cut");
  }

  private static Step put(String key) {
    return Steps.commit(Steps.put(Steps.A, key, Steps.noise(0, 0)));
  }

  private static StorageEngine withEmptyFirstView(StorageEngine engine, List<Table> tables) {
    AtomicInteger views = new AtomicInteger();
    return new ForwardingEngine() {
      @Override
      public StorageEngine delegate() {
        return engine;
      }

      @Override
      public StorageView view() {
        return views.incrementAndGet() > 1
            ? engine.view()
            : new ModelView(() -> Maps.toMap(tables, _ -> new TreeMap<>()), null);
      }
    };
  }

  private static void model(Explorer explorer) {
    explorer.explore(SEED, 240);
  }

  private static void powerCuts(Explorer explorer) {
    explorer.explorePowerCuts(SEED, 1000);
  }

  private static Consumer<Explorer> fault(Fault fault) {
    return explorer -> explorer.exploreFault(fault, SEED, 18);
  }

  private String find(Row row) {
    Throwable thrown = catchThrowable(() -> row.search().accept(explorer(row.flaw())));
    assertThat(thrown).isInstanceOf(BrokenRule.class);
    return String.valueOf(thrown.getMessage());
  }

  private Explorer explorer(@Nullable Flaw flaw) {
    return new Explorer(new ModelBackend(flaw), directory, directory);
  }

  private Explorer appending(Variant variant) {
    return opening(options -> new AppendingEngine(options, variant));
  }

  private Explorer opening(Function<StorageOptions, StorageEngine> engines) {
    StorageBackend backend =
        new StorageBackend() {
          @Override
          public PluginDescriptor descriptor() {
            return new ModelBackend().descriptor();
          }

          @Override
          public StorageEngine open(StorageOptions options) {
            return engines.apply(options);
          }
        };
    return new Explorer(backend, directory, directory);
  }

  private URLClassLoader compile(String test) throws IOException {
    String source =
        """
        %s
        import io.cairn.conformancetests.explore.Explorer;
        public record Pasted(Explorer explorer) {
          public static void run(Explorer explorer) { new Pasted(explorer).failingHistory(); }
          %s
        }
        """
            .formatted(test.substring("// ".length(), test.indexOf('\n')), test);
    Path file = Files.writeString(directory.resolve("Pasted.java"), source);
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                file.toString());
    assertThat(exitCode).as(source).isZero();
    return new URLClassLoader(new URL[] {directory.toUri().toURL()}, getClass().getClassLoader());
  }
}
