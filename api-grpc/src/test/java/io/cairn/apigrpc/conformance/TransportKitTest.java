// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.report.Rule;
import io.cairn.conformancetests.transport.TransportKit;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the kit detects a faulty transport, and reports the broken rule. */
@Tag("slow")
final class TransportKitTest {
  /** The symptom of these flaws is a timeout, which a slow machine cannot prevent. */
  private static final Set<Flaw> SILENT =
      Set.of(Flaw.T3_DRAINING_DOES_NOTHING, Flaw.T3_STOPPING_DOES_NOTHING);

  @BeforeAll
  static void drawFewSeeds() {
    System.setProperty("cairn.seeds", "1");
  }

  @AfterAll
  static void drawAsManySeedsAsBefore() {
    System.clearProperty("cairn.seeds");
  }

  @ParameterizedTest(name = "-Dcairn.flaws={0}")
  @MethodSource("io.cairn.apigrpc.conformance.Flaw#ofThisRun")
  void flawFailsItsRule(Flaw flaw) {
    var kit = SILENT.contains(flaw) ? new TransportKit(Duration.ofSeconds(2)) : new TransportKit();

    Report report = kit.examine(flaw.name(), () -> new WrongTransport(flaw));

    assertThat(report.conformant()).isFalse();
    assertThat(report.strays()).isEmpty();
    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .contains(flaw.rule());
  }

  @Test
  void invalidNameIsRefusedBeforeAnyTest() {
    assertThatThrownBy(
            () -> new TransportKit().examine("P4", () -> new WrongTransport(Flaw.P4_HAS_CAPITALS)))
        .hasMessageContaining("'GRPC'");
  }

  @Test
  void everyRuleHasAFlaw() {
    assertThat(List.of(Flaw.values()))
        .extracting(Flaw::rule)
        .containsAll(new TransportKit().catalogue().rules().stream().map(Rule::id).toList());
  }
}
