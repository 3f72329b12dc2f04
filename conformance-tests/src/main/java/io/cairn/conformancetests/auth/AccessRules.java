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
              Rule.must(A1, "the same commands give the same state, rows and results")
                  .withMistake(
                      "the result depends on the clock, on randomness, or on the order of "
                          + "a hash table"),
              Rule.must(A2, "loading what was stored gives the same state; refusals change nothing")
                  .withMistake(
                      "a refused command has changed something before it was refused,"
                          + " or a change is not stored"),
              Rule.must(A3, "a view never changes")
                  .withMistake(
                      "the view shares a collection with the state that later"
                          + " commands change"),
              Rule.must(A4, "while access control is off, every check passes")
                  .withMistake(
                      "permissions or credentials are checked although access control" + " is off"),
              Rule.must(A5, "a credential that is not valid is refused")
                  .withMistake(
                      "a credential that cannot be verified is ignored, and the caller "
                          + "counts as anonymous"),
              Rule.must(A6, "users, roles and settings are stored in etcd's records")
                  .withMistake(
                      "a record has additional fields, or is stored under a different key "
                          + "than AccessTable defines"),
              Rule.must(A7, "commands carry the password hash; an empty password stays empty")
                  .withMistake(
                      "the password is hashed again when the command is applied, or"
                          + " an empty one is hashed"),
              Rule.must(A8, "neither commands nor rows hold a password or a token")
                  .withMistake(
                      "the command carries the password itself, or a token is stored"
                          + " to survive a restart"),
              Rule.must(
                      A9,
                      "a token becomes invalid when its user is deleted, its password changes "
                          + "or access control is disabled")
                  .withMistake(
                      "tokens are kept after the password has changed, or after"
                          + " access control was turned off and on"),
              Rule.must(A10, "a range is permitted if and only if every key in it is permitted")
                  .withMistake(
                      "permissions are checked one by one although several may cover the range"
                          + " together, a single-key permission is treated as a range, or a read"
                          + " permission also permits writes"),
              Rule.must(
                      A11,
                      "only users with the role root may administer, and they have every"
                          + " permission")
                  .withMistake(
                      "any valid login permits administration, or anonymous calls are"
                          + " checked as if access control were off")));

  private AccessRules() {}
}
