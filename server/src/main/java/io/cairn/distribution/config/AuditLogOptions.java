// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import static io.cairn.spi.plugin.Option.Type.TEXT;
import static io.cairn.spi.plugin.Option.Type.UNSIGNED;
import static io.cairn.spi.plugin.Option.Type.WORDS;

import io.cairn.distribution.audit.AuditOptions;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.store.Bytes;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Defines and resolves the options of the audit log. */
final class AuditLogOptions {
  private static final String FILE = "audit-log";
  private static final String WRITES = "audit-log-writes";
  private static final String READS = "audit-log-reads";

  /**
   * The option value that selects every key. It stands for the empty prefix, which cannot be
   * written in a list option.
   */
  private static final String EVERY_KEY = "*";

  private final Configuration values;

  AuditLogOptions(Configuration values) {
    this.values = values;
  }

  static OptionSection section() {
    return new OptionSection("Audit log")
        .add(FILE, TEXT, "", "File that records each administrative call and login.")
        .add(WRITES, WORDS, "", "Prefixes of keys whose writes are recorded; '*' for all.")
        .add(READS, WORDS, "", "Prefixes of keys whose reads are recorded; '*' for all.")
        .add(
            "audit-log-max-size",
            UNSIGNED,
            "100",
            "Size in megabytes at which the file is rotated.")
        .add("audit-log-max-files", UNSIGNED, "10", "Number of rotated files to keep; 0 for all.");
  }

  /** Returns the typed options; empty if the audit log is disabled. */
  Optional<AuditOptions> resolve() {
    String file = values.text(FILE);
    if (file.isEmpty()) {
      for (Option option : section().options()) {
        if (!option.name().equals(FILE) && values.isGiven(option.name())) {
          throw ConfigException.invalid("--" + option.name() + " has no effect without --" + FILE);
        }
      }
      return Optional.empty();
    }
    return Optional.of(
        new AuditOptions(
            Path.of(file),
            Math.max(1L, values.count("audit-log-max-size")) << 20,
            values.count("audit-log-max-files"),
            prefixes(WRITES),
            prefixes(READS)));
  }

  private List<Bytes> prefixes(String option) {
    return values.words(option).stream()
        // Ignore empty elements, so that a trailing comma does not select every key.
        .filter(prefix -> !prefix.isEmpty())
        .map(prefix -> prefix.equals(EVERY_KEY) ? Bytes.EMPTY : Bytes.utf8(prefix))
        .toList();
  }
}
