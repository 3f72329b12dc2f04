// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A module that {@link SourceTree} overlooked would be exempt from every rule of the architecture.
 */
final class SourceTreeTest {
  @Test
  void everyModuleOfTheProductIsFound() {
    assertThat(SourceTree.ofThisBuild().modules())
        .hasSize(43)
        .allSatisfy(module -> assertThat(module.resolve("src")).isDirectory());
  }

  @Test
  void modulesAreFoundAtAnyDepth(@TempDir Path root) throws IOException {
    String aggregator = "<packaging>pom</packaging>";
    plant(root, aggregator + "<module>a/b</module><!-- <module>off</module> --><module>c</module>");
    plant(root.resolve("a/b"), "");
    plant(root.resolve("c"), aggregator + "<module>d</module>");
    plant(root.resolve("c/d"), "");
    plant(root.resolve("off"), "");

    assertThat(new SourceTree(root).modules())
        .containsExactly(root.resolve("a/b"), root.resolve("c/d"));
  }

  private static void plant(Path directory, String pom) throws IOException {
    Files.writeString(Files.createDirectories(directory).resolve("pom.xml"), pom);
  }
}
