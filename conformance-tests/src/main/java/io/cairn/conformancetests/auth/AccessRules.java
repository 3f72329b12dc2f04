// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.auth;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** Lists the rules of the access control contract, and notes what the suite does not test. */
final class AccessRules {
  static final String A1 = "A1";
  static final String A2 = "A2";
  static final String A3 = "A3";
  static final String A4 = "A4";
  static final String A5 = "A5";
  static final String A6 = "A6";
  static final String A7 = "A7";
  static final String A8 = "A8";
  static final String A9 = "A9";
  static final String A10 = "A10";
  static final String A11 = "A11";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "auth",
          List.of(
              Rule.must(A1, "the same commands give the same state, rows and results"),
              Rule.must(
                  A2, "loading what was stored gives the same state; refusals change nothing"),
              Rule.must(A3, "a view never changes"),
              Rule.must(A4, "while access control is off, every check passes"),
              Rule.must(A5, "a credential that is not valid is refused"),
              Rule.must(A6, "users, roles and settings are stored in etcd's records"),
              Rule.must(A7, "commands carry the password hash; an empty password stays empty"),
              Rule.must(A8, "neither commands nor rows hold a password or a token"),
              Rule.must(
                  A9,
                  "a token becomes invalid when its user is deleted, its password changes "
                      + "or access control is disabled"),
              Rule.must(A10, "a range is permitted if and only if every key in it is permitted"),
              Rule.must(
                  A11,
                  "only users with the role root may administer, and they have every"
                      + " permission")));

  private AccessRules() {}
}
