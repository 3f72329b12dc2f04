// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import io.cairn.environment.GoDuration;
import io.cairn.kernel.options.KernelOptions.Retention;
import java.util.concurrent.TimeUnit;

/** Resolves the options for automatic compaction. */
final class CompactionOptions {
  private static final String RETENTION = "auto-compaction-retention";

  /**
   * The minimum retention period. The server checks ten times per period whether there is history
   * to compact.
   */
  private static final long RETENTION_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

  private final Configuration values;

  CompactionOptions(Configuration values) {
    this.values = values;
  }

  /**
   * Returns the settings for automatic compaction.
   *
   * @throws ConfigException naming the option that is wrong
   */
  Retention resolve() {
    String mode = values.text("auto-compaction-mode");
    return switch (mode) {
      case "periodic" -> {
        long nanos = retention(TimeUnit.HOURS.toNanos(1));
        yield nanos == 0
            ? new Retention.Everything()
            : new Retention.Period(Math.max(RETENTION_NANOS_MIN, nanos));
      }
      case "revision" -> {
        long revisions = retention(1);
        if (revisions > 0 && !isNumber()) {
          values.warn(
              ("--auto-compaction-mode=revision converts a duration to nanoseconds and"
                      + " therefore keeps %d revisions; specify a number, or use the mode"
                      + " 'periodic'")
                  .formatted(revisions),
              RETENTION,
              values.text(RETENTION));
        }
        yield revisions == 0 ? new Retention.Everything() : new Retention.Revisions(revisions);
      }
      case "" ->
          throw ConfigException.invalid("--auto-compaction-mode must be 'periodic' or 'revision'");
      default -> throw ConfigException.invalid("unknown auto-compaction-mode \"" + mode + "\"");
    };
  }

  private boolean isNumber() {
    return values.text(RETENTION).matches("[+-]?[0-9]+");
  }

  /**
   * Parses the retention. A plain number is multiplied by {@code unit}, a duration is converted to
   * nanoseconds, and an empty value yields 0.
   */
  private long retention(long unit) {
    String text = values.text(RETENTION);
    if (text.isEmpty()) {
      return 0;
    }
    try {
      long value =
          isNumber() ? Math.multiplyExact(Long.parseLong(text), unit) : GoDuration.parse(text);
      if (value < 0) {
        throw new IllegalArgumentException("it must not be negative: " + text);
      }
      return value;
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw ConfigException.invalid("invalid --" + RETENTION + ": " + e.getMessage());
    }
  }
}
