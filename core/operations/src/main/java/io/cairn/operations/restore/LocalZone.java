// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.restore;

import java.io.IOException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the time zone that {@code date} uses. Java reads {@code TZ} differently from the C library:
 * it takes {@code GMT+3} as east of Greenwich, and knows names that the C library takes for UTC.
 */
final class LocalZone {
  private static final Pattern FIXED =
      Pattern.compile("(?:[A-Za-z]{3,}|<[-+\\w]{3,}>)([+-]?)(0?\\d|1[0-7])(?::([0-5]\\d))?");

  private LocalZone() {}

  /**
   * Returns the zone for an environment.
   *
   * @throws IllegalArgumentException if the meaning of {@code TZ} is not certain
   */
  static ZoneId of(Map<String, String> environment) {
    String variable = environment.get("TZ");
    if (variable == null) {
      return ZoneId.systemDefault();
    }
    String name = variable.replaceFirst("^:", "");
    if (name.matches("((Etc/)?(UTC|GMT))?")) {
      return ZoneOffset.UTC;
    }
    Matcher fixed = FIXED.matcher(name);
    if (fixed.matches()) {
      int east = fixed.group(1).equals("-") ? 1 : -1; // POSIX counts westwards.
      return ZoneOffset.ofHoursMinutes(
          east * Integer.parseInt(fixed.group(2)),
          east * Integer.parseInt(Objects.requireNonNullElse(fixed.group(3), "0")));
    }
    try {
      Path file =
          Path.of(environment.getOrDefault("TZDIR", "/usr/share/zoneinfo"))
              .resolve(name)
              .toRealPath();
      return ZoneId.of(file.toString().replaceFirst(".*/zoneinfo/(posix/)?", ""));
    } catch (IOException | DateTimeException e) {
      throw new IllegalArgumentException(
          "TZ=%s is neither a fixed offset nor an installed time zone; append an offset like +01:00 to the time"
              .formatted(variable),
          e);
    }
  }
}
