// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command in a {@code console} block of the manual.
 *
 * @param line the command line
 * @param output the documented output, in which {@code ...} matches any text
 */
public record DocumentedCommand(String line, String output) {
  private static final Pattern SESSION =
      Pattern.compile("^```console\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);

  /** The commands of a page, in order. */
  public static List<DocumentedCommand> allIn(String page) {
    List<DocumentedCommand> commands = new ArrayList<>();
    for (String session : SESSION.matcher(page).results().map(found -> found.group(1)).toList()) {
      List<String> lines = session.lines().toList();
      for (int i = 0; i < lines.size(); i++) {
        if (lines.get(i).startsWith("$ ")) {
          String output =
              lines.subList(i + 1, lines.size()).stream()
                  .takeWhile(line -> !line.startsWith("$ "))
                  .collect(Collectors.joining("\n"));
          commands.add(new DocumentedCommand(lines.get(i).substring(2), output.strip()));
        }
      }
    }
    return commands;
  }

  /** Returns whether {@code actual} matches the documented output. */
  public boolean prints(String actual) {
    String pattern =
        Stream.of(output.split(Pattern.quote("..."), -1))
            .map(Pattern::quote)
            .collect(Collectors.joining(".*"));
    return Pattern.compile(pattern, Pattern.DOTALL)
        .matcher(actual.replace("\r", "").strip())
        .matches();
  }
}
