// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The options for a member's name and files. */
public final class MemberOptions {
  static final OptionSection SECTION = new OptionSection("Member");

  static final Flag<String> NAME =
      SECTION.add(
          Option.of("name", Option.Type.TEXT, "default", "Name of this member."),
          MemberOptions::name);
  static final Flag<Optional<Path>> DATA_DIR =
      SECTION.path("data-dir", "Data directory; NAME.etcd if empty.");
  static final Flag<Optional<Path>> WAL_DIR =
      SECTION.path(
          "wal-dir",
          "Directory of the log, if not in the data directory; chosen at the first start.");
  public static final Flag<Long> QUOTA =
      SECTION.compared(
          SECTION.signed(
              "quota-backend-bytes",
              0,
              "Storage in use at which puts are refused; 0 means 2 GiB, and -1 no quota."));
  public static final Flag<List<String>> REQUIRED_PLUGINS =
      SECTION.protecting(
          SECTION.words(
              "required-plugins", "", "Plugins without which no member begins to serve clients."));
  public static final Flag<List<String>> RELEASED_POLICIES =
      SECTION.words(
          "release-policies", "", "Policies that this member has run, and may start without.");
  static final Flag<Boolean> NO_FSYNC =
      SECTION.bool("unsafe-no-fsync", false, "Disable fsync; a power cut loses data.");
  static final Flag<String> CONFIG_FILE =
      SECTION.text("config-file", "", "Configuration file; all other options are then ignored.");
  static final Flag<Boolean> VERSION =
      SECTION.bool("version", false, "Print the version and exit.");

  private MemberOptions() {}

  private static String name(Settings values, String option) {
    String name = values.text(option);
    if (name.isEmpty()) {
      throw ConfigException.invalid(
          "--name must not be empty; other members identify this member by its name");
    }
    return name;
  }
}
