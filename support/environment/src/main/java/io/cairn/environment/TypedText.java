// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides how much of an operator's input a message may repeat. A slip can put a password anywhere,
 * so text is hidden unless its form shows that it is something else.
 */
public final class TypedText {
  /** Stands for hidden text. */
  public static final String HIDDEN = "***";

  private static final int SHORT_MAX = 5;

  private static final String HOST = "(?:[\\w.-]*|\\[[\\w:.%]+]|::1)";
  private static final Pattern PLAIN =
      Pattern.compile(
          String.join(
              "|",
              "[-+]?[\\d._]+ ?[A-Za-z]{0,3}|(?:\\d+[dhms]){1,4}|0x[\\p{XDigit}_]+", // Quantities.
              "\\d{1,4}[-/.:]\\d\\d?\\b[\\w :./+-]*|\\d[\\w .]* ago", // Times.
              "[0-9a-f]{15,16}-[0-9a-f]{15,16}", // Timelines.
              "\\d+-\\d+", // Ranges of revisions.
              HOST + ":\\d{1,5}|[a-z0-9.-]+\\.[a-z]{2,}",
              "(?:[\\w.-]+=)?\\w+://" + HOST + "(?::\\d{0,5})?(?:/[\\w./-]*)?|unixs?:[\\w./:-]*",
              "[A-Za-z]+=(?:true|false)|TLS[\\w.]+|localhost"));
  private static final Pattern PATH =
      Pattern.compile("[.~]{0,2}/[a-z0-9._/-]*|@?[\\w ./~-]+\\.[a-z]{2,4}");
  private static final Pattern SECRET =
      Pattern.compile(
          "(?i)://[^/@:,]*+:(?:(?!://)[^@])*+@|^[\\w.-]++:[^/@,]++@[\\w.-]++[:/]|(?:password|secret_access_key)(?:\\s*+=(?!https?:)|:\\s)|-password\\s|PRIVATE"
              + " KEY-");

  /**
   * The words at the start of a name. A word has either letters or digits, as passwords mix them.
   */
  private static final Pattern WORDS =
      Pattern.compile("(?:(?:[A-Za-z]++|[A-Za-z]?\\d{1,5}+)(?![A-Za-z0-9])|[-_.])*+");

  /** The value that a missing separator has joined to a name. */
  private static final Pattern JOINED = Pattern.compile("(?is)(?<=password|secret|[-_]file).{6,}");

  private TypedText() {}

  /**
   * Returns the error for an argument or variable that the JVM could not decode. It replaces each
   * such byte with U+FFFD, so that many different passwords would become the same one.
   *
   * @param what names the argument or variable
   */
  public static Optional<String> findDecodingError(String what, String text) {
    return text.indexOf('\uFFFD') < 0
        ? Optional.empty()
        : Optional.of(
            what
                + " has bytes that could not be decoded; give it in UTF-8, and check that the"
                + " system has the locale C.UTF-8");
  }

  /** Whether the text has the form of a password in a URL or a setting, or of a private key. */
  public static boolean hasSecret(String text) {
    return SECRET.matcher(text).find();
  }

  /** Whether the text has the form of a path, or begins with a file or directory that exists. */
  public static boolean isPath(String text) {
    try {
      Path path = Path.of(text);
      return PATH.matcher(text).matches()
          || Files.exists(
              path.isAbsolute() ? path.getRoot().resolve(path.getName(0)) : path.getName(0));
    } catch (InvalidPathException _) {
      return false;
    }
  }

  /** Whether the text is too short for a usable password, and is probably a mistyped keyword. */
  public static boolean isShort(String text) {
    return text.length() <= SHORT_MAX;
  }

  /** Whether the value is short, or is a list of numbers, times, addresses and paths. */
  public static boolean isPlain(String value) {
    return isShort(value)
        || (!hasSecret(value)
            && Stream.of(value.split(","))
                .map(String::strip)
                .allMatch(part -> PLAIN.matcher(part).matches() || isPath(part)));
  }

  /** Returns the value if it is plain, and otherwise {@link #HIDDEN}. */
  public static String value(String value) {
    return isPlain(value) ? value : HIDDEN;
  }

  /** Returns an unknown name, up to the point at which a value may have been joined to it. */
  public static String name(String name) {
    Matcher words = WORDS.matcher(JOINED.matcher(name).replaceFirst(""));
    String kept = words.lookingAt() ? words.group() : "";
    if (kept.equals(name) || isShort(name)) {
      return name;
    }
    // A single word before a special character is more likely the start of a password.
    return kept.matches(".*[A-Za-z][-_.].*") ? kept + HIDDEN : HIDDEN;
  }

  /**
   * Hides those of {@code values} that are not plain, wherever a message repeats them. It also
   * hides the parts into which a parser may have split them.
   */
  public static String hide(String message, Collection<String> values) {
    return hide(message, values, _ -> false);
  }

  /**
   * Works like {@link #hide(String, Collection)}, but keeps the words that the program itself uses.
   */
  public static String hide(
      String message, Collection<String> values, Predicate<String> isOwnWord) {
    List<String> texts =
        values.stream()
            .filter(value -> !isPlain(value))
            .flatMap(TypedText::withParts)
            .filter(text -> text.length() <= message.length() && !isOwnWord.test(text))
            .sorted(Comparator.comparingInt(String::length).reversed())
            .toList();
    String hidden = message;
    for (String text : texts) {
      hidden =
          hidden.replaceAll("(?i)(?<!\\w|\\w-|--)" + Pattern.quote(text) + "(?!\\w|-\\w)", HIDDEN);
    }
    return hidden;
  }

  private static Stream<String> withParts(String value) {
    Stream<String> parts =
        Stream.of(value.split(","))
            .map(element -> element.strip().replaceFirst("^[a-z-]+=(?=[^=])", ""))
            .filter(element -> !isPlain(element))
            .flatMap(element ->
                Stream.concat(Stream.of(element), Stream.of(element.split("[=/:@?&#\\s]"))));
    return Stream.concat(
        Stream.of(value),
        parts.filter(part -> !isPlain(part) && !part.matches("postgres(ql)?|password")));
  }
}
