// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads numbers that have a unit. The launcher reads the same sizes for the memory budget. */
public final class Units {
  /** Kubernetes writes a fraction of a byte as thousandths, which would be taken for megabytes. */
  private static final String NOT_THOUSANDTHS = "(?!\\d{10,}m)";

  private static final Pattern SIZE =
      Pattern.compile(
          NOT_THOUSANDTHS
              + "(?i)(\\d{1,18}(?:\\.\\d{1,18})?)(?:e\\+?(\\d\\d?)| ?(?:([kmgt])i?)?b?)\\s*");

  /** The units of the numeric options whose names do not end with their unit. */
  private static final Map<String, String> IMPLIED =
      Map.of(
          "heartbeat-interval",
          "millis",
          "election-timeout",
          "millis",
          "auth-token-ttl",
          "seconds",
          "audit-log-max-size",
          "megabytes");

  private Units() {}

  /**
   * Parses a size such as {@code 512M}, {@code 1.5Gi} or {@code 8 GB}. Units are powers of 1024.
   */
  public static Optional<Long> bytes(String text) {
    Matcher size = SIZE.matcher(text);
    if (!size.matches()) {
      return Optional.empty();
    }
    int power =
        size.group(3) == null ? 0 : 1 + "kmgt".indexOf(size.group(3).toLowerCase(Locale.ROOT));
    int exponent = size.group(2) == null ? 0 : Integer.parseInt(size.group(2));
    BigInteger[] bytes =
        multiply(size.group(1), BigInteger.TEN.pow(exponent).shiftLeft(10 * power));
    boolean lacksUnit = power == 0 && bytes[1].signum() != 0;
    return lacksUnit || bytes[0].bitLength() >= Long.SIZE
        ? Optional.empty()
        : Optional.of(bytes[0].longValue());
  }

  /**
   * Returns the whole part of a product, and a remainder. Each start parses options, and
   * initializing BigDecimal would take 20 ms of it.
   */
  static BigInteger[] multiply(String decimal, BigInteger factor) {
    int point = decimal.indexOf('.');
    return new BigInteger(decimal.replace(".", ""))
        .multiply(factor)
        .divideAndRemainder(BigInteger.TEN.pow(point < 0 ? 0 : decimal.length() - point - 1));
  }

  /**
   * Converts a size or a duration to the unit of a numeric option. The result is empty if the
   * option has no such unit, or if the value is not a whole multiple of it.
   */
  public static Optional<Long> convert(String option, String text) {
    return switch (IMPLIED.getOrDefault(option, option.substring(option.lastIndexOf('-') + 1))) {
      case "bytes" -> bytes(text);
      case "megabytes" -> inUnitsOf(1 << 20, bytes(text));
      case "millis" -> inUnitsOf(1_000_000, nanos(text));
      case "seconds" -> inUnitsOf(1_000_000_000, nanos(text));
      default -> Optional.empty();
    };
  }

  private static Optional<Long> inUnitsOf(long unit, Optional<Long> amount) {
    return amount.filter(value -> value >= 0 && value % unit == 0).map(value -> value / unit);
  }

  static Optional<Long> nanos(String text) {
    try {
      return Optional.of(GoDuration.parse(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }
}
