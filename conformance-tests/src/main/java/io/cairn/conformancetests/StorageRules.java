// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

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
                      "values above 18 MiB, because the limit of 1 GiB is too large for a test")
                  .withMistake(
                      "keys are compared as signed bytes or as text; the order is that of"
                          + " Bytes.compareTo"),
              Rule.must(
                      S2, "a view shows what was committed before it was taken, and nothing later")
                  .withMistake(
                      "the view reads the current state instead of a snapshot taken when "
                          + "it was opened"),
              Rule.must(S3, "a commit applies its mutations in order, all or none")
                  .withMistake(
                      "a batch that failed was not"
                          + " rolled back, a view was taken while a batch was partly applied, or"
                          + " mutations were reordered"),
              Rule.must(
                      S4,
                      "after a crash, the engine recovers a prefix of the commits that includes"
                          + " every commit before the last barrier")
                  .withUntested("disks that acknowledge a sync before the data is written")
                  .withMistake(
                      "a file is not synced before a barrier returns or before it replaces another,"
                          + " the directory is not synced after a file was created or renamed, an"
                          + " error is swallowed, or a crash can separate the writes of one"
                          + " commit"),
              Rule.must(S5, "a cursor visits the keys of its range once each, in order or reverse")
                  .withMistake(
                      "the end of the range is included, or the cursor reads what was committed"
                          + " after its view"),
              Rule.must(S6, "a read returns what was written, or throws")
                  .withUntested(
                      "damage to the structure of a file, which requires knowledge of its format")
                  .withMistake(
                      "the engine kept an array that the caller has since reused; copy "
                          + "keys and values"),
              Rule.must(
                      S7,
                      "after a failed commit or barrier the engine refuses all further work, and"
                          + " earlier views remain usable")
                  .withMistake(
                      "the engine forgets the failure, or invalidates the views that were "
                          + "open"),
              Rule.must(
                      S8,
                      "a full disk and corruption are each reported with their own exception and"
                          + " their location")
                  .withMistake(
                      "a library's exception is propagated; throw a StorageException that "
                          + "names the file"),
              Rule.must(S9, "only one engine at a time can open a directory")
                  .withMistake(
                      "the lock excludes only other processes, or only one path to the "
                          + "directory; DirectoryLock handles all cases"),
              Rule.must(
                      S10,
                      "space freed by deletions is reused, and reclaiming does not block other"
                          + " work")
                  .withUntested("a reclaim that blocks for less than 20 ms on 16 MiB of data")
                  .withMistake(
                      "the space of deleted records is not reused, reclaim holds the commit lock,"
                          + " or a stopped reclaim installs an incomplete copy"),
              Rule.must(
                      S11,
                      "close waits for running work, is idempotent, and releases all resources")
                  .withMistake(
                      "close does not wait for a running commit, fails when it is repeated, or"
                          + " frees what reclaim still uses"),
              Rule.must(
                      S12,
                      "a new table is empty; omitting a stored table from the options is an"
                          + " error")
                  .withMistake("a stored table that the options do not name is ignored or emptied"),
              Rule.must(
                      S13,
                      "an engine without the capability 'durable' is empty whenever it is opened")
                  .withMistake("a file or a static field outlives the engine"),
              Rule.must(P1, "a descriptor is constant and names the plugin's kind")
                  .withMistake(
                      "the descriptor depends on something that changes, or its kind is not"
                          + " STORAGE"),
              Rule.must(
                      P2,
                      "a descriptor contains the SPI version that the plugin was compiled against")
                  .withMistake(
                      "the version is written as a number; use PluginDescriptor.SPI_VERSION"),
              Rule.must(P3, "a descriptor lists only capabilities that the contract defines")
                  .withMistake("a capability is misspelt; use the constants of StorageBackend"),
              Rule.must(P4, "a name consists of lower-case letters, digits and hyphens")
                  .withMistake("the name has capital letters, dots or underscores"),
              Rule.must(P5, "the backend is listed in META-INF/services of its jar")
                  .withMistake(
                      "the file META-INF/services/io.cairn.spi.plugin.Plugin is missing or"
                          + " names another class"),
              new Rule(ALL, Demand.MUST, "all rules together hold over random histories", "")));

  private StorageRules() {}
}
