// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.client.CairnClient;
import io.cairn.client.ClientBuilder;
import io.cairn.distribution.Distribution;
import io.cairn.junit.CairnStore;
import io.cairn.operations.BackendSource;
import io.cairn.operations.ClusterFounding;
import io.cairn.server.config.Configuration;
import io.cairn.server.plugins.Plugins;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Describes commands, options and their defaults as lines of text: those in the help of {@code
 * cairn} and {@code cairnutl}, the chart's values, and the settings of the client and the test
 * store.
 */
final class PublishedOptions {
  private static final String DEFAULT = " defaults to ";
  private static final Pattern SERVER_OPTION = Pattern.compile("(?m)^  (--\\S+) ('.*')\n    (.*)");

  /** A default that the server computes is only described. */
  private static final Pattern DERIVED = Pattern.compile("(by default|0 means|0 is)\\b.*");

  private static final Pattern FLAG = Pattern.compile("(?<![\\w-])--?[a-z][a-z0-9-]*");
  private static final Pattern WORD = Pattern.compile("[\\w-]+(\\.[\\w-]+)*");
  private static final Pattern TOOL_OPTION = Pattern.compile("(?m)^ {2,6}(-\\w, )?--\\S+");
  private static final Pattern TOOL_DEFAULT =
      Pattern.compile(
          "(?m)^ {2,6}(?:-\\w, )?(--[a-z0-9-]+).*?\\b[Dd]efault:? (.*?)(?:[,;.](?: |$)|$)");
  private static final Pattern COMMAND = Pattern.compile("(?m)(?<=^  )[a-z][a-z-]*(?=  )");

  private PublishedOptions() {}

  static SortedSet<String> ofThisBuild() throws ReflectiveOperationException {
    SortedSet<String> lines =
        ofServer(
            Configuration.help(
                List.of(), Map.of(), _ -> Plugins.of(Distribution.installed().plugins())));
    addCommand("cairnutl", lines);
    Path values = SourceTree.ofThisBuild().root().resolve("distribution/helm/cairn/values.yaml");
    lines.addAll(ofChart(SourceTree.read(values)));
    addSetting("CairnClient DEFAULT_TTL", CairnClient.DEFAULT_TTL, lines);
    Field timeout = ClientBuilder.class.getDeclaredField("timeout");
    timeout.setAccessible(true);
    addSetting("ClientBuilder timeout", timeout.get(CairnClient.builder()), lines);
    for (Method element : CairnStore.class.getDeclaredMethods()) {
      addSetting("CairnStore " + element.getName(), element.getDefaultValue(), lines);
    }
    return lines;
  }

  static SortedSet<String> ofChart(String values) {
    SortedSet<String> lines = new TreeSet<>();
    addValues(
        "chart ",
        (Map<?, ?>) new Load(LoadSettings.builder().build()).loadFromString(values),
        lines);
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
   * its option.
   */
  static List<String> incompatibilities(
      Set<String> released, Set<String> offered, List<String> accepted, String notes) {
    List<String> noted = findAll(WORD, notes).toList();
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
        if (!accepted.contains(changed)) {
          problems.add("changed, and lacks this line: " + changed);
        } else if (!noted.contains(option.substring(option.lastIndexOf(' ') + 1))) {
          problems.add("changed, and lacks a note: " + option);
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

  private static void addValues(String prefix, Map<?, ?> values, Set<String> lines) {
    values.forEach((key, value) -> {
      if (value instanceof Map<?, ?> inner && !inner.isEmpty()) {
        addValues(prefix + key + ".", inner, lines);
      } else {
        addSetting(prefix + key, value, lines);
      }
    });
  }

  private static void addSetting(String name, @Nullable Object value, Set<String> lines) {
    lines.add(name);
    lines.add(name + DEFAULT + "'" + (value instanceof Object[] all ? List.of(all) : value) + "'");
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
