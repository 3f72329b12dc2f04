// SPDX-License-Identifier: Apache-2.0
package io.cairn.authrbac;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.authrbac.login.LoginOptions.TokenKind;
import io.cairn.authrbac.login.Surroundings;
import io.cairn.conformancetests.auth.AccessKit;
import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that the kit detects faulty access control, and reports the broken rule. */
final class AccessKitTest {
  @ParameterizedTest
  @EnumSource
  @Tag("slow")
  void flawFailsItsRule(WrongAccess.Flaw flaw) {
    Report report = new AccessKit().examine(flaw.name(), new WrongAccess(flaw));

    assertThat(report.strays()).isEmpty();
    assertThat(report.resultsWith(Outcome.FAILED))
        .as(report::toText)
        .extracting(result -> result.rule().id())
        .contains(flaw.name().substring(0, flaw.name().indexOf('_')));
  }

  @Test
  void soundAccessControlIsConformant() {
    Report report =
        new AccessKit().examine("rbac", () -> Surroundings.pair(new TokenKind.Simple()));

    assertThat(report.conformant()).as(report::toText).isTrue();
    assertThat(report.results())
        .filteredOn(result -> result.outcome() != Outcome.NOT_TESTED)
        .map(result -> result.rule().id() + "_")
        .as("every tested rule has a flaw")
        .allMatch(rule ->
            Stream.of(WrongAccess.Flaw.values()).anyMatch(flaw -> flaw.name().startsWith(rule)));
  }
}
