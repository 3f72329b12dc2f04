// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.plugin.Option;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses the values of options, for the server and for the conformance kits. */
public final class OptionValues {
  private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
  private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");
  private static final Pattern NUMBER =
      Pattern.compile("(?<sign>[+-]?)(?<prefix>(?:0[xXbBoO])?)(?<digits>(?:_?[0-9a-fA-F])+)");

  private OptionValues() {}

  /** Returns a value as a plugin reads it, or nothing if it is not of the option's type. */
  public static Optional<String> normalize(Option option, String value) {
    return switch (option.type()) {
      case BOOL -> Optional.ofNullable(truth(value)).map(String::valueOf);
      case UNSIGNED, SIGNED ->
          number(value.strip(), option.type() == Option.Type.SIGNED)
              .or(() -> Units.convert(option.name(), value))
              .map(String::valueOf);
      case DURATION -> Units.nanos(value).map(_ -> value);
      case URLS, WORDS, TEXT -> Optional.of(value);
    };
  }

  /** Completes "it must be" for a value that {@link #normalize} has rejected. */
  public static String describe(Option.Type type) {
    return switch (type) {
      case BOOL -> "true or false";
      case UNSIGNED -> "a non-negative integer";
      case SIGNED -> "an integer";
      case DURATION -> "a duration with a unit, such as 5s";
      case URLS, WORDS, TEXT -> "a string";
    };
  }

  /**
   * An empty list of URLs keeps the default, as in etcd. Scripts pass one if a variable is unset.
   */
  public static String orDefault(Option option, @Nullable String given) {
    return given == null || (given.isEmpty() && option.type() == Option.Type.URLS)
        ? option.defaultValue()
        : given;
  }

  /** Parses a boolean as Go does; null if the value is invalid. */
  public static @Nullable Boolean truth(String value) {
    return TRUE.contains(value) ? Boolean.TRUE : FALSE.contains(value) ? Boolean.FALSE : null;
  }

  /**
   * Parses a number. As in Go, forms such as {@code 0x10}, {@code 010} and {@code 1_000} are
   * accepted.
   */
  private static Optional<Long> number(String value, boolean signed) {
    Matcher parts = NUMBER.matcher(value);
    if (parts.matches() && (signed || parts.group("sign").isEmpty())) {
      String digits = parts.group("digits").replace("_", "");
      int radix =
          switch (parts.group("prefix").toLowerCase(Locale.ROOT)) {
            case "0x" -> 16;
            case "0b" -> 2;
            case "0o" -> 8;
            default -> digits.startsWith("0") ? 8 : 10;
          };
      try {
        return Optional.of(Long.parseLong(parts.group("sign") + digits, radix));
      } catch (NumberFormatException e) {
        // The number is too large, or has a digit that its radix lacks.
      }
    }
    return Optional.empty();
  }
}
