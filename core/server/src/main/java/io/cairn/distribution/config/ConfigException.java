// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import java.util.function.UnaryOperator;

/** A configuration error. The message is one line that names the option and the valid values. */
public final class ConfigException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The exit code for a command line that cannot be parsed. */
  public static final int SYNTAX = 2;

  private final int exitCode;

  private ConfigException(int exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /**
   * Returns the error for a command line that cannot be parsed. The exit code is 2, as in Go's flag
   * package.
   */
  public static ConfigException syntax(String message) {
    return new ConfigException(SYNTAX, message);
  }

  /** Returns the error for an invalid configuration. The exit code is 1. */
  public static ConfigException invalid(String message) {
    return new ConfigException(1, message);
  }

  /**
   * Returns a copy of this error with exit code 1. Use it if the invalid value did not come from
   * the command line.
   */
  public ConfigException asInvalid() {
    return invalid(String.valueOf(getMessage()));
  }

  /** Returns a copy of this error whose message has passed through {@code filter}. */
  public ConfigException filtered(UnaryOperator<String> filter) {
    return new ConfigException(exitCode, filter.apply(String.valueOf(getMessage())));
  }

  /** The exit code of the process. */
  public int exitCode() {
    return exitCode;
  }
}
