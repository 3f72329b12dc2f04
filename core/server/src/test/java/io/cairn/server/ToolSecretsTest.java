// SPDX-License-Identifier: Apache-2.0
package io.cairn.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.Cairnutl;
import io.cairn.cli.command.Terminal;
import io.cairn.server.plugins.Plugins;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants a secret in every option that the help of a {@code cairnutl} command lists. */
final class ToolSecretsTest {
  private static final List<String> SECRETS =
      List.of("k7quartz", "AK7quartz+9/k7quartz0=", "postgres://app:k7quartz@db.invalid/app");

  private final Plugins plugins = Plugins.of(Plugins.find(getClass().getClassLoader()));
  @TempDir Path archive;

  @Tag("slow")
  @ParameterizedTest
  @ValueSource(
      strings = {
        "help",
        "plugins",
        "defrag",
        "follow",
        "hashkv",
        "migrate",
        "snapshot status",
        "snapshot restore",
        "archive list",
        "archive get k",
        "archive restore",
        "archive verify"
      })
  void noSlipShowsTheSecret(String command) {
    List<String> options =
        Pattern.compile("--[a-z0-9-]+")
            .matcher(run(command, "--help"))
            .results()
            .map(MatchResult::group)
            .distinct()
            .toList();
    List<String> outputs = new ArrayList<>();

    for (String secret : SECRETS) {
      outputs.add(run(command, secret));
      outputs.add(run(command, "--archive-s3-credentials-file", secret));
      for (String option : options) {
        for (String separator : List.of("=", "x=", " ", "")) {
          outputs.add(run(command, option + separator + secret));
        }
      }
    }

    assertThat(options).contains("--timeout");
    outputs.remove(run(command, "--name=" + SECRETS.getFirst())); // This is a valid member name.
    assertThat(outputs).filteredOn(output -> output.contains("quartz")).isEmpty();
  }

  private String run(String command, String... more) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
    ToolParts parts =
        new ToolParts(plugins::withDropIns, Map.of("ETCD_ARCHIVE_URL", archive.toString()));
    var _ =
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(stream, stream))
            .run(Stream.concat(Stream.of(command.split(" ")), Stream.of(more)).toList());
    return output.toString(StandardCharsets.UTF_8);
  }
}
