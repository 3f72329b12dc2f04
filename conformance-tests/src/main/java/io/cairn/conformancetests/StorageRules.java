// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.metrics.MetricProbe;
import io.cairn.conformancetests.report.Catalogue;
import io.cairn.conformancetests.report.Demand;
import io.cairn.conformancetests.report.Rule;
import java.util.List;

/** The rules of the storage contract, with notes on what black-box tests cannot check. */
final class StorageRules {
  static final String S1 = "S1";
  static final String S2 = "S2";
  static final String S3 = "S3";
  static final String S4 = "S4";
  static final String S5 = "S5";
  static final String S6 = "S6";
  static final String S7 = "S7";
  static final String S8 = "S8";
  static final String S9 = "S9";
  static final String S10 = "S10";
  static final String S11 = "S11";
  static final String S12 = "S12";
  static final String S13 = "S13";
  static final String S14 = "S14";
  static final String P1 = "P1";
  static final String P2 = "P2";
  static final String P3 = "P3";
  static final String P4 = "P4";
  static final String P5 = "P5";

  /**
   * The rule ID under which the random-history tests are reported. The ID covers all rules, because
   * such a test can fail on any of them.
   */
  static final String ALL = "S1-S13";

  static final Catalogue CATALOGUE =
      new Catalogue(
          "storage",
          List.of(
              Rule.must(
                      S1,
                      "a table is an ordered map from keys of 1 to 255 bytes to values, ordered"
                          + " as unsigned bytes (a prefix sorts first)")
                  .withUntested(
                      "values above 18 MiB, because the limit of 1 GiB is too large for a test"),
              Rule.must(
                  S2, "a view shows what was committed before it was taken, and nothing later"),
              Rule.must(S3, "a commit applies its mutations in order, all or none"),
              Rule.must(
                      S4,
                      "after a crash, the engine recovers a prefix of the commits that includes"
                          + " every commit before the last barrier")
                  .withUntested(
                      "disks that acknowledge a sync before the data is written; files that an"
                          + " engine begins or merges only after the longest history"),
              Rule.must(S5, "a cursor visits the keys of its range once each, in order or reverse"),
              Rule.must(S6, "a read returns what was written, or throws")
                  .withUntested(
                      "damage to the structure of a file, except next to a key; damage to an entry"
                          + " that an open engine keeps in memory"),
              Rule.must(
                  S7,
                  "after a failed commit or barrier the engine refuses all further work, and"
                      + " earlier views remain usable"),
              Rule.must(
                      S8,
                      "a full disk and corruption are each reported with their own exception and"
                          + " their location; the loss of one file destroys no other data")
                  .withUntested(
                      "a failed close, unlock or msync; a power cut after a failed call that does"
                          + " not read, write, sync or rename"),
              Rule.must(S9, "only one engine at a time can open a directory"),
              Rule.must(
                      S10,
                      "space freed by deletions is reused without a reclaim, and reclaiming does"
                          + " not block other work")
                  .withUntested(
                      "a reclaim that blocks for less than 20 ms on 16 MiB of data; a leak of less"
                          + " than an eighth of the written bytes"),
              Rule.must(
                  S11, "close waits for running work, is idempotent, and releases all resources"),
              Rule.must(
                  S12,
                  "a new table is empty; omitting a stored table from the options is an"
                      + " error"),
              Rule.must(
                  S13, "an engine without the capability 'durable' is empty whenever it is opened"),
              Rule.must(S14, "an engine opens the files of each earlier build of its backend")
                  .withUntested("files that an engine writes only for a large store"),
              Rule.must(P1, "a descriptor is constant and names the plugin's kind"),
              Rule.must(
                  P2, "a descriptor contains the SPI version that the plugin was compiled against"),
              Rule.must(P3, "a descriptor lists only capabilities that the contract defines"),
              Rule.must(P4, "a name consists of lower-case letters, digits and hyphens"),
              Rule.must(P5, "the backend is listed in META-INF/services of its jar"),
              MetricProbe.RULE,
              new Rule(ALL, Demand.MUST, "all rules together hold over random histories", "")));

  private StorageRules() {}
}
