// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import java.util.LinkedHashSet;
import java.util.Set;

/** Collects all errors of a configuration, so that a single failed start reports every error. */
final class ConfigErrors {
  private final Set<String> messages = new LinkedHashSet<>();
  private boolean areSyntax;

  /**
   * Runs a check, and records the error if the check throws a {@link ConfigException}. The check
   * may call general-purpose code that throws {@link IllegalArgumentException} instead, so that
   * exception is recorded too.
   */
  void check(Runnable check) {
    try {
      check.run();
    } catch (ConfigException e) {
      add(e);
    } catch (IllegalArgumentException e) {
      add(ConfigException.invalid(String.valueOf(e.getMessage())));
    }
  }

  /** Adds an error, unless it is a duplicate. */
  void add(ConfigException error) {
    areSyntax |= error.exitCode() == ConfigException.SYNTAX;
    messages.add(String.valueOf(error.getMessage()));
  }

  /**
   * Throws one exception with all errors, if there are any. Its exit code is that of the most
   * severe error.
   */
  void throwIfAny() {
    if (!messages.isEmpty()) {
      String message = String.join("; ", messages);
      throw areSyntax ? ConfigException.syntax(message) : ConfigException.invalid(message);
    }
  }
}
