// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.server.discovery.Discovery;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What a cluster begins with if none of its members has data.
 *
 * @param source a backup file, or {@link #ARCHIVE}
 * @param arguments the options of the restore, as {@code cairnutl} takes them
 * @param id tells two restores of the same state apart
 */
public record FirstStateOptions(String source, List<String> arguments, String id) {
  public static final String ARCHIVE = "archive";

  static final OptionSection SECTION = new OptionSection("Initial data");

  static final Flag<String> RESTORE =
      SECTION.protecting(
          SECTION.text(
              "initial-restore",
              "",
              "A backup file, or 'archive', to restore once if no member has data."));
  private static final Flag<List<String>> ARGUMENTS =
      SECTION.protecting(
          Protection.REPLACEABLE.allowingEmpty(),
          SECTION.words(
              "initial-restore-options",
              "",
              "Options of cairnutl for that restore, such as to-revision=7,bump-revision=0."));
  private static final Flag<String> ID =
      SECTION.text(
          "initial-restore-id", "", "Any name; a new one allows the same restore once more.");
  public static final Flag<Boolean> REQUIRE_EMPTY_ARCHIVE =
      SECTION.protecting(
          Protection.REPLACEABLE.allowingEmpty(),
          SECTION.bool(
              "initial-require-empty-archive",
              true,
              "Do not begin an empty cluster if the archive has data."));

  /** Empty if nothing is restored. */
  public static final Setting<Optional<FirstStateOptions>> GIVEN =
      SECTION.derive(FirstStateOptions::read);

  private static final List<String> FOR_ARCHIVE =
      List.of(
          "allow-unencrypted",
          "bump-revision",
          "raise-revision-by",
          "timeline",
          "to-revision",
          "to-time");
  private static final List<String> FOR_FILE =
      List.of("bump-revision", "mark-compacted", "raise-revision-by", "skip-hash-check");

  private static Optional<FirstStateOptions> read(Settings values) {
    String source = RESTORE.of(values);
    List<String> arguments = ARGUMENTS.of(values);
    if (source.isEmpty()) {
      require(
          arguments.isEmpty() && ID.of(values).isEmpty(),
          ARGUMENTS + " and " + ID + " have no effect without " + RESTORE);
      require(
          !REQUIRE_EMPTY_ARCHIVE.isGiven(values)
              || !REQUIRE_EMPTY_ARCHIVE.of(values)
              || !ArchiveSettings.URL.of(values).isEmpty(),
          REQUIRE_EMPTY_ARCHIVE + " needs " + ArchiveSettings.URL);
      return Optional.empty();
    }
    boolean readsArchive = source.equals(ARCHIVE);
    require(
        !readsArchive || !ArchiveSettings.URL.of(values).isEmpty(),
        RESTORE + " needs " + ArchiveSettings.URL);
    require(
        ClusterOptions.DISCOVERY.of(values) instanceof Discovery.None,
        RESTORE + " needs --initial-cluster in place of discovery");
    Collection<List<String>> peerUrls = ClusterOptions.ORIGIN.of(values).initial().values();
    require(
        peerUrls.size() <= 1
            || peerUrls.stream().flatMap(List::stream).allMatch(url -> url.startsWith("https:")),
        RESTORE
            + " needs https peer URLs and --peer-client-cert-auth, so that the other members can"
            + " join; without them, restore each member with cairnutl");
    require(
        RepairOptions.AUTO_REJOIN.of(values) || peerUrls.size() <= 1,
        RESTORE + " needs " + RepairOptions.AUTO_REJOIN + " in a cluster of several members");
    require(
        MemberOptions.WAL_DIR.of(values).isEmpty(),
        RESTORE + " cannot fill " + MemberOptions.WAL_DIR + "; restore with cairnutl");
    List<String> known = readsArchive ? FOR_ARCHIVE : FOR_FILE;
    require(
        arguments.stream().allMatch(each -> known.contains(each.split("=", 2)[0])),
        ARGUMENTS + " takes only " + known + " for this source");
    return Optional.of(
        new FirstStateOptions(
            source, arguments.stream().map(each -> "--" + each).toList(), ID.of(values)));
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw ConfigException.invalid(problem);
    }
  }
}
