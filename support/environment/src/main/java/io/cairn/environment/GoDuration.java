// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import java.math.BigInteger;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Durations in Go's syntax: a sequence of numbers with units, such as {@code 1h30m}. Days, weeks,
 * spaces and the full names of units are accepted too. A day has 24 hours.
 */
public final class GoDuration {
  private static final Pattern PART = Pattern.compile("(\\d++\\.?\\d*+|\\.\\d++) ?(\\p{L}++) ?");

  private GoDuration() {}

  /**
   * Parses a duration, and returns it in nanoseconds.
   *
   * @throws IllegalArgumentException if {@code text} is not a duration
   */
  public static long parse(String text) {
    String parts = text.strip().replaceFirst("^[+-]", "");
    if (parts.equals("0")) {
      return 0;
    }
    BigInteger nanos = BigInteger.ZERO;
    Matcher part = PART.matcher(parts);
    for (int at = 0; at < parts.length(); at = part.end()) {
      // A capital M could mean minutes or months.
      if (!part.region(at, parts.length()).lookingAt() || part.group(2).equals("M")) {
        throw invalid();
      }
      Duration unit = unit(part.group(2)).getDuration();
      nanos = nanos.add(Units.multiply(part.group(1), BigInteger.valueOf(unit.toNanos()))[0]);
    }
    if (parts.isEmpty() || nanos.bitLength() >= Long.SIZE) {
      throw invalid();
    }
    return text.strip().startsWith("-") ? -nanos.longValue() : nanos.longValue();
  }

  private static ChronoUnit unit(String name) {
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "ns" -> ChronoUnit.NANOS;
      case "us", "µs" -> ChronoUnit.MICROS;
      case "ms" -> ChronoUnit.MILLIS;
      case "s", "sec", "secs", "second", "seconds" -> ChronoUnit.SECONDS;
      case "m", "min", "mins", "minute", "minutes" -> ChronoUnit.MINUTES;
      case "h", "hr", "hrs", "hour", "hours" -> ChronoUnit.HOURS;
      case "d", "day", "days" -> ChronoUnit.DAYS;
      case "w", "week", "weeks" -> ChronoUnit.WEEKS;
      default -> throw invalid();
    };
  }

  private static IllegalArgumentException invalid() {
    return new IllegalArgumentException("it must be a duration with a unit, such as 5s");
  }
}
