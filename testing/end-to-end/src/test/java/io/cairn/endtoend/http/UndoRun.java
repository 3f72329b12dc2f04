// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.backendmemory.MemoryBackend;
import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ClusterFounding;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A finished run of {@code cairnutl} in this JVM. Its records go into {@code directory}. */
record UndoRun(Path directory, int exitCode, String output) {
  static UndoRun of(HttpServer server, Path directory, String arguments) {
    return run(
        directory,
        arguments + " --dial-timeout 1m --command-timeout 1m --endpoints " + server.url());
  }

  UndoRun succeeded() {
    assertThat(exitCode).as("%s", output).isZero();
    return this;
  }

  /** Runs the command that the output offers for a purpose, with further options. */
  UndoRun follow(String purpose, String... more) {
    Matcher offer = Pattern.compile(purpose + ".*:\n  cairnutl (.*)").matcher(output);
    assertThat(offer.find()).as("'%s' in %s", purpose, output).isTrue();
    return run(directory, offer.group(1) + " " + String.join(" ", more));
  }

  static UndoRun run(Path directory, String line) {
    var output = new ByteArrayOutputStream();
    var stream = new PrintStream(output, true, UTF_8);
    var founding =
        (ClusterFounding)
            Proxy.newProxyInstance(
                UndoRun.class.getClassLoader(),
                new Class<?>[] {ClusterFounding.class},
                (_, _, _) -> {
                  throw new AssertionError("an undo founds no cluster");
                });
    List<String> words =
        Stream.of(line.strip().split(" +", -1))
            .map(word -> word.replaceFirst("^'(.*)'$", "$1"))
            .map(word ->
                word.contains("cairn-undo-")
                    ? directory.resolve(Path.of(word).getFileName()).toString()
                    : word)
            .toList();
    int exitCode =
        new Cairnutl((_, _) -> new MemoryBackend(), founding, new Terminal(stream, stream))
            .run(words);
    return new UndoRun(directory, exitCode, output.toString(UTF_8));
  }
}
