// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.endtoend.DocumentedCommand;
import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The example commands on the manual's HTTP pages print the documented output. */
final class DocumentedCommandsTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(strings = {"use/http.md", "operate/monitoring.md"})
  void commandsPrintWhatThePageSays(String page) throws Exception {
    assumeTrue(isOnPath("curl"), "needs curl");
    List<DocumentedCommand> commands =
        DocumentedCommand.allIn(Files.readString(Path.of("../../docs", page)));
    assertThat(commands).isNotEmpty();

    try (HttpServer server = HttpServer.start(folder)) {
      String address = server.request("").build().uri().toString();
      for (DocumentedCommand command : commands) {
        String printed = run(command, address);
        assertThat(printed).as(command.line()).matches(command::prints, command.output());
      }
    }
  }

  /** A command with a time limit reads an endless stream. It runs until it has printed enough. */
  private static String run(DocumentedCommand command, String address) throws Exception {
    String line =
        command.line().replace("http://localhost:2379", address).replaceFirst("^curl ", "curl -s ");
    boolean isEndless = line.contains("--max-time");
    Process shell =
        new ProcessBuilder(
                "sh",
                "-c",
                isEndless ? "exec " + line.replaceFirst("--max-time \\d+", "--max-time 120") : line)
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = shell.inputReader(UTF_8)) {
      StringBuilder printed = new StringBuilder();
      for (String next = output.readLine(); next != null; next = output.readLine()) {
        if (command.prints(printed.append(next).append('\n').toString()) && isEndless) {
          break;
        }
      }
      return printed.toString();
    } finally {
      shell.destroy();
    }
  }

  private static boolean isOnPath(String program) {
    return Stream.of(System.getenv("PATH").split(":"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder, program)));
  }
}
