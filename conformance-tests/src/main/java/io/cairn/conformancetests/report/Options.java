// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The options of a command, written as {@code --name value} or {@code --name=value}. Any option may
 * be repeated.
 *
 * <p>This class is part of the kits' published API. The kits do not use picocli or the server's
 * parser, because every plugin's tests would inherit that dependency.
 */
public final class Options {
  private final Map<String, List<String>> values = new LinkedHashMap<>();

  private Options() {}

  /**
   * Parses the arguments.
   *
   * @throws CannotRunException if an argument is not an option, or has no value
   */
  public static Options parse(List<String> arguments) throws CannotRunException {
    return parse(arguments, Set.of());
  }

  /**
   * Parses the arguments. An option in {@code switches} may be given without a value, which means
   * {@code true}.
   *
   * @throws CannotRunException if an argument is not an option, or has no value
   */
  public static Options parse(List<String> arguments, Set<String> switches)
      throws CannotRunException {
    Options options = new Options();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i) + (switches.contains(arguments.get(i)) ? "=true" : "");
      if (!argument.startsWith("--")) {
        throw new CannotRunException(
            "'" + argument + "' is not an option; options begin with '--'");
      }
      int equals = argument.indexOf('=');
      String name = equals < 0 ? argument : argument.substring(0, equals);
      if (equals < 0 && i + 1 == arguments.size()) {
        throw new CannotRunException("option '" + name + "' needs a value");
      }
      String value = equals < 0 ? arguments.get(++i) : argument.substring(equals + 1);
      options.values.computeIfAbsent(name, any -> new ArrayList<>()).add(value);
    }
    return options;
  }

  /** Throws if any option is not among {@code names}. */
  public void requireOnly(Set<String> names) throws CannotRunException {
    for (String name : values.keySet()) {
      if (!names.contains(name)) {
        throw new CannotRunException(
            "unknown option '" + name + "'; the options are " + names.stream().sorted().toList());
      }
    }
  }

  /** All values of an option, in order. */
  public List<String> list(String name) {
    return List.copyOf(values.getOrDefault(name, List.of()));
  }

  /** Returns the value of an option that may be given at most once. */
  public Optional<String> find(String name) throws CannotRunException {
    List<String> all = list(name);
    if (all.size() > 1) {
      throw new CannotRunException("option '" + name + "' is given " + all.size() + " times");
    }
    return all.stream().findFirst();
  }

  /** The value of an option that must be given. */
  public String require(String name) throws CannotRunException {
    return find(name)
        .orElseThrow(() -> new CannotRunException("option '" + name + "' is required"));
  }
}
