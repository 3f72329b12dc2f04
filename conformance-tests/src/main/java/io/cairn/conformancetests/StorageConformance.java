// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.entry;

import io.cairn.conformancetests.explore.Edit;
import io.cairn.conformancetests.explore.Explorer;
import io.cairn.conformancetests.explore.Steps;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests each rule of the {@code io.cairn.spi.storage} contract.
 *
 * <p>A backend's test extends this class and names the backend; see {@link StorageFixture}. The
 * command line runs this same class, but without the {@code assert} statements that Maven enables.
 * The tests that need other processes have the tag {@code slow}.
 */
public abstract class StorageConformance extends StorageResourceRules {
  @Nested
  @TestsRule(StorageRules.S4)
  @DisplayName(
      "S4 after a crash, the engine recovers a prefix of the commits that includes the last"
          + " barrier")
  class Barriers {
    @Test
    void commitsBeforeBarrierSurviveReopen(TestReporter reporter) {
      StorageEngine engine = open();
      commit(engine, put(ANY, "k", "1"), put(ASCENDING, "a", "1"));
      commit(engine, put(OTHER, "k", "2"), delete(ANY, "k"), put(ANY, "l", "2"));
      engine.barrier();
      assertThat(content(engine, ANY)).containsExactly(entry("l", "2"));
      close(engine);

      if (durable(reporter)) {
        StorageEngine again = open();
        assertThat(content(again, ANY)).containsExactly(entry("l", "2"));
        assertThat(content(again, OTHER)).containsExactly(entry("k", "2"));
        assertThat(content(again, ASCENDING)).containsExactly(entry("a", "1"));
      }
    }

    @Test
    void closingWithoutABarrierLeavesAPrefix(TestReporter reporter) {
      StorageEngine engine = open();
      for (int i = 1; i <= 20; i++) {
        Table alternating = i % 2 == 0 ? ANY : OTHER;
        commit(
            engine,
            put(ASCENDING, String.format("%02d", i), "v"),
            put(alternating, "last", "" + i));
        if (i == 10) {
          engine.barrier();
        }
      }
      close(engine);

      if (durable(reporter)) {
        StorageEngine again = open();
        int survived = content(again, ASCENDING).size();
        assertThat(survived).isBetween(10, 20);
        int even = survived - survived % 2;
        int odd = survived - 1 + survived % 2;
        assertThat(content(again, ANY)).containsExactly(entry("last", "" + even));
        assertThat(content(again, OTHER)).containsExactly(entry("last", "" + odd));
      }
    }

    @Test
    void changesBeforeBarrierSurvive(TestReporter reporter) {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"), put(ANY, "b", "1"), put(OTHER, "c", "1"));
      engine.barrier();
      commit(engine, put(ANY, "a", "2"), delete(ANY, "b"), deleteRange(OTHER, "c", "d"));
      engine.barrier();
      close(engine);

      if (durable(reporter)) {
        StorageEngine again = open();
        assertThat(content(again, ANY)).containsExactly(entry("a", "2"));
        assertThat(content(again, OTHER)).isEmpty();
      }
    }

    @Test
    void barriersWithNothingNewReturn() {
      StorageEngine engine = open();
      engine.barrier();
      commit(engine, put(ANY, "k", "v"));
      engine.barrier();
      engine.barrier();

      assertThat(content(engine, ANY)).containsExactly(entry("k", "v"));
    }

    @Test
    void theFilesAsACrashWouldLeaveThemOpenAtAPrefix(TestReporter reporter) throws IOException {
      StorageEngine engine = open();
      commit(engine, put(ANY, "k", "1"), put(OTHER, "k", "1"));
      commit(engine, put(ANY, "k", "2"), put(OTHER, "k", "2"));
      engine.barrier();
      commit(engine, put(ANY, "k", "3"), put(OTHER, "k", "3"));

      if (durable(reporter)) {
        Path image = Scratch.copy(directory(), subdirectory("image"));
        StorageEngine crashed = open(image, TABLES);
        Bytes value = get(crashed, ANY, text("k"));
        assertThat(value).isIn(text("2"), text("3"));
        assertThat(get(crashed, OTHER, text("k"))).isEqualTo(value);
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S7)
  @DisplayName("S7 after a failed commit the engine refuses work, and earlier views remain usable")
  class Refusals {
    @Test
    void everythingIsRefusedAfterAFailedCommit() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));

