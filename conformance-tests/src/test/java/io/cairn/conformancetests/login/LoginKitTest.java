// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.report.Outcome;
import io.cairn.conformancetests.report.Report;
import io.cairn.spi.auth.PasswordCheck;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** The kit passes a correct login check, and reports the broken rule for each faulty check. */
final class LoginKitTest {
  private static final String NAME = "ann";
  private static final String PASSWORD = "Secret";

  record Row(String what, List<String> broken, Supplier<BiPredicate<String, String>> accepts) {
    @Override
    public String toString() {
      return what;
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row("correct", List.of(), () -> LoginKitTest::isRight),
          new Row(
              "accepts only once",
              List.of("L1"),
              () -> {
                Set<String> seen = new HashSet<>();
                return (name, password) -> isRight(name, password) && seen.add(name);
              }),
          new Row(
              "caches by name",
              List.of("L2"),
              () -> {
                Set<String> seen = new HashSet<>();
                return (name, password) ->
                    seen.contains(name) || (isRight(name, password) && seen.add(name));
              }),
          new Row(
              "compares hash codes",
              List.of("L2"),
              () ->
                  (name, password) ->
                      name.equals(NAME) && password.hashCode() == PASSWORD.hashCode()),
          new Row(
              "joins name and password",
              List.of("L2"),
              () -> (name, password) -> (name + password).equals(NAME + PASSWORD)),
          new Row(
              "reads one line of the password",
              List.of("L3"),
              () -> (name, password) -> isRight(name, password.split("\n", 2)[0])),
          new Row(
              "accepts an empty password",
              List.of("L2"),
              () -> (name, password) -> isRight(name, password.isEmpty() ? PASSWORD : password)),
          new Row(
              "takes the name for a pattern",
              List.of("L3"),
              () -> (name, password) -> Pattern.matches(name, NAME) && isRight(NAME, password)));

  @ParameterizedTest
  @FieldSource("ROWS")
  void exactlyTheBrokenRulesFail(Row row) {
    LoginFixture fixture =
        () -> {
          BiPredicate<String, String> accepts = row.accepts.get();
          PasswordCheck check =
              (name, password) ->
                  accepts.test(name, password)
                      ? Optional.of(new PasswordCheck.Account(NAME, List.of()))
                      : Optional.empty();
          return new LoginFixture.Subject(check, NAME, PASSWORD);
        };

    Report report = new LoginKit().examine(row.what, fixture);

    assertThat(report.resultsWith(Outcome.FAILED))
        .extracting(result -> result.rule().id())
        .isEqualTo(row.broken);
    assertThat(report.conformant()).isEqualTo(row.broken.isEmpty());
    assertThat(report.toJson()).doesNotContain(PASSWORD);
  }

  @Test
  void hyphenInAMetricBreaksP9() {
    record Measured() implements PasswordCheck, MetricSource {
      @Override
      public Optional<Account> check(String name, String password) {
        return Optional.of(new Account(NAME, List.of())).filter(_ -> isRight(name, password));
      }

      @Override
      public void collect(MetricSink sink) {
        sink.gauge("my-login", "").add(1);
      }
    }
    LoginFixture fixture = () -> new LoginFixture.Subject(new Measured(), NAME, PASSWORD);

    assertThat(new LoginKit().examine("measured", fixture).resultsWith(Outcome.FAILED))
        .extracting(result -> result.rule().id())
        .containsExactly("P9");
  }

  @Test
  void everyRuleOfLoginsHasAWrongPlugin() {
    assertThat(LoginRules.CATALOGUE.rules())
        .filteredOn(rule -> rule.id().startsWith("L"))
        .allMatch(rule -> ROWS.stream().anyMatch(row -> row.broken.contains(rule.id())));
  }

  private static boolean isRight(String name, String password) {
    return name.equals(NAME) && password.equals(PASSWORD);
  }
}
