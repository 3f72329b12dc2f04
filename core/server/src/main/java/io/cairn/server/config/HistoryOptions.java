// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.GoDuration;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.KernelOptions.Retention;
import io.cairn.server.option.Flag;
import io.cairn.server.option.OptionSection;
import io.cairn.server.option.Setting;
import io.cairn.spi.plugin.Settings;
import java.util.concurrent.TimeUnit;

/** The options for automatic compaction, and for comparisons of the members' data. */
public final class HistoryOptions {
  static final OptionSection SECTION = new OptionSection("History and comparisons");

  private static final Flag<String> MODE =
      SECTION.compared(
          SECTION.text("auto-compaction-mode", "periodic", "'periodic' or 'revision'."));
  private static final Flag<String> RETENTION =
      SECTION.compared(
          SECTION.text(
              "auto-compaction-retention",
              "0",
              "History to keep, as hours, a duration or revisions; 0 keeps all."));
  private static final Flag<Long> HASH_CHECK =
      SECTION.nanos(
          "compact-hash-check-time",
          "1m",
          "Time between two steps in comparing the members' data.");
  private static final Flag<Long> FULL_CHECK =
      SECTION.nanos("corrupt-check-time", "0s", "Time between comparisons of all data; 0: off.");

  public static final Setting<Retention> COMPACTION = SECTION.derive(HistoryOptions::compaction);
  public static final Setting<KernelOptions.Comparisons> COMPARISONS =
      SECTION.derive(HistoryOptions::comparisons);

  /**
   * The minimum retention period. The server checks ten times per period whether there is history
   * to compact.
   */
  private static final long RETENTION_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * The minimum interval between comparisons of the members' data. This limit guards against a
   * forgotten time unit. For example, 60 in a configuration file means 60 nanoseconds, and the
   * server would compare constantly.
   */
  private static final long COMPARISON_NANOS_MIN = 1_000_000_000L;

  private HistoryOptions() {}

  private static Retention compaction(Settings values) {
    String mode = MODE.of(values);
    return switch (mode) {
      case "periodic" -> {
        long nanos = retention(values, TimeUnit.HOURS.toNanos(1));
        yield nanos == 0
            ? new Retention.Everything()
            : new Retention.Period(Math.max(RETENTION_NANOS_MIN, nanos));
      }
      case "revision" -> {
        long revisions = retention(values, 1);
        if (revisions > 0 && !isNumber(values)) {
          values.warn(
              ("--auto-compaction-mode=revision converts a duration to nanoseconds and"
                      + " therefore keeps %d revisions; specify a number, or use the mode"
                      + " 'periodic'")
                  .formatted(revisions),
              RETENTION.name(),
              RETENTION.of(values));
        }
        yield revisions == 0 ? new Retention.Everything() : new Retention.Revisions(revisions);
      }
      default ->
          throw ConfigException.invalid("--auto-compaction-mode must be 'periodic' or 'revision'");
    };
  }

  private static boolean isNumber(Settings values) {
    return RETENTION.of(values).matches("[+-]?[0-9]+");
  }

  /**
   * Parses the retention. A plain number is multiplied by {@code unit}, a duration is converted to
   * nanoseconds, and an empty value yields 0.
   */
  private static long retention(Settings values, long unit) {
    String text = RETENTION.of(values);
    if (text.isEmpty()) {
      return 0;
    }
    try {
      long value =
          isNumber(values)
              ? Math.multiplyExact(Long.parseLong(text), unit)
              : GoDuration.parse(text);
      if (value < 0) {
        throw new IllegalArgumentException("it must not be negative: " + text);
      }
      return value;
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw ConfigException.invalid("invalid " + RETENTION + ": " + e.getMessage());
    }
  }

  private static KernelOptions.Comparisons comparisons(Settings values) {
    long freedNanos = HASH_CHECK.of(values);
    if (freedNanos <= 0) {
      throw ConfigException.invalid("--compact-hash-check-time must be >0 (set to 0s)");
    }
    long contentNanos = FULL_CHECK.of(values);
    return new KernelOptions.Comparisons(
        Math.max(COMPARISON_NANOS_MIN, freedNanos),
        contentNanos <= 0 ? 0 : Math.max(COMPARISON_NANOS_MIN, contentNanos));
  }
}
