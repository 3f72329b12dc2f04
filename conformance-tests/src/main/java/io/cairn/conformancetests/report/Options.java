// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.report;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The options of a command, written as {@code --name value} or {@code --name=value}. Any option may
 * be repeated.
 *
 * <p>This class is part of the kits' published API. It keeps picocli out of their signatures.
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
    CommandSpec command = CommandSpec.create();
    // A value may be a password, so it may begin with '@' or '-'.
    command.parser().expandAtFiles(false).allowOptionsAsOptionParameters(true);
    arguments.stream()
        .filter(argument -> argument.matches("(?s)--\\w.*"))
        .map(argument -> argument.split("=", 2)[0])
        .distinct()
        .map(name -> OptionSpec.builder(name).type(String[].class).paramLabel("VALUE").build())
        .forEach(command::addOption);
    try {
      Options options = new Options();
      new CommandLine(command)
          .parseArgs(
              arguments.stream()
                  .map(word -> switches.contains(word) ? word + "=true" : word)
                  .toArray(String[]::new))
          .matchedOptions()
          .forEach(option -> options.values.put(option.longestName(), option.stringValues()));
      return options;
    } catch (CommandLine.ParameterException e) {
      throw new CannotRunException(String.valueOf(e.getMessage()), e);
    }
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
