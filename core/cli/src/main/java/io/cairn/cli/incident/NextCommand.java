// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.environment.Printable;
import io.cairn.environment.TypedText;
import io.cairn.operations.StandardPlugin;
import io.cairn.spi.store.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

/**
 * A variation of the running command, quoted for a shell. It holds no secret.
 *
 * @param options the text of each option, by its name
 */
record NextCommand(Bytes prefix, Map<String, String> options) {
  private static final Pattern BARE = Pattern.compile("[\\w/.,:@%+-]+");
  private static final Pattern UNSEEN = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

  static NextCommand of(Bytes prefix, ParseResult arguments) {
    NextCommand command = new NextCommand(prefix, Map.of());
    for (OptionSpec option : arguments.matchedOptions()) {
      String name = option.longestName();
      Object given = option.getValue();
      String value = given.toString();
      if (given instanceof Boolean isSet) {
        command = isSet ? command.with(name) : command;
      } else if (name.equals("--user")) {
        // The command asks for a missing password.
        command =
            command.with(
                name, arguments.hasMatchedOption("--password") ? value : value.split(":", 2)[0]);
      } else if (!name.equals("--password")) {
        // The declarations of a stranger's archive plugin are not loaded, so any value may be
        // secret.
        boolean isUnknown =
            option.hidden()
                && name.startsWith("--archive-")
                && StandardPlugin.findOwner(name.substring(2)).isEmpty();
        command =
            command.with(name, isUnknown ? TypedText.HIDDEN : TypedText.withoutUrlPasswords(value));
      }
    }
    return command;
  }

  NextCommand with(String flag) {
    return append(flag, flag);
  }

  NextCommand with(String name, Object value) {
    String text = value.toString();
    return append(name, name + (text.startsWith("-") ? "=" : " ") + quoted(text));
  }

  NextCommand without(String... names) {
    Map<String, String> rest = new LinkedHashMap<>(options);
    Stream.of(names).forEach(rest::remove);
    return new NextCommand(prefix, rest);
  }

  @Override
  public String toString() {
    StringJoiner line = new StringJoiner(" ").add("cairnutl undo");
    line.add(quoted(Printable.of(prefix).replaceFirst("^-", "\\\\x2d")));
    options.values().forEach(line::add);
    return line.toString();
  }

  private NextCommand append(String name, String text) {
    Map<String, String> all = new LinkedHashMap<>(without(name).options());
    all.put(name, text);
    return new NextCommand(prefix, all);
  }

  private static String quoted(String word) {
    if (UNSEEN.matcher(word).find()) {
      return "$'" + Printable.of(word).replace("'", "\\x27") + "'";
    }
    return BARE.matcher(word).matches() ? word : "'" + word.replace("'", "'\\''") + "'";
  }
}
