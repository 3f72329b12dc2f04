// SPDX-License-Identifier: Apache-2.0
package io.cairn.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.conformancetests.tls.TlsKit;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the kit detects a faulty provider and reports the broken rule. */
@Tag("slow")
final class TlsKitTest {
  private static final String RULES = "cairn.kit.rules";

  @TempDir Path folder;

  @AfterEach
  void selectAllRules() {
    System.clearProperty(RULES);
  }

  @ParameterizedTest
  @EnumSource
  void flawFailsItsRule(WrongTls.Flaw flaw) {
    if (!Boolean.getBoolean("cairn.exhaustive")) {
      System.setProperty(RULES, flaw.name().substring(0, 2));
    }

    Report report = new TlsKit().examine(flaw.name(), new WrongTls(new PemFixture(folder), flaw));

    assertThat(report.strays()).isEmpty();
    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .contains(flaw.name().substring(0, 2));
  }

  @Test
  void aSoundProviderIsConformant() {
    Report report = new TlsKit().examine("pem", new PemFixture(folder));

    assertThat(report.conformant()).as(report::toText).isTrue();
    assertThat(report.results())
        .filteredOn(result -> result.outcome() != Outcome.NOT_TESTED)
        .map(result -> result.rule().id() + "_")
        .as("every tested rule has a flaw")
        .allMatch(rule ->
            Stream.of(WrongTls.Flaw.values()).anyMatch(flaw -> flaw.name().startsWith(rule)));
  }
}
