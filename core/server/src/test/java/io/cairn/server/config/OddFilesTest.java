// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.cairn.distribution.config.ConfigException;
import io.cairn.server.process.LogOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Tests valid YAML that must be refused with a message. It must not cause a stack trace or exhaust
 * the heap.
 */
final class OddFilesTest {
  @TempDir Path directory;

  record Row(String name, String content, String message) {
    @Override
    public String toString() {
      return name;
    }
  }

  static final List<Row> ROWS =
      List.of(
          new Row("recursive section", "discovery-config: &d {x: *d}", "aliases"),
          new Row("recursive list", "name: &n [[*n]]", "aliases"),
          new Row("recursive key", "? &k [[*k]]\n: 1", "not valid YAML"),
          new Row("doubling aliases", doublingAliases(), "aliases"),
          new Row("deep list", "name: " + "[".repeat(20_000), "nested"),
          new Row("deep second document", "name: a\n---\n" + "- ".repeat(20_000), "nested"),
          new Row("half a character", "data-dir: \"\\ud800\"", "not valid Unicode"));

  @ParameterizedTest
  @FieldSource("ROWS")
  void fileIsRefused(Row row) {
    assertThatThrownBy(() -> resolve(row.content()))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(row.message());
  }

  @Test
  void ordinaryAliasesAreExpanded() throws IOException {
    ServerConfig config = resolve("x: &list [a.log]\ny: &text m7\nname: *text\nlog-outputs: *list");

    assertThat(config.name()).isEqualTo("m7");
    assertThat(config.get(LogOptions.LOG).outputs()).containsExactly("a.log");
  }

  private static String doublingAliases() {
    StringBuilder text = new StringBuilder("a0: &a0 [x]\n");
    for (int i = 1; i <= 22; i++) {
      text.append("a%1$d: &a%1$d [*a%2$d, *a%2$d]\n".formatted(i, i - 1));
    }
    return text + "name: *a22\n";
  }

  private ServerConfig resolve(String content) throws IOException {
    Path file = Files.writeString(directory.resolve("cairn.yml"), content);
    return Configuration.read(List.of("--config-file=" + file), Map.of()).resolve();
  }
}
