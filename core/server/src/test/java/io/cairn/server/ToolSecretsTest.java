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
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Plants a secret where {@code cairnutl} rejects it, or expects the file that holds it. */
final class ToolSecretsTest {
  private final Plugins plugins = Plugins.of(Plugins.find(getClass().getClassLoader()));
  @TempDir Path archive;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "migrate %s",
        "migrate --bakend=%s",
        "defrag --data-dir=d --timeout=%s",
        "hashkv file --rev=%s",
        "snapshot restore file --bump-revision=%s",
        "snapshot restore file --skip-hash-check=%s",
        "archive restore --to-revision=%s",
        "archive list --archive-key-file=%s",
        "endpoint health --endpoints=ftp://app:%s@db.invalid"
      })
  void errorDoesNotShowTheSecret(String command) {
    assertThat(run(command.formatted("k7quartz"))).contains("Error: ").doesNotContain("quartz");
  }

  private String run(String command) {
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    PrintStream stream = new PrintStream(output, true, StandardCharsets.UTF_8);
    ToolParts parts =
        new ToolParts(plugins::withDropIns, Map.of("ETCD_ARCHIVE_URL", archive.toString()));
    var _ =
        new Cairnutl(parts, new RestoredFounding(parts), new Terminal(stream, stream))
            .run(List.of(command.split(" ")));
    return output.toString(StandardCharsets.UTF_8);
  }
}
