// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.TypedText;
import io.cairn.spi.plugin.Option;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses an unknown variable or key that is a misspelling or synonym of a protecting option. Other
 * unknown names cause only a warning, because environments and files are shared with other programs
 * and releases.
 */
final class Protection {
  static final String ARCHIVE_KEY = ArchiveSettings.KEY_FILE.name();

  /** Other names for the archive's key. The keys that give access to S3 are not meant. */
  private static final Pattern MEANS_ARCHIVE_KEY =
      Pattern.compile("(?is)(?!.*s3).*(archiv.*(key|crypt)|backup.*crypt|backup.key).*");

  /**
   * The protecting options of plugins, other than those of TLS. Without them, data goes unrecorded,
   * unencrypted or to the wrong place.
   */
  private static final Pattern PROTECTING =
      Pattern.compile(
          "archive-s3-(endpoint|ca-file|sse.*)|postgres-schema|oidc-ca-file|host-whitelist");

  /**
   * The variables that Kubernetes injects for a service named etcd-*, and those for the TLS files
   * of clients and of old releases. An https URL without a certificate is refused anyway.
   */
  private static final Pattern FOREIGN =
      Pattern.compile(
          ".*_(SERVICE_(HOST|PORT.*)|PORT(_\\d+_.*)?)|ETCD_((PEER|CLIENT)_)?(CA|CA_?CERT|CERT|KEY)_?FILE");

  private static final String CORRECT = "correct its name or its place, or remove it";

  private final OptionTable table;
  private final Map<String, String> given;

  Protection(OptionTable table, Map<String, String> given) {
    this.table = table;
    this.given = given;
  }

  /** Checks a variable that has a value and sets no option. */
  void checkVariable(String variable) {
    String name = variable.replaceFirst("(?i)^\\s*(etcd|cairn)[-_]", "");
    boolean isOurs = !name.equals(variable) || variable.equals("ARCHIVE_KEY_FILE");
    if (isOurs && !FOREIGN.matcher(variable).matches()) {
      check(name, "the variable " + TypedText.name(variable));
    }
  }

  /** Checks an ignored name, to which the message refers as {@code what}. */
  void check(String name, String what) {
    String meant = NearestName.of(name, table.all().stream().map(Option::name).toList());
    if (MEANS_ARCHIVE_KEY.matcher(name).matches()) {
      require(ARCHIVE_KEY, what, CORRECT);
    } else if (meant != null && isProtecting(meant)) {
      require(meant, what, CORRECT);
    }
  }

  /** Checks an option whose flag or variable is overridden by the configuration file. */
  void checkOverridden(String option) {
    boolean isNeeded =
        Stream.of(InitialUsers.SECTION, FirstStateOptions.SECTION)
            .filter(section -> section.has(option))
            .findAny()
            // The file may use another option of the section for the same purpose.
            .map(section -> section.options().stream().map(Option::name).noneMatch(this::isSet))
            .orElseGet(() -> option.equals(ARCHIVE_KEY) || isProtecting(option));
    if (isNeeded) {
      require(option, "with --config-file, the flag or variable", "set that option in the file");
    }
  }

  private boolean isProtecting(String option) {
    return SecurityOptions.contains(option)
        || PROTECTING.matcher(option).matches()
        || table.sections().stream().anyMatch(section -> section.isProtecting(option));
  }

  /** Whether a value asks for anything. */
  static boolean isOn(String value) {
    return !value.matches("(?i)|0|f|false");
  }

  private boolean isSet(String option) {
    return isOn(given.getOrDefault(option, ""));
  }

  /** Refuses to run without an option that {@code what} was meant to set. */
  private void require(String option, String what, String remedy) {
    boolean isNeedless = option.equals(ARCHIVE_KEY) && !isSet(ArchiveSettings.URL.name());
    if (!isSet(option) && !isNeedless) {
      throw ConfigException.invalid(
          "%s has no effect, so the member would run without '%s'; %s"
              .formatted(what, option, remedy));
    }
  }
}
