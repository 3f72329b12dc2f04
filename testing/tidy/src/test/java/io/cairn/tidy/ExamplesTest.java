// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The examples agree with this build and with the manual. The gate also builds each alone. */
final class ExamplesTest {
  private static final Pattern VERSION = Pattern.compile("version>(\\d+\\.\\d+[.-][^<]+)<");

  private final Path root = SourceTree.ofThisBuild().root();

  @Test
  void pomsStandAloneWithTheVersionsOfThisBuild() {
    List<Path> poms = new SourceTree(root.resolve("examples")).filesEndingIn("reactor.xml");
    String inherited =
        SourceTree.read(root.resolve("pom.xml"))
            + SourceTree.read(root.resolve("packaging/bom/pom.xml"));

    assertThat(poms).isNotEmpty();
    for (Path inBuild : poms) {
      Path alone = inBuild.resolveSibling("pom.xml");
      String tested = inherited + SourceTree.read(inBuild);
      assertThat(alone).content().doesNotContain("<parent>");
      assertThat(VERSION.matcher(SourceTree.read(alone)).results().map(found -> found.group(1)))
          .as("the versions in %s that this build does not use", alone)
          .isNotEmpty()
          .allMatch(version -> tested.contains(">" + version + "<"));
    }
  }

  /** Released versions of the example read the page too, so its path must not change. */
  @ParameterizedTest
  @ValueSource(strings = {"Leader", "Settings", "Counter"})
  void manualPrintsTheTestedRecipes(String name) {
    assertThat(root.resolve("docs/use/from-jetcd.md"))
        .content()
        .contains(recipe("main", name), recipe("test", "Jetcd" + name));
  }

  /** Returns the class without imports and without the private constructor of a utility class. */
  private String recipe(String sources, String name) {
    String file =
        SourceTree.read(
            root.resolve(
                "examples/embedded/src/%s/java/com/example/embedded/%s.java"
                    .formatted(sources, name)));
    return file.substring(file.indexOf("final class"))
        .replace("  private " + name + "() {}\n\n", "");
  }
}
