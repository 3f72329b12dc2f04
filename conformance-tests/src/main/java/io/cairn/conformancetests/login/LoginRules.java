// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.login;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** The rules of {@link io.cairn.spi.auth.PasswordCheck}. */
final class LoginRules {
  static final String L1 = "L1";
  static final String L2 = "L2";
  static final String L3 = "L3";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "login",
          List.of(
              Rule.must(L1, "a correct name and password always return their account")
                  .withUntested("changes of the accounts, and a source of accounts that fails"),
              Rule.must(L2, "a wrong password or an unknown name returns no account"),
              Rule.must(L3, "no character in a name or password has a special meaning"),
              MetricProbe.RULE));

  private LoginRules() {}
}
