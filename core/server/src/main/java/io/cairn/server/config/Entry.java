// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * One flag, variable or key as the operator wrote it, whether or not it takes effect.
 *
 * @param origin how messages refer to it, such as {@code the variable ETCD_NAME}
 * @param name the name of an option, unless the fate is {@link Fate#UNKNOWN}
 */
record Entry(String origin, String name, String value, Fate fate) {
  /** systemd and Docker keep a comment after a value. After a quote, systemd drops the space. */
  static final Pattern COMMENT = Pattern.compile("\\s#|#\\s");

  /** What becomes of an entry. */
  enum Fate {
    /** It sets its option, unless a later entry does. */
    APPLIED,
    /** It sets its option, although its value seems to end in a comment. */
    COMMENTED,
    /** It has no value, so its option keeps the default. */
    UNSET,
    /** A later key or section of the file takes its place. */
    REPLACED,
    /** It is a flag or variable, and {@code --config-file} is set. */
    BESIDE_FILE,
    /** It is not in the first YAML document of the file. */
    LATER_DOCUMENT,
    /** Its name sets no option where it stands. */
    UNKNOWN
  }

  /** Creates an entry that sets no option, and spells its name as that of an option. */
  static Entry unknown(String origin, String typed, String value) {
    String name = typed.strip().toLowerCase(Locale.ROOT).replace('_', '-').replace('.', '-');
    return new Entry(origin, name.replaceFirst("^(etcd|cairn)-", ""), value, Fate.UNKNOWN);
  }

  /** Returns the options that the entries set. */
  static Map<String, String> values(List<Entry> entries) {
    Map<String, String> values = new LinkedHashMap<>();
    for (Entry entry : entries) {
      // Whether an empty password is an error depends on the store, so InitialUsers must see it.
      if (entry.isRead() && (entry.fate != Fate.UNSET || InitialUsers.SECTION.has(entry.name))) {
        values.put(entry.name, entry.value);
      }
    }
    return values;
  }

  /** Whether it stands where its option is read. */
  boolean isRead() {
    return fate == Fate.APPLIED || fate == Fate.COMMENTED || fate == Fate.UNSET;
  }

  Entry with(Fate other) {
    return new Entry(origin, name, value, other);
  }

  /** Omits the value, which may be a secret. */
  @Override
  public String toString() {
    return origin;
  }
}
