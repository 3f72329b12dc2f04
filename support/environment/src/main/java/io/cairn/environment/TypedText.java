// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import java.util.Optional;
import java.util.regex.Pattern;

/** Prepares an operator's input for a message. */
public final class TypedText {
  /** Stands for hidden text. */
  public static final String HIDDEN = "***";

  private static final Pattern AFTER_NAME = Pattern.compile("(?s)[^\\w.+-].*");
  private static final Pattern URL_PASSWORD = Pattern.compile("(://[^/@:\\s\"\\\\]*+:)[^\\s\"]*@");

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

  /** Returns an unknown name, without a value that a wrong separator has joined to it. */
  public static String name(String typed) {
    return AFTER_NAME.matcher(typed).replaceFirst(HIDDEN);
  }

  /** Hides the password of each URL in {@code text}. */
  public static String withoutUrlPasswords(String text) {
    return text.indexOf('@') < 0
        ? text
        : URL_PASSWORD.matcher(text).replaceAll("$1" + HIDDEN + "@");
  }
}
