// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Examination;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.Rule;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the suites detect a faulty engine, and report the right rule. */
@Tag("slow")
final class StorageConformanceTest {
  private static final int WRONG_BACKENDS_MIN = 25;
  private static final String RULES = "cairn.kit.rules";
  private static final String FAIL_FAST = "cairn.kit.fail-fast";

  @BeforeAll
  static void drawFewSeeds() {
    // Random histories are not tested here, but the suite cannot leave them out.
    System.setProperty("cairn.seeds", "1");
    System.setProperty(SpaceProbe.SECONDS, "0");
    System.setProperty("cairn.shrink.seconds", "0");
  }

  @AfterAll
  static void drawAsManySeedsAsBefore() {
    System.clearProperty("cairn.seeds");
    System.clearProperty(SpaceProbe.SECONDS);
    System.clearProperty("cairn.shrink.seconds");
  }

  /** Runs only the tests that must find the flaw, unless {@code -Dcairn.exhaustive} is set. */
  @ParameterizedTest(name = "-Dcairn.flaws={0}")
  @MethodSource("io.cairn.conformancetests.Flaw#ofThisRun")
  void flawFailsItsRule(Flaw flaw, @TempDir Path kept, @TempDir Path scratch) throws IOException {
    if (!Boolean.getBoolean("cairn.exhaustive")) {
      // The tests of S8 damage files, and report a wrong value as a breach of S6.
      System.setProperty(RULES, flaw.rule().equals("S6") ? "S6,S8" : flaw.rule());
      // The first failure in the tests of these two rules may name another rule.
      System.setProperty(FAIL_FAST, Boolean.toString(!flaw.rule().matches("S2|S6")));
    }
    new KeptFiles(new ModelBackend(), scratch).examine(kept.resolve("1.zip"), _ -> {});
    System.setProperty(KeptFiles.PROPERTY, kept.resolve("2.zip").toString());

    Report report =
        new Examination(StorageRules.CATALOGUE, flaw.name())
            .given(
                GivenStorageConformance.Choice.class,
                new GivenStorageConformance.Choice(
                    () ->
                        flaw == Flaw.P5_IS_NOT_LISTED
                            ? new Unlisted(new ModelBackend())
                            : new ModelBackend(flaw),
                    List.of(),
                    Optional.of(0)))
            .run(GivenStorageConformance.class);

    assertThat(report.conformant()).isFalse();
    assertThat(report.strays()).isEmpty();
    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .contains(flaw.rule());
  }

  @AfterEach
  void resetTheKit() {
    System.clearProperty(RULES);
    System.clearProperty(FAIL_FAST);
    System.clearProperty(KeptFiles.PROPERTY);
  }

  @Test
  void aKilledProcessShowsAForgetfulBarrier() {
    Report report =
        new Examination(StorageRules.CATALOGUE, "a forgetful backend")
            .run(KilledForgetfulBackend.class);

    assertThat(report.resultsWith(Outcome.FAILED))
        .extracting(result -> result.rule().id())
        .containsExactly(StorageRules.S4);
  }

  @Test
  void anotherProcessShowsALockThatIsLost() {
    Report report =
        new Examination(StorageRules.CATALOGUE, "an unlocking backend")
            .run(VisitedUnlockingBackend.class);

    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .containsExactly(StorageRules.S9);
  }

  @Test
  void everyRuleHasAFlaw() {
    List<String> rules = StorageRules.CATALOGUE.rules().stream().map(Rule::id).toList();

    assertThat(List.of(Flaw.values()))
        .extracting(Flaw::rule)
        .containsAll(rules.stream().filter(rule -> rule.matches("S\\d+|P\\d")).toList())
        .hasSizeGreaterThanOrEqualTo(WRONG_BACKENDS_MIN);
  }

  private record Unlisted(StorageBackend backend) implements StorageBackend {
    @Override
    public PluginDescriptor descriptor() {
      return backend.descriptor();
    }

    @Override
    public StorageEngine open(StorageOptions options) {
      return backend.open(options);
    }
  }

  /** This suite is meant to fail, so only the enclosing test runs it. */
  static final class KilledForgetfulBackend extends StorageCrashConformance {
    @Override
    protected StorageFixture fixture() {
      return ForgetfulBackend::new;
    }
  }

  /** This suite is also meant to fail, so only the enclosing test runs it. */
  static final class VisitedUnlockingBackend extends StorageCrashConformance {
    @Override
    protected StorageFixture fixture() {
      return UnlockingBackend::new;
    }
  }
}
