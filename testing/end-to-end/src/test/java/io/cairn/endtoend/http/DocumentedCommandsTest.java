// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sessions on pages about HTTP show what their commands print. */
final class DocumentedCommandsTest {
  private static final Pattern SESSION =
      Pattern.compile("^```console\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);

  @TempDir Path folder;

  /**
   * A command of a session.
   *
   * @param line the input
   * @param output the output according to the page, with {@code ...} for anything
   */
  private record Command(String line, String output) {
    boolean prints(String actual) {
      String pattern =
          Stream.of(output.split(Pattern.quote("..."), -1))
              .map(Pattern::quote)
              .collect(Collectors.joining(".*"));
      return Pattern.compile(pattern, Pattern.DOTALL)
          .matcher(actual.replace("\r", "").strip())
          .matches();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"http.md", "monitoring.md"})
  void commandsPrintWhatThePageSays(String page) throws Exception {
    assumeTrue(isOnPath("curl"), "needs curl");
    List<Command> commands = commands(Files.readString(Path.of("../../docs", page)));
    assertThat(commands).isNotEmpty();

    try (HttpServer server = HttpServer.start(folder)) {
      String address = server.request("").build().uri().toString();
      for (Command command : commands) {
        String printed = run(command.line().replace("http://localhost:2379", address));
        assertThat(printed).as(command.line()).matches(command::prints, command.output());
      }
    }
  }

  private static List<Command> commands(String page) {
    List<Command> commands = new ArrayList<>();
    SESSION
        .matcher(page)
        .results()
        .map(session -> session.group(1))
        .forEach(session -> {
          List<String> lines = session.lines().toList();
          for (int i = 0; i < lines.size(); i++) {
            if (lines.get(i).startsWith("$ ")) {
              String output =
                  lines.subList(i + 1, lines.size()).stream()
                      .takeWhile(line -> !line.startsWith("$ "))
                      .collect(Collectors.joining("\n"));
              commands.add(new Command(lines.get(i).substring(2), output.strip()));
            }
          }
        });
    return commands;
  }

  private static String run(String command) throws Exception {
    Process shell =
        new ProcessBuilder("sh", "-c", command.replaceFirst("^curl ", "curl -s "))
            .redirectErrorStream(true)
            .start();
    return new String(shell.getInputStream().readAllBytes(), UTF_8);
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv("PATH").split(":"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }
}
