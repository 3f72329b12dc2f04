// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.plugins;

import java.util.ServiceConfigurationError;
import java.util.stream.Collectors;

/** A plugin cannot be used. The message is one line that names the plugin's jar. */
public final class PluginException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception without a cause. */
  public PluginException(String message) {
    super(message);
  }

  /** Adds the description of the innermost cause to {@code message}. */
  public PluginException(String message, Throwable cause) {
    super(message + ": " + describe(cause), cause);
  }

  private static String describe(Throwable failure) {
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
