// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Option;
import io.cairn.spi.plugin.Protection;
import io.cairn.spi.plugin.Settings;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The settings of the audit log.
 *
 * @param file the file
 * @param bytesMax the size at which the file is rotated
 * @param filesMax how many rotated files are kept; 0 for all
 * @param writes the prefixes of keys whose writes are recorded
 * @param reads the prefixes of keys whose reads are recorded
 */
public record AuditOptions(
    Path file, long bytesMax, int filesMax, List<Bytes> writes, List<Bytes> reads) {

  public static final OptionSection SECTION = new OptionSection("Audit log");

  private static final Flag<String> FILE =
      SECTION.protecting(
          Protection.REPLACEABLE.alsoCalled(
              "audit",
              "audit-file",
              "audit-path",
              "audit-log-file",
              "audit-log-path",
              "audit-log-dir",
              "audit-enabled",
              "audit-log-enabled",
              "enable-audit",
              "enable-audit-log"),
          SECTION.text("audit-log", "", "File that records each administrative call and login."));
  private static final Flag<List<String>> WRITES =
      SECTION.protecting(
          Protection.REPLACEABLE.alsoCalled("audit-writes").allowingEmpty(),
          SECTION.words(
              "audit-log-writes", "", "Prefixes whose writes are recorded; '*' for all."));
  private static final Flag<List<String>> READS =
      SECTION.protecting(
          Protection.REPLACEABLE.alsoCalled("audit-reads").allowingEmpty(),
          SECTION.words("audit-log-reads", "", "Prefixes whose reads are recorded; '*' for all."));
  private static final Flag<Integer> MAX_SIZE =
      SECTION.count("audit-log-max-size", 100, "Megabytes at which the file is rotated.");
  private static final Flag<Integer> MAX_FILES =
      SECTION.count("audit-log-max-files", 10, "Rotated files to keep; 0 for all.");

  public static final Setting<Optional<AuditOptions>> AUDIT = SECTION.derive(AuditOptions::resolve);

  /**
   * The option value that selects every key. It stands for the empty prefix, which cannot be
   * written in a list option.
   */
  private static final String EVERY_KEY = "*";

  /** Copies the lists. */
  public AuditOptions {
    writes = List.copyOf(writes);
    reads = List.copyOf(reads);
  }

  /** Returns the typed options; empty if the audit log is disabled. */
  private static Optional<AuditOptions> resolve(Settings values) {
    String file = FILE.of(values);
    if (file.isEmpty()) {
      for (Option option : SECTION.options()) {
        if (!option.name().equals(FILE.name()) && values.isGiven(option.name())) {
          throw new IllegalArgumentException(
              "--" + option.name() + " has no effect without " + FILE);
        }
      }
      return Optional.empty();
    }
    return Optional.of(
        new AuditOptions(
            Path.of(file),
            Math.max(1L, MAX_SIZE.of(values)) << 20,
            MAX_FILES.of(values),
            prefixes(WRITES.of(values)),
            prefixes(READS.of(values))));
  }

  private static List<Bytes> prefixes(List<String> words) {
    return words.stream()
        // Ignore empty elements, so that a trailing comma does not select every key.
        .filter(prefix -> !prefix.isEmpty())
        .map(prefix -> prefix.equals(EVERY_KEY) ? Bytes.EMPTY : Bytes.utf8(prefix))
        .toList();
  }

  /** Whether the reads or writes of any keys are recorded. */
  boolean namesKeys() {
    return !writes.isEmpty() || !reads.isEmpty();
  }

  /** Whether any key in {@code range} begins with one of {@code prefixes}. */
  static boolean concerns(List<Bytes> prefixes, KeyRange range) {
    for (Bytes prefix : prefixes) {
      if (range.isSingle()
          ? range.key().startsWith(prefix)
          : KeyRange.prefix(prefix).overlaps(range)) {
        return true;
      }
    }
    return false;
  }
}
