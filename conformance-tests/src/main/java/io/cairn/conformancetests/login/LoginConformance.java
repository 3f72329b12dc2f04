// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.TestsRule;
import io.cairn.spi.auth.PasswordCheck.Account;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests each rule of the {@link io.cairn.spi.auth.PasswordCheck} contract.
 *
 * <p>The tests of a login plugin extend this class and override only {@link #fixture}. The kit
 * makes many failed login attempts, so the account must be exempt from lockout.
 */
public abstract class LoginConformance {
  @RegisterExtension static final RuleExplainer EXPLAINER = new RuleExplainer(LoginRules.CATALOGUE);

  /**
   * Strings that have a special meaning in patterns, SQL, LDAP filters, paths or line-based files.
   */
  private static final List<String> SPECIAL =
      List.of("*", ".*", "%", "(", "\\", "'", "' OR '1'='1", "*)(a=*", "../a", ":", "\n", "\u00e9");

  /** Called by the test class of a login plugin. */
  protected LoginConformance() {}

  /** Returns the fixture that creates the password checks to test. */
  protected abstract LoginFixture fixture();

  @Test
  @TestsRule(MetricProbe.P9)
  final void metricsAreValid(TestReporter reporter) throws Exception {
    LoginFixture.Subject subject = fixture().open();

    MetricProbe.examine(
        subject.check(), reporter, () -> subject.check().check(subject.name(), subject.password()));
  }

  @Test
  @TestsRule(LoginRules.L1)
  final void credentialsGiveTheSameAccountEveryTime() throws IOException {
    LoginFixture.Subject subject = fixture().open();

    Optional<Account> first = subject.check().check(subject.name(), subject.password());
    var _ = subject.check().check(subject.name(), "x" + subject.password());
    Optional<Account> second = subject.check().check(subject.name(), subject.password());

    assertThat(first).as("the account of the fixture's credentials").isPresent();
    assertThat(second).as("the account after a failed login").isEqualTo(first);
  }

  @Test
  @TestsRule(LoginRules.L2)
  final void wrongPasswordsAreRefusedAlsoAfterALogin() throws IOException {
    LoginFixture.Subject subject = fixture().open();
    String password = subject.password();
    var _ = subject.check().check(subject.name(), password);

    for (String wrong :
        List.of(
            "",
            password.substring(0, password.offsetByCodePoints(password.length(), -1)),
            password + "x",
            withSameHashCode(password),
            password + " ",
            " " + password,
            password.toUpperCase(Locale.ROOT),
            password.toLowerCase(Locale.ROOT))) {
      if (!wrong.equals(password)) {
        assertRefused(subject, subject.name(), wrong, "a password that differs slightly");
      }
    }
  }

  @Test
  @TestsRule(LoginRules.L2)
  final void unknownNamesAreRefusedWithTheRightPassword() throws IOException {
    LoginFixture.Subject subject = fixture().open();
    String name = subject.name();
    String password = subject.password();
    var _ = subject.check().check(name, password);

    for (String unknown :
        List.of("", name.substring(0, name.offsetByCodePoints(name.length(), -1)), name + "x")) {
      assertRefused(subject, unknown, subject.password(), "an unknown name");
    }
    assertRefused(subject, withSameHashCode(name), password, "a name with the same hash code");
    assertRefused(subject, name + "x", "", "an unknown name without a password");
    int split = password.offsetByCodePoints(0, 1);
    assertRefused(
        subject,
        name + password.substring(0, split),
        password.substring(split),
        "a name that ends with the start of the password");
  }

  @Test
  @TestsRule(LoginRules.L3)
  final void specialCharactersAndLongStringsAreRefusedWithoutAnException() throws IOException {
    LoginFixture.Subject subject = fixture().open();

    for (String special : SPECIAL) {
      assertRefused(subject, special, subject.password(), "the name [" + special + "]");
      assertRefused(subject, subject.name(), special, "the password [" + special + "]");
    }
    for (String suffix : List.of("*", "%", "'--", ":x", "\nx", "\0x", "/.")) {
      assertRefused(
          subject,
          subject.name() + suffix,
          subject.password(),
          "the name followed by [" + suffix + "]");
      assertRefused(
          subject,
          subject.name(),
          subject.password() + suffix,
          "the password followed by [" + suffix + "]");
    }
    assertRefused(subject, "n".repeat(60_000), subject.password(), "a long name");
    assertRefused(subject, subject.name(), "p".repeat(60_000), "a long password");
  }

  /** Returns another string, which a cache by {@link String#hashCode} confuses with this one. */
  private static String withSameHashCode(String text) {
    return text.length() < 2
        ? "\0" + text
        : new String(new char[] {(char) (text.charAt(0) + 1), (char) (text.charAt(1) - 31)})
            + text.substring(2);
  }

  /**
   * Asserts that a login is refused. The failure message must omit {@code password}: it may
   * resemble the fixture's real password, and reports are published.
   */
  private static void assertRefused(
      LoginFixture.Subject subject, String name, String password, String what) throws IOException {
    assertThat(subject.check().check(name, password)).as("the account for %s", what).isEmpty();
  }
}
