// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.plugins;

import java.util.Objects;
import java.util.ServiceConfigurationError;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A plugin cannot be used. The message is one line that names the plugin's jar. */
public final class PluginException extends IllegalStateException {
  private static final long serialVersionUID = 1L;
  private static final int CAUSES_MAX = 16;

  /** Creates an exception without a cause. */
  public PluginException(String message) {
    super(message);
  }

  /** Adds the description of the innermost cause to {@code message}. */
  public PluginException(String message, Throwable cause) {
    super(message + ": " + describe(cause), cause);
  }

  /** Reports a class that was missed during the start, with the remedy. */
  public PluginException(NoClassDefFoundError missing) {
    super(MissingClass.explain(missing, "a plugin").getMessage(), missing);
  }

  static String describe(Throwable failure) {
    // A library often reports a missing class as the cause of an exception of its own.
    return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
        .limit(CAUSES_MAX)
        .flatMap(cause -> MissingClass.describe(cause).stream())
        .findFirst()
        .map(missing -> (failure instanceof Error ? "it " : inOneLine(failure) + "; it ") + missing)
        .orElseGet(() -> inOneLine(failure));
  }

  private static String inOneLine(Throwable failure) {
    Throwable cause = failure;
    while ((cause instanceof ServiceConfigurationError
            || cause instanceof ExceptionInInitializerError)
        && cause.getCause() != null) {
      cause = cause.getCause();
    }
    boolean isForOperators =
        (cause instanceof IllegalArgumentException
                || cause instanceof IllegalStateException
                || cause instanceof ServiceConfigurationError)
            && cause.getMessage() != null;
    return String.valueOf(isForOperators ? cause.getMessage() : cause)
        .lines()
        .collect(Collectors.joining(" "));
  }
}