      try (StorageView before = engine.view()) {
        assertThatThrownBy(() -> engine.commit(BreakingBatch.thatThrows(put(ANY, "a", "2"))))
            .isInstanceOf(RuntimeException.class);

        assertThatThrownBy(() -> commit(engine, put(ANY, "a", "3")))
            .isInstanceOf(StorageException.Refused.class);
        assertThatThrownBy(engine::barrier).isInstanceOf(StorageException.Refused.class);
        assertThatThrownBy(() -> engine.view().close())
            .isInstanceOf(StorageException.Refused.class);
        assertThatThrownBy(engine::reclaim).isInstanceOf(StorageException.Refused.class);
        assertThat(content(before, ANY)).containsExactly(entry("a", "1"));
      }
    }

    @Test
    void aFailedEngineCanBeClosedAndOpenedAnew() {
      StorageEngine engine = open();
      assertThatThrownBy(() -> engine.commit(BreakingBatch.thatThrows(put(ANY, "a", "2"))))
          .isInstanceOf(RuntimeException.class);
      close(engine);

      StorageEngine again = open();
      commit(again, put(ANY, "b", "1"));

      assertThat(content(again, ANY)).containsExactly(entry("b", "1"));
    }
  }

  @Nested
  @TestsRule(StorageRules.S8)
  @DisplayName("S8 corruption is reported as corruption, with its location")
  class Damage {
    @ParameterizedTest
    @EnumSource
    void damagedValuesAreNotServed(DamageProbe.Harm harm, TestReporter reporter)
        throws IOException {
      if (durable(reporter)) {
        new DamageProbe(backend(), directory(), reporter).examine(harm);
      }
    }

    @ParameterizedTest
    @EnumSource
    void damageToAnOpenEngineIsNotServed(DamageProbe.Read how, TestReporter reporter)
        throws IOException {
      if (durable(reporter)) {
        new DamageProbe(backend(), directory(), reporter).examineWhileOpen(how);
      }
    }

    @Test
    void reclaimDoesNotHideDamage(TestReporter reporter) throws IOException {
      if (durable(reporter)) {
        new DamageProbe(backend(), directory(), reporter).examineReclaim();
      }
    }

    @Test
    void checksumsCoverTheLengthsOfAnEntry(TestReporter reporter) throws IOException {
      if (durable(reporter) && descriptor().offers(StorageBackend.CHECKSUMS)) {
        new DamageProbe(backend(), directory(), reporter)
            .examineFraming(Math.clamp(Effort.scale(48), 8, 48));
      }
    }

    @ParameterizedTest
    @EnumSource
    void lossOfOneFileDestroysNoOtherData(LostFileProbe.Loss loss, TestReporter reporter)
        throws IOException {
      if (durable(reporter)) {
        new LostFileProbe(backend(), directory(), reporter).examine(loss);
      }
    }

    @Test
    void filesOfNoiseAreDamaged(TestReporter reporter) throws IOException {
      StorageEngine engine = open();
      for (int i = 0; i < 100; i++) {
        commit(engine, new Mutation.Put(ASCENDING, numbered(i), text("v")));
      }
      engine.barrier();
      close(engine);
      List<Path> files;
      try (Stream<Path> walk = Files.walk(directory())) {
        files = walk.filter(Files::isRegularFile).toList();
      }
      for (Path file : files) {
        byte[] noise = new byte[(int) Files.size(file)];
        new SplittableRandom(7).nextBytes(noise);
        Files.write(file, noise);
      }

      if (durable(reporter)) {
        assertThatThrownBy(() -> content(open(), ASCENDING))
            .isInstanceOf(StorageException.Damaged.class)
            .hasMessageContaining(directory().toString());
      } else {
        assertThatCode(() -> open()).as("reads no files").doesNotThrowAnyException();
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S9)
  @DisplayName("S9 only one engine at a time can open a directory")
  class Exclusion {
    @Test
    void secondOpenIsRefusedWithoutEffect(TestReporter reporter) {
      StorageEngine first = open();
      commit(first, put(ANY, "a", "1"));

      if (durable(reporter)) {
        assertThatThrownBy(() -> open())
            .isInstanceOf(StorageException.InUse.class)
            .hasMessageContaining(directory().toString());
      } else {
        StorageEngine second = open();
        commit(second, put(ANY, "b", "2"));
        assertThat(content(second, ANY)).containsExactly(entry("b", "2"));
      }
      commit(first, put(ANY, "c", "3"));
      first.barrier();
      assertThat(content(first, ANY)).containsExactly(entry("a", "1"), entry("c", "3"));
    }

    @Test
    void aDirectoryIsTheSameUnderAnotherName(TestReporter reporter) {
      StorageEngine first = open();
      Path otherName = directory().resolve("..").resolve(directory().getFileName());

      if (durable(reporter)) {
        assertThatThrownBy(() -> open(otherName, TABLES))
            .isInstanceOf(StorageException.InUse.class);
        close(first);
      }
      assertThatCode(() -> open(otherName, TABLES)).doesNotThrowAnyException();
    }

    @Test
    void aDirectoryIsTheSameThroughALink(TestReporter reporter) throws IOException {
      StorageEngine first = open();
      Path link = temporary.resolve("link");
      makeLink(link, directory());

      if (durable(reporter)) {
        assertThatThrownBy(() -> open(link, TABLES)).isInstanceOf(StorageException.InUse.class);
        close(first);
      }
      assertThatCode(() -> open(link, TABLES)).doesNotThrowAnyException();
    }

    @Test
    void pathMayBeRelativeAndContainPunctuation(TestReporter reporter) {
      String name =
          "a b%41#'[c];d=e"
              + (OS.WINDOWS.isCurrentOs() ? "" : "?f=g")
              + (System.getProperty("native.encoding").equals("UTF-8") ? "\u00fc" : "");
      Path odd = Path.of("").toAbsolutePath().relativize(subdirectory(name));
      StorageEngine engine = open(odd, TABLES);
      commit(engine, put(ANY, "a", "1"));
      engine.barrier();
      close(engine);

      assertThat(temporary.toFile().list()).hasSize(1);
      assertThat(content(open(odd.toAbsolutePath(), TABLES), ANY))
          .hasSize(durable(reporter) ? 1 : 0);
    }

    @Test
    void aClosedDirectoryCanBeOpenedAgain() {
      close(open());

      assertThatCode(() -> open()).doesNotThrowAnyException();
    }
  }

  @Nested
  @TestsRule(StorageRules.S12)
  @DisplayName("S12 a new table is empty; omitting a stored table from the options is an error")
  class Tables {
    private final Table added = new Table("added", KeyOrder.ANY);

    @Test
    void aTableNeverSeenIsEmpty() {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));
      engine.barrier();
      close(engine);

      StorageEngine again = open(directory(), List.of(ANY, OTHER, ASCENDING, added));
      commit(again, put(added, "b", "2"));

      assertThat(content(again, added)).containsExactly(entry("b", "2"));
      assertThat(content(again, OTHER)).isEmpty();
    }

    @Test
    void addedTablesOfAnyNameKeepTheirOwnEntries(TestReporter reporter) {
      List<Table> all =
          Stream.of(
                  "keys",
                  "key",
                  "default",
                  "order",
                  "meta",
                  "lock",
                  "data",
                  "main",
                  "z",
                  "z".repeat(40))
              .map(name -> new Table(name, KeyOrder.ANY))
              .toList();
      int stored = 0;
      for (int count : List.of(1, 4, all.size(), all.size())) {
        StorageEngine engine = open(directory(), all.subList(0, count));
        for (int i = 0; i < count; i++) {
          Table table = all.get(i);
          assertThat(content(engine, table))
              .as(table.name())
              .isEqualTo(i < stored ? Map.of("s", table.name()) : Map.of());
          if (i >= stored) {
            commit(engine, put(table, "s", table.name()));
          }
        }
        engine.barrier();
        close(engine);
        stored = durable(reporter) ? count : 0;
      }
    }

    @Test
    void aSimilarNameDoesNotStandForAStoredTable(TestReporter reporter) {
      StorageEngine engine = open();
      TABLES.forEach(table -> commit(engine, put(table, "k", "v")));
      engine.barrier();
      engine.reclaim();
      close(engine);
      if (!durable(reporter)) {
        return;
      }

      for (Table table : TABLES) {
        for (String name : List.of(table.name() + "s", table.name().substring(0, 2))) {
          List<Table> renamed = new ArrayList<>(TABLES);
          renamed.set(TABLES.indexOf(table), new Table(name, table.keys()));
          assertThatThrownBy(() -> open(directory(), renamed), "opening %s", renamed)
              .isInstanceOf(StorageException.Damaged.class);
        }
      }
      StorageEngine again = open();
      assertThat(TABLES).allSatisfy(table -> assertThat(content(again, table)).hasSize(1));
    }

    @Test
    void aTableThatIsNotAskedForIsAnError(TestReporter reporter) {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"), put(OTHER, "a", "1"));
      commit(engine, put(ANY, "a", "2"), put(OTHER, "a", "2"));
      engine.barrier();
      close(engine);

      if (durable(reporter)) {
        assertThatThrownBy(() -> open(directory(), List.of(ANY, ASCENDING)))
            .isInstanceOf(StorageException.Damaged.class)
            .hasMessageContaining(OTHER.name());
        assertThatCode(() -> open())
            .as("the store opens with all of its tables")
            .doesNotThrowAnyException();
      } else {
        assertThatCode(() -> open(directory(), List.of(ANY, ASCENDING))).doesNotThrowAnyException();
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S13)
  @DisplayName("S13 an engine without the capability 'durable' is empty whenever it is opened")
  class Durability {
    @Test
    void nothingIsLeftBehindUnlessDurabilityIsOffered(TestReporter reporter) {
      StorageEngine engine = open();
      commit(engine, put(ANY, "a", "1"));
      commit(engine, put(ANY, "b", "2"));
      engine.barrier();
      assertThat(content(engine, ANY)).hasSize(2);
      close(engine);

      if (descriptor().offers(StorageBackend.DURABLE)) {
        Remark.NOT_APPLICABLE.publish(reporter, "the backend is durable");
        assertThat(directory()).as("the directory of a durable engine").isNotEmptyDirectory();
      } else {
        assertThat(directory()).isEmptyDirectory();
        assertThat(content(open(), ANY)).isEmpty();
      }
    }
  }

  @Nested
  @TestsRule(StorageRules.S14)
  @DisplayName("S14 an engine opens the files of each earlier build")
  class Upgrades {
    @Test
    void keptFilesOpenAndAcceptWork(TestReporter reporter) throws IOException {
      String own = System.getProperty(KeptFiles.PROPERTY, "");
      if (!descriptor().offers(StorageBackend.DURABLE)) {
        Remark.NOT_APPLICABLE.publish(reporter, "the backend has no files");
      } else if (own.isEmpty()) {
        Remark.NOT_TRIED.publish(reporter, "files of an earlier build (see --kept, or cairn.kept)");
      } else {
        new KeptFiles(backend(), temporary).examine(Path.of(own), reporter);
      }
    }
  }

  @Nested
  @TestsRule(MetricProbe.P9)
  @DisplayName("P9 the metrics of an engine are valid")
  class Metrics {
    @Test
    void metricsAreValid(TestReporter reporter) throws Exception {
      StorageEngine engine = open();

      MetricProbe.examine(
          engine,
          reporter,
          () -> {
            commit(engine, put(ANY, "a", "1"), put(ANY, "b", "1"), delete(ANY, "a"));
            engine.barrier();
            engine.reclaim();
            assertThat(content(engine, ANY)).hasSize(1);
          });
    }
  }

  @Nested
  @DisplayName("P1 to P5 the descriptor is constant, valid, and found by the service loader")
  class Descriptors {
    @Test
    @TestsRule(StorageRules.P1)
    void theDescriptorIsAConstantOfThisSeam() {
      PluginDescriptor descriptor = fixture().backend().descriptor();

      assertThat(descriptor).isEqualTo(fixture().backend().descriptor());
      assertThat(descriptor.kind()).isEqualTo(PluginDescriptor.Kind.STORAGE);
      assertThat(descriptor.summary()).isNotBlank();
    }

    @Test
    @TestsRule(StorageRules.P2)
    void theVersionIsTheOneInUse() {
      assertThat(descriptor().spiVersion()).isEqualTo(PluginDescriptor.SPI_VERSION);
    }

    @Test
    @TestsRule(StorageRules.P3)
    void capabilitiesAreThoseOfTheContract() {
      assertThat(descriptor().capabilities())
          .isSubsetOf(StorageBackend.DURABLE, StorageBackend.CHECKSUMS);
    }

    @Test
    @TestsRule(StorageRules.P4)
    void theNameCanStandInConfiguration() {
      assertThat(descriptor().name()).matches("[a-z0-9-]+");
    }

    @Test
    @TestsRule(StorageRules.P5)
    void theBackendIsListedAsAService(TestReporter reporter) {
      if (configured().type().isAnonymousClass()) {
        Remark.NOT_APPLICABLE.publish(reporter, "the fixture composes the backend");
        return;
      }
      assertThat(isListed()).as("%s is listed", configured().type()).isTrue();
    }
  }

  @Nested
  @TestsRule(StorageRules.ALL)
  @DisplayName("All rules together hold over random histories")
  class RandomHistories {
    @ParameterizedTest(name = "-Dcairn.seed={0}")
    @MethodSource("io.cairn.conformancetests.Seeds#ofThisRun")
    @Timeout(value = 1, unit = TimeUnit.DAYS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void theEngineAgreesWithTheModel(long seed, TestReporter reporter) {
      explorer().explore(seed, Effort.scale(80));

      if (Effort.percent() < 100) {
        Remark.CAVEAT.publish(reporter, "the effort was only " + Effort.percent() + " %");
      }
    }

    @Test
    void enginesOfOneBackendShareNothing() throws Exception {
      Explorer explorer = explorer();
      long seed = Seeds.ofThisRun().findFirst().orElseThrow();

      try (ExecutorService other = Executors.newSingleThreadExecutor()) {
        Future<?> second =
            other.submit(() -> explorer.explore(seed + 1, Math.min(5, Effort.scale(5))));
        explorer.explore(seed + 2, Math.min(5, Effort.scale(5)));
        second.get();
      }
    }

    /** Includes the lengths that a header of up to 32 bytes fills up to a power of two. */
    @Test
    void keysAndValuesOfEveryLengthSurvive() {
      IntStream nearPowers =
          IntStream.rangeClosed(11, 16)
              .flatMap(bits -> IntStream.rangeClosed((1 << bits) - 32, (1 << bits) + 1));
      Stream<Edit> values =
          IntStream.concat(IntStream.range(0, 1100), nearPowers)
              .mapToObj(length ->
                  Steps.put(Steps.LOG, "%06x".formatted(length), Steps.noise(length, length)));
      Stream<Edit> keys =
          IntStream.rangeClosed(1, StorageOptions.KEY_BYTES_MAX)
              .mapToObj(length -> Steps.put(Steps.A, "ff*" + length, Steps.noise(2, length)));

      explorer()
          .replay(
              Steps.commit(Stream.concat(keys, values).toArray(Edit[]::new)),
              Steps.barrier(),
              Steps.reopen(16),
              Steps.reclaim());
    }
  }

  @Nested
  @Tag("slow")
  @DisplayName("S4 and S9 hold across processes")
  class Processes extends StorageCrashConformance {
    @Override
    protected StorageFixture fixture() {
      return StorageConformance.this.fixture();
    }

    @Override
    List<Path> jars() {
      return StorageConformance.this.jars();
    }
  }

  @Nested
  @Tag("slow")
  @DisplayName("S4, S7 and S8 hold under power cuts and disk faults")
  class Disks extends StoragePowerCutConformance {
    @Override
    protected StorageFixture fixture() {
      return StorageConformance.this.fixture();
    }

    @Override
    int powerCuts() {
      return StorageConformance.this.powerCuts();
    }
  }
}
