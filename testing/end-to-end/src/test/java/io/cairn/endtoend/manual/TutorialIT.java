// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.manual;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.DocumentedCommand;
import io.cairn.endtoend.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands of the tutorial, typed into one shell, print what the page shows. */
@Concurrent
final class TutorialIT {
  private static final String END_OF_OUTPUT = "end-of-output";
  private static final String JAVA_BLOCK = "```java\n";

  @TempDir Path directory;

  @Test
  void commandsPrintWhatThePageShows() throws Exception {
    String page = Files.readString(Path.of("../../docs/use/tutorial.md"));
    int program = page.indexOf(JAVA_BLOCK) + JAVA_BLOCK.length();
    Files.writeString(
        directory.resolve("Stock.java"), page.substring(program, page.indexOf("```", program)));
    Files.createSymbolicLink(
        directory.resolve("distribution"), Path.of("../../distribution").toRealPath());
    List<DocumentedCommand> commands = DocumentedCommand.allIn(page);
    assertThat(commands).isNotEmpty();

    String[] outputs = run(commands).split(END_OF_OUTPUT, -1);

    assertThat(outputs).hasSize(commands.size() + 1);
    for (int i = 0; i < commands.size(); i++) {
      DocumentedCommand command = commands.get(i);
      assertThat(outputs[i]).as(command.line()).matches(command::prints, command.output());
    }
  }

  private String run(List<DocumentedCommand> commands) throws Exception {
    String script =
        commands.stream()
            .map(command -> command.line() + "\necho " + END_OF_OUTPUT + "\n")
            .collect(joining());
    try (ServerProcess server =
        ServerProcess.start(ServerProcess.Kind.CAIRN, directory.resolve("data"))) {
      Map<String, String> environment =
          Map.of(
              "PATH", System.getProperty("java.home") + "/bin:" + System.getenv("PATH"),
              "ETCDCTL_ENDPOINTS", "127.0.0.1:" + server.port());
      return String.join(
          "\n", ServerProcess.run(directory, environment, List.of("sh", "-c", script)).lines());
    }
  }
}
