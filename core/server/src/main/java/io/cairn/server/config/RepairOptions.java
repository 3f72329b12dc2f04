// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.kernel.cluster.RevisionRaise;
import io.cairn.kernel.directory.Repairs;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;

/** The options for a member's repair and a cluster's recovery. */
public final class RepairOptions {
  static final OptionSection SECTION = new OptionSection("Repair and recovery");

  public static final Flag<Boolean> AUTO_REPAIR =
      SECTION.bool("auto-repair", true, "Rebuild a damaged or diverged engine from the cluster.");
  public static final Flag<Boolean> AUTO_REJOIN =
      SECTION.bool(
          "auto-rejoin", false, "Join, or return after the loss of the log, without an operator.");
  public static final Flag<Boolean> REDIRECT_CLIENTS =
      SECTION.bool(
          "redirect-clients", true, "Send clients to other members while this one cannot serve.");
  public static final Flag<Long> SCRUB_NANOS =
      SECTION.nanos("scrub-period", "1h", "Time between verifications of the engine; 0: off.");
  public static final Flag<Boolean> FORCE_NEW_CLUSTER =
      SECTION.bool(
          "force-new-cluster",
          false,
          "Take over as the only member, if the majority is lost. Acts once.");
  public static final Flag<Boolean> ACCEPT_DATA_LOSS =
      SECTION.bool(
          "accept-data-loss", false, "Continue a recovery that may lose acknowledged writes.");
  public static final Flag<Long> RAISE_REVISION_BY =
      SECTION.add(
          Option.of(
              "raise-revision-by",
              Option.Type.UNSIGNED,
              "0",
              "What a takeover or another recovery adds to the revision; 0: the clock chooses."),
          RepairOptions::distance);
  public static final Flag<Integer> LIMIT =
      SECTION.add(
          Option.number(
              "repair-limit", 5, "Repairs within an hour before a member stops; 0: no limit."),
          RepairOptions::limit);

  private RepairOptions() {}

  private static long distance(Settings values, String name) {
    if (Long.compareUnsigned(values.number(name), RevisionRaise.ORDINARY_LIMIT) > 0) {
      throw ConfigException.invalid(
          RAISE_REVISION_BY + " must be at most " + RevisionRaise.ORDINARY_LIMIT);
    }
    return values.number(name);
  }

  private static int limit(Settings values, String name) {
    if (values.number(name) > Repairs.LIMIT_MAX) {
      throw ConfigException.invalid(
          LIMIT + " must be at most " + Repairs.LIMIT_MAX + ", or 0 for no limit");
    }
    return (int) values.number(name);
  }
}
