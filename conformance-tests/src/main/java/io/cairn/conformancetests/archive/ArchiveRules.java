// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.archive;

import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** Lists the rules of the archive contract, and notes what the suite does not test. */
final class ArchiveRules {
  static final String B1 = "B1";
  static final String B2 = "B2";
  static final String B3 = "B3";
  static final String B4 = "B4";
  static final String B5 = "B5";
  static final String B6 = "B6";
  static final String B7 = "B7";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "archive",
          List.of(
              Rule.must(B1, "an object is read back exactly as it was put")
                  .withUntested(
                      "durability after a power failure, unless the store uses local files"),
              Rule.must(B2, "a put is atomic, and may be repeated")
                  .withUntested("a put that fails, unless the store uses local files"),
              Rule.must(B3, "an object is reported as absent only if it does not exist")
                  .withUntested("a remote store that is unreachable or denies access"),
              Rule.must(B4, "a listing is complete and sorted, and starts and stops where asked"),
              Rule.must(B5, "delete removes one object, and succeeds if the object does not exist"),
              Rule.must(B6, "the URL alone determines which objects a store contains"),
              Rule.must(B7, "several threads and stores may work at the same time")));

  private ArchiveRules() {}
}
