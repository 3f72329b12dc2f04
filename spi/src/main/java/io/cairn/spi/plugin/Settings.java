// SPDX-License-Identifier: Apache-2.0
package io.cairn.spi.plugin;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.tls.ListenAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The values of the options of the server and of all its plugins.
 *
 * <p>Methods throw {@link IllegalArgumentException} for a name that is not declared.
 */
@ThreadSafe
public interface Settings {
  /** Whether the server or one of its plugins declares this option. */
  boolean isDeclared(String name);

  /** Whether the operator has set this option. */
  boolean isGiven(String name);

  /**
   * Whether the values come from a configuration file. etcd validates such values more leniently.
   */
  boolean isFromFile();

  /** Returns an option's value as a string, whatever the option's type. */
  String text(String name);

  /** Returns the value of a boolean option. */
  default boolean isTrue(String name) {
    return text(name).equals("true");
  }

  /** Returns the value of an integer option. */
  default long number(String name) {
    return Long.parseLong(text(name));
  }

  /** Returns the value of a duration option, in nanoseconds. */
  default long nanos(String name) {
    return parseNanos(text(name));
  }

  /**
   * Parses a duration in Go's syntax. Use this method if the duration is only part of an option's
   * value.
   */
  long parseNanos(String duration);

  /** Splits an option's comma-separated value into a list. */
  default List<String> words(String name) {
    return text(name).isEmpty()
        ? List.of()
        : Stream.of(text(name).split(",", -1)).map(String::strip).toList();
  }

  /** Returns an option's value as a path, or nothing if the value is empty. */
  default Optional<Path> path(String name) {
    return Optional.of(text(name)).filter(text -> !text.isEmpty()).map(Path::of);
  }

  /**
   * Returns the listen addresses for an option that is a list of URLs. Two URLs that differ only in
   * {@code http} versus {@code https} yield one address that accepts both schemes.
   */
  List<ListenAddress> addresses(String name);

  /** The member's data directory, which may not exist yet. */
  Path dataDirectory();

  /** Makes the server log a warning with one field. Call it from {@link Plugin#check}. */
  void warn(String message, String field, String value);
}
