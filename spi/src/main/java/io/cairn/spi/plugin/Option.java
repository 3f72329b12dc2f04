// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A server option. It can be set by a flag, an environment variable or the configuration file, and
 * it appears in the help text (P7).
 *
 * @param name the name, without leading hyphens
 * @param type the type of the value, which the server checks
 * @param defaultValue the value if the option is not set, as an operator would write it
 * @param help one line for the operator
 * @param secret whether the value must not appear in the log
 * @param ignoredBecause why the option is accepted but has no effect; empty if it has an effect
 * @param protection present if data is less protected without this option (P10)
 * @param compared whether the members of a cluster should have the same value
 */
public record Option(
    String name,
    Type type,
    String defaultValue,
    String help,
    boolean secret,
    String ignoredBecause,
    Optional<Protection> protection,
    boolean compared) {
  private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]*");

  /** The type of an option's value. */
  public enum Type {
    /** Any string. */
    TEXT,
    /** True or false; a flag without a value means true. */
    BOOL,
    /** An integer that is not negative. */
    UNSIGNED,
    /** An integer. */
    SIGNED,
    /** A duration in Go's syntax, such as {@code 1h30m}. */
    DURATION,
    /** URLs, separated by commas. */
    URLS,
    /** Words, separated by commas. */
    WORDS
  }

  /** Checks the name. */
  public Option {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "an option's name must consist of lower-case letters, digits and hyphens, not '"
              + name
              + "'");
    }
  }

  /** Creates an option that does not protect. */
  public Option(
      String name,
      Type type,
      String defaultValue,
      String help,
      boolean secret,
      String ignoredBecause) {
    this(name, type, defaultValue, help, secret, ignoredBecause, Optional.empty(), false);
  }

  /** Creates an ordinary option, which is neither ignored nor secret. */
  public static Option of(String name, Type type, String defaultValue, String help) {
    return new Option(name, type, defaultValue, help, false, "");
  }

  /** Creates a string option that is empty by default. */
  public static Option text(String name, String help) {
    return of(name, Type.TEXT, "", help);
  }

  /** Creates a boolean option that is false by default. */
  public static Option flag(String name, String help) {
    return of(name, Type.BOOL, "false", help);
  }

  /** Creates an option whose value is a non-negative integer. */
  public static Option number(String name, long defaultValue, String help) {
    return of(name, Type.UNSIGNED, Long.toString(defaultValue), help);
  }

  /** Returns a copy of this option whose value is hidden in the log. */
  public Option asSecret() {
    return new Option(name, type, defaultValue, help, true, ignoredBecause, protection, compared);
  }

  /**
   * Returns a copy of this option that protects data. The server does not start if a setting of it
   * is misspelled, empty or overridden (P10).
   */
  public Option protecting() {
    return protecting(Protection.STRICT);
  }

  /** Like {@link #protecting()}, with other names or exceptions. */
  public Option protecting(Protection rules) {
    return new Option(
        name, type, defaultValue, help, secret, ignoredBecause, Optional.of(rules), compared);
  }

  /**
   * Returns a copy of this option whose value the members compare. They report a difference, but
   * not the values. For an option that names a file, they compare the name, not the content.
   */
  public Option sameOnAllMembers() {
    return new Option(name, type, defaultValue, help, secret, ignoredBecause, protection, true);
  }

  /**
   * Returns a copy of this option that is accepted but has no effect. The server logs {@code
   * reason} if the option is set.
   */
  public Option ignored(String reason) {
    return new Option(name, type, defaultValue, help, secret, reason, protection, compared);
  }

  /** The environment variable that sets this option. */
  public String variable() {
    return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
