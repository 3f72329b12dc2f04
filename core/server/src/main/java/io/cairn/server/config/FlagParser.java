// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import io.cairn.distribution.config.ConfigException;
import io.cairn.environment.OptionValues;
import io.cairn.environment.TypedText;
import io.cairn.spi.plugin.Option;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Parses a command line by the rules of Go's flag package. A flag begins with one or two hyphens.
 * Its value follows {@code =} or is the next argument; a switch needs no value. If a flag is
 * repeated, the last value wins, except that feature gates accumulate.
 */
final class FlagParser {

  /**
   * The values that etcd accepts for these options on the command line. etcd is less strict in the
   * configuration file.
   */
  private static final Map<String, List<String>> CHOICES =
      Map.of(
          "discovery-fallback",
          List.of("exit", "proxy"),
          "v2-deprecation",
          List.of("write-only", "write-only-skip-check", "write-only-drop-data", "gone"));

  private FlagParser() {}

  /**
   * Returns the flags in their order.
   *
   * @throws ConfigException with exit code 2 for a flag that is unknown or malformed, 1 for an
   *     argument that is not a flag
   */
  static List<Entry> parse(List<String> arguments, OptionTable table) {
    List<Entry> entries = new ArrayList<>();
    ConfigErrors errors = new ConfigErrors();
    for (int i = 0; i < arguments.size(); i++) {
      String argument = arguments.get(i);
      if (!argument.startsWith("-") || argument.equals("-")) {
        throw stray(arguments, i);
      }
      if (argument.equals("--")) {
        if (i + 1 < arguments.size()) {
          throw stray(arguments, i + 1);
        }
        break;
      }
      String flag = argument.substring(argument.startsWith("--") ? 2 : 1);
      int equals = flag.indexOf('=');
      String name = equals < 0 ? flag : flag.substring(0, equals);
      if (name.isEmpty() || name.startsWith("-")) {
        throw ConfigException.syntax("bad flag syntax: " + TypedText.name(argument));
      }
      if (OptionTable.SILENTLY_IGNORED.contains(name)) {
        continue;
      }
      Option option = table.find(name);
      if (option == null) {
        errors.add(unknown(name, table));
        // If the next argument looks like the unknown flag's value, skip it. Parsing can then
        // continue and report any further unknown flags.
        if (equals < 0 && i + 1 < arguments.size() && !arguments.get(i + 1).startsWith("-")) {
          i++;
        }
        continue;
      }
      String value;
      if (equals >= 0) {
        value = flag.substring(equals + 1);
      } else if (option.type() == Option.Type.BOOL) {
        value = "true";
      } else if (i + 1 < arguments.size() && !isFlag(arguments.get(i + 1), table)) {
        i++;
        value = arguments.get(i);
      } else {
        throw ConfigException.syntax("flag needs an argument: -" + name);
      }
      errors.check(() -> {
        String checked = check(option, value, "flag -" + name);
        String former =
            name.equals(FeatureGates.GIVEN.name()) ? Entry.values(entries).get(name) : null;
        String whole = former == null ? checked : former + "," + checked;
        entries.add(new Entry("the flag --" + name, name, whole, Entry.Fate.APPLIED));
      });
    }
    errors.throwIfAny();
    return entries;
  }

  /**
   * Unlike Go, the parser takes no flag as the value of the one before it. A shell drops a variable
   * that is not set, and the flag that is swallowed may be a protection.
   */
  private static boolean isFlag(String argument, OptionTable table) {
    return argument.startsWith("-")
        && table.find(argument.replaceFirst("(?s)^--?([^=]*).*", "$1")) != null;
  }

  /**
   * Validates and normalizes a value.
   *
   * @param where the source to name in an error, such as {@code flag -name}
   * @throws ConfigException with exit code 2 if the value is not of the option's kind
   */
  static String check(Option option, String value, String where) {
    if (value.indexOf('\0') >= 0) {
      throw ConfigException.syntax("the value for " + where + " has a zero byte");
    }
    Optional<String> undecoded = TypedText.findDecodingError("the value for " + where, value);
    if (undecoded.isPresent()) {
      throw ConfigException.invalid(undecoded.get());
    }
    if (Secrets.namesFile(option.name()) && value.strip().contains("\n")) {
      throw invalid(where, "a path, not the content of a file");
    }
    List<String> choices = CHOICES.get(option.name());
    if (choices != null && !choices.contains(value)) {
      throw invalid(where, "one of " + String.join(", ", choices));
    }
    return OptionValues.normalize(option, value)
        .orElseThrow(() -> invalid(where, OptionValues.describe(option.type())));
  }

  /** The value is left out, because a slip may have put a secret there. */
  private static ConfigException invalid(String where, String expected) {
    return ConfigException.syntax("invalid value for " + where + ": it must be " + expected);
  }

  /** An argument after a flag may be the rest of a password that lacks its quotes. */
  private static ConfigException stray(List<String> arguments, int index) {
    String argument = arguments.get(index);
    if (index == 0 && (argument.equals("gateway") || argument.equals("grpc-proxy"))) {
      return ConfigException.invalid(
          "Cairn does not include the command '%s'; run that of etcd in front of Cairn"
              .formatted(argument));
    }
    boolean isShown = OptionValues.truth(argument) != null;
    return ConfigException.invalid(
        (isShown ? "\"" + argument + "\"" : "argument " + (index + 1)) + " is not a valid flag");
  }

  private static ConfigException unknown(String name, OptionTable table) {
    String near = NearestName.of(name, table.all().stream().map(Option::name).toList());
    String missing = table.missingPlugin(name);
    return ConfigException.syntax(
        "flag provided but not defined: -"
            + TypedText.name(name)
            + (near == null || !missing.isEmpty() ? missing : " (did you mean --" + near + "?)"));
  }

  /**
   * Returns the last value of a flag, or null if the flag is absent. This method can be used before
   * all options are known.
   */
  static @Nullable String peek(List<String> arguments, String name) {
    String value = null;
    for (int i = 0; i < arguments.size(); i++) {
      String flag = arguments.get(i).replaceFirst("^--", "-");
      if (flag.startsWith("-" + name + "=")) {
        value = flag.substring(name.length() + 2);
      } else if (flag.equals("-" + name) && i + 1 < arguments.size()) {
        value = arguments.get(i + 1);
      }
    }
    return value;
  }
}
