// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import io.cairn.operations.ToolException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses a time in human-readable form. A string that could mean more than one instant is refused.
 */
public final class TimeArgument {
  private static final String FORMS =
      "write it like '2026-12-26 14:05', '2026-12-26 14:05:30 +01:00' or '10m ago'";

  private static final Pattern ABSOLUTE =
      Pattern.compile(
          "(\\d{4}-\\d\\d-\\d\\d)[Tt ](\\d\\d?:\\d\\d(?::\\d\\d(?:[.,]\\d{1,9})?)?) ?(.*)");
  private static final Pattern OFFSET =
      Pattern.compile("([+-]\\d\\d(?::?\\d\\d)?)(?: [A-Z]{3,5})?");
  private static final Pattern AMOUNT =
      Pattern.compile("(\\d{1,9}(?:\\.\\d{1,3})?) ?([A-Za-z]+) ?");

  private TimeArgument() {}

  /** Parses the value of an option. */
  public static Instant of(String given, String option) throws ToolException {
    try {
      return parse(
          given, Instant.now().truncatedTo(ChronoUnit.MILLIS), () -> LocalZone.of(System.getenv()));
    } catch (IllegalArgumentException e) {
      throw new ToolException(
          "invalid argument for \"%s\" flag: %s".formatted(option, e.getMessage()), e);
    }
  }

  /**
   * Parses {@code given}.
   *
   * @param zone the time zone to use if the string does not specify one
   * @throws IllegalArgumentException if the time is invalid or after {@code now}. The message gives
   *     the reason
   */
  static Instant parse(String given, Instant now, Supplier<ZoneId> zone) {
    String text = given.replaceAll("[\\s\\p{Z}]+", " ").strip();
    Instant instant;
    if (text.equalsIgnoreCase("now")) {
      instant = now;
    } else if (text.toLowerCase(Locale.ROOT).endsWith(" ago")) {
      instant = now.minusMillis(millis(text.substring(0, text.length() - " ago".length())));
    } else {
      instant = absolute(text, zone);
    }
    if (instant.isAfter(now)) {
      throw new IllegalArgumentException(
          instant + " is in the future; check the date and the time zone");
    }
    return instant;
  }

  private static long millis(String amounts) {
    long sum = 0;
    Matcher amount = AMOUNT.matcher(amounts);
    for (int at = 0; at < amounts.length(); at = amount.end()) {
      if (!amount.region(at, amounts.length()).lookingAt()) {
        throw new IllegalArgumentException("it is not a duration; " + FORMS);
      }
      sum += Math.round(Double.parseDouble(amount.group(1)) * unit(amount.group(2)).toMillis(1));
    }
    return sum;
  }

  private static TimeUnit unit(String name) {
    if (name.equals("M")) {
      throw new IllegalArgumentException(
          "'M' could mean minutes or months; write 'm', or use days");
    }
    return switch (name.toLowerCase(Locale.ROOT)) {
      case "s", "sec", "secs", "second", "seconds" -> TimeUnit.SECONDS;
      case "m", "min", "mins", "minute", "minutes" -> TimeUnit.MINUTES;
      case "h", "hr", "hrs", "hour", "hours" -> TimeUnit.HOURS;
      case "d", "day", "days" -> TimeUnit.DAYS;
      default ->
          throw new IllegalArgumentException(
              "'" + name + "' is not one of the units s, m, h and d");
    };
  }

  private static Instant absolute(String text, Supplier<ZoneId> local) {
    Matcher fields = ABSOLUTE.matcher(text);
    if (!fields.matches()) {
      throw new IllegalArgumentException(defect(text) + "; " + FORMS);
    }
    LocalDateTime time;
    try {
      String clock = fields.group(2).replace(',', '.');
      time = LocalDateTime.parse(fields.group(1) + (clock.indexOf(':') == 1 ? "T0" : "T") + clock);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("there is no such date or time of day", e);
    }
    ZoneId zone = fields.group(3).isEmpty() ? local.get() : zone(fields.group(3));
    List<ZoneOffset> offsets = zone.getRules().getValidOffsets(time);
    if (offsets.isEmpty()) {
      throw new IllegalArgumentException("the clocks in " + zone + " skipped this time");
    }
    if (offsets.size() > 1) {
      throw new IllegalArgumentException(
          "this time occurred twice in %s; append the offset %s or %s"
              .formatted(zone, offsets.getFirst(), offsets.getLast()));
    }
    return time.toInstant(offsets.getFirst());
  }

  private static String defect(String text) {
    if (text.matches("\\d{4}-\\d\\d-\\d\\d")) {
      return "it has no time of day";
    }
    if (text.matches("\\d\\d?:\\d\\d.*")) {
      return "it has no date";
    }
    if (text.matches("\\d\\d?[./-]\\d\\d?[./-]\\d+.*")) {
      return "the order of day and month is ambiguous";
    }
    return text.matches("\\d+")
        ? "a plain number is ambiguous: it could be a time or a revision"
        : "it is not a time";
  }

  private static ZoneId zone(String name) {
    if (name.matches("(?i)Z|UTC|GMT")) {
      return ZoneOffset.UTC;
    }
    Matcher offset = OFFSET.matcher(name);
    String advice =
        "; use the 24-hour clock with UTC, an offset like +01:00, or a zone like Europe/Berlin";
    // Reject ambiguous time zones. Abbreviations such as CST have several meanings, and systems
    // disagree on whether UTC+1 is east or west of UTC.
    if (!offset.matches() && !name.contains("/")) {
      throw new IllegalArgumentException("'" + name + "' is not an unambiguous time zone" + advice);
    }
    try {
      return offset.matches() ? ZoneOffset.of(offset.group(1)) : ZoneId.of(name);
    } catch (DateTimeException e) {
      throw new IllegalArgumentException("there is no time zone '" + name + "'" + advice, e);
    }
  }
}
