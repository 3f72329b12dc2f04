// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A Dockerfile cannot include another, so the one that builds from source repeats the steps. */
final class DockerfileTest {
  private static final String PACKAGED =
      "packaging/maven-plugin/src/main/resources/io/cairn/packaging/home/share/container";

  @Test
  void imageFromSourceHasTheStepsOfThePackagedOne() throws IOException {
    String fromSource =
        read("Dockerfile")
            .replaceFirst("ARG BUILD_BASE=.*", "")
            .replaceFirst("FROM .* AS build\n(.+\n)+", "")
            .replaceAll("--from=build (.*?)/cairn/", "$1");
    String packaged = read(PACKAGED + "/Containerfile").replace("--chmod=755 ", "");

    assertThat(steps(fromSource)).containsExactlyElementsOf(steps(packaged));
  }

  private static String read(String name) throws IOException {
    return Files.readString(SourceTree.ofThisBuild().root().resolve(name));
  }

  private static List<String> steps(String text) {
    return text.lines().filter(line -> !line.isEmpty() && !line.startsWith("#")).toList();
  }
}
