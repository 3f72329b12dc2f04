// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.config;

import java.util.Locale;

/**
 * One option of the server.
 *
 * @param name its name, without leading hyphens
 * @param kind the type of its value
 * @param defaultValue the value if it is not set
 * @param support whether it has an effect in Cairn
 * @param help one line for the operator
 */
record Option(String name, Kind kind, String defaultValue, Support support, String help) {

  /** The type of an option's value. */
  enum Kind {
    /** Any text. */
    TEXT,
    /** True or false; the value may be omitted. */
    BOOL,
    /** A whole number that is not negative. */
    UNSIGNED,
    /** A whole number. */
    SIGNED,
    /** A duration in Go's syntax, such as {@code 1h30m}. */
    DURATION,
    /** URLs, separated by commas. */
    URLS,
    /** Words, separated by commas. */
    WORDS
  }

  /** Whether an option has an effect in Cairn. */
  sealed interface Support {
    /** The option works as in etcd. */
    record Works() implements Support {}

    /**
     * The option is accepted, with a warning if its value is not the default.
     *
     * @param reason why it has no effect
     */
    record NoEffect(String reason) implements Support {}
  }

  /** The environment variable that sets it. */
  String variable() {
    return "ETCD_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
  }
}
