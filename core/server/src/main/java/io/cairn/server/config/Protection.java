// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.TypedText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses an unknown variable or key that was evidently meant to set a protecting option. Other
 * unknown names cause only a warning, because environments and files are shared with other programs
 * and releases.
 */
final class Protection {
  static final String ARCHIVE_KEY = ArchiveSettings.KEY_FILE.name();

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

  /**
   * Other words for the archive's key. The keys that give access to S3 are not meant, nor are the
   * credentials of backup scripts.
   */
  private static final Pattern MEANS_ARCHIVE_KEY =
      Pattern.compile(
          "(?!.*s3).*(archiv.*(key|crypt|pass|secret)|backup.*crypt|(key|crypt).*archiv|encrypt.*key).*|backupkey(file)?");

  private static final int LETTERS_PER_TYPO = 5;
  private static final int TYPOS_MAX = 2;

  private static final Pattern SEPARATOR = Pattern.compile("[-_.]");

  /** A name without its case and separators. The words are sorted. */
  private record Spelling(String name, String letters, List<String> words) {
    static Spelling of(String name) {
      String[] words = SEPARATOR.split(name.toLowerCase(Locale.ROOT));
      return new Spelling(name, String.join("", words), Stream.of(words).sorted().toList());
    }

    /** Counts the typing errors. The order of words does not matter. */
    int distance(Spelling other) {
      return words.equals(other.words) ? 0 : NearestName.distance(letters, other.letters);
    }
  }

  private final List<Spelling> options = new ArrayList<>();
  private final OptionTable table;
  private final Map<String, String> given;

  Protection(OptionTable table, Map<String, String> given) {
    this.table = table;
    this.given = given;
  }

  /** Checks a variable that has a value and sets no option. */
  void checkVariable(String variable) {
    String name = variable.replaceFirst("(?i)^\\s*(etcd|cairn)[-_]", "");
    String what = "the variable " + TypedText.name(variable);
    if (name.equals(variable)) {
      if (Spelling.of(name).letters().endsWith(Spelling.of(ARCHIVE_KEY).letters())) {
        checkArchiveKey(what);
      }
    } else if (!FOREIGN.matcher(variable).matches()) {
      check(name, what);
    }
  }

  /** Checks an ignored name, to which the message refers as {@code what}. */
  void check(String name, String what) {
    Spelling typed = Spelling.of(name);
    if (MEANS_ARCHIVE_KEY.matcher(typed.letters()).matches()) {
      checkArchiveKey(what);
    }
    if (options.isEmpty()) { // Most starts have no ignored name.
      table.all().forEach(option -> options.add(Spelling.of(option.name())));
    }
    int length = typed.letters().length();
    int typosMax = Math.min(TYPOS_MAX, length / LETTERS_PER_TYPO);
    options.stream()
        .filter(option -> Math.abs(option.letters().length() - length) <= typosMax)
        .filter(option -> typed.distance(option) <= typosMax)
        .min(Comparator.comparingInt(typed::distance))
        .map(Spelling::name)
        .filter(this::isProtecting)
        .ifPresent(option -> require(option, what));
  }

  private boolean isProtecting(String option) {
    return SecurityOptions.contains(option)
        || PROTECTING.matcher(option).matches()
        || table.sections().stream().anyMatch(section -> section.isProtecting(option));
  }

  /** Refuses to archive without a key, although {@code what} was meant to set one. */
  void checkArchiveKey(String what) {
    if (isSet(ArchiveSettings.URL.name())) {
      require(ARCHIVE_KEY, what);
    }
  }

  private boolean isSet(String option) {
    return !given.getOrDefault(option, "").isEmpty();
  }

  /** Refuses to run without an option that {@code what} was meant to set. */
  void require(String option, String what) {
    if (!isSet(option)) {
      throw ConfigException.invalid(
          "%s has no effect, so the member would run without '%s'; correct or remove it"
              .formatted(what, option));
    }
  }
}
