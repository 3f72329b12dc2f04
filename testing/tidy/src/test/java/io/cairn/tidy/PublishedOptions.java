// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.BackendSource;
import io.cairn.cli.command.ClusterFounding;
import io.cairn.cli.command.Terminal;
import io.cairn.distribution.Distribution;
import io.cairn.distribution.config.Configuration;
import io.cairn.distribution.plugins.Plugins;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes the commands, flags and defaults in the help of {@code cairn} and {@code cairnutl}, as
 * lines of text.
 */
final class PublishedOptions {
  private static final String DEFAULT = " defaults to ";
  private static final Pattern SERVER_OPTION = Pattern.compile("(?m)^  (--\\S+) ('.*')\n    (.*)");

  /** A default that the server computes is only described. */
  private static final Pattern DERIVED = Pattern.compile("(by default|0 means|0 is)\\b.*");

  private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--?[a-z][a-z0-9-]*");
  private static final Pattern TOOL_OPTION = Pattern.compile("(?m)^ {2,6}(-\\w, )?--\\S+");
  private static final Pattern TOOL_DEFAULT =
      Pattern.compile(
          "(?m)^ {2,6}(?:-\\w, )?(--[a-z0-9-]+).*?\\b[Dd]efault:? (.*?)(?:[,;.](?: |$)|$)");
  private static final Pattern COMMAND = Pattern.compile("(?m)(?<=^  )[a-z][a-z-]*(?=  )");

  private PublishedOptions() {}

  static SortedSet<String> ofThisBuild() {
    SortedSet<String> lines =
        ofServer(
            Configuration.help(
                List.of(), Map.of(), _ -> Plugins.of(Distribution.installed().plugins())));
    addCommand("cairnutl", lines);
    return lines;
  }

  static SortedSet<String> ofServer(String help) {
    SortedSet<String> lines = new TreeSet<>();
    for (MatchResult option : SERVER_OPTION.matcher(help).results().toList()) {
      String flag = "cairn " + option.group(1);
      lines.add(flag);
      lines.add(
          flag
              + DEFAULT
              + option.group(2)
              + findAll(DERIVED, option.group(3)).findFirst().map(text -> "; " + text).orElse(""));
    }
    findAll(FLAG, help.substring(help.lastIndexOf("have no effect:")))
        .forEach(flag -> lines.add("cairn " + flag));
    return lines;
  }

  /**
   * Returns what is lost, the unexplained changes of defaults, and the flags that belong to
   * plugins. A change is explained if {@code accepted} has the new default and {@code notes} name
   * its flag.
   */
  static List<String> incompatibilities(
      Set<String> released, Set<String> offered, List<String> accepted, String notes) {
    List<String> noted = findAll(FLAG, notes).toList();
    SortedSet<String> problems = new TreeSet<>();
    for (String line : released) {
      String option = line.split(DEFAULT, 2)[0];
      if (!offered.contains(option)) {
        problems.add("removed: " + option);
      } else if (!offered.contains(line)) {
        String changed =
            offered.stream()
                .filter(each -> each.startsWith(option + DEFAULT))
                .findFirst()
                .orElse(option + " has no default");
        if (!accepted.contains(changed) || findAll(FLAG, option).noneMatch(noted::contains)) {
          problems.add("changed: " + changed);
        }
      }
    }
    offered.stream()
        .filter(line -> line.matches("cairn --plugin-\\S*"))
        .forEach(line -> problems.add("reserved for plugins: " + line));
    return List.copyOf(problems);
  }

  private static void addCommand(String command, Set<String> lines) {
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, UTF_8);
    var tool =
        new Cairnutl(
            unused(BackendSource.class),
            unused(ClusterFounding.class),
            new Terminal(stream, stream));
    assertThat(tool.run(Stream.of((command + " --help").split(" ")).skip(1).toList()))
        .as(command)
        .isZero();
    String help = output.toString(UTF_8);
    lines.add(command);
    findAll(TOOL_OPTION, help)
        .flatMap(option -> findAll(FLAG, option))
        .forEach(flag -> lines.add(command + " " + flag));
    TOOL_DEFAULT
        .matcher(help.replaceAll("\n {7,}", " "))
        .results()
        .forEach(option -> lines.add(command + " " + option.group(1) + DEFAULT + option.group(2)));
    int commands = help.indexOf("\nCommands:");
    if (commands >= 0) {
      findAll(COMMAND, help.substring(commands))
          .forEach(name -> addCommand(command + " " + name, lines));
    }
  }

  private static <T> T unused(Class<T> type) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, _) -> {
              throw new AssertionError("the help must not need " + method);
            }));
  }

  private static Stream<String> findAll(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(MatchResult::group);
  }
}
