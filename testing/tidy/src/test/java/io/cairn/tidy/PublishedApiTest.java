// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual lists the stable classes, and uses no others. */
final class PublishedApiTest {
  private static final Pattern JAVA_BLOCK = Pattern.compile("```java.*?```", Pattern.DOTALL);
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*io\\.cairn\\..*");
  private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w+");

  private final SourceTree tree = SourceTree.ofThisBuild();

  @Test
  void classesThatTheManualTheExamplesAndNewProjectsUseArePublished() {
    Stream<MatchResult> manual = matches(JAVA_BLOCK, tree.filesEndingIn(".md"));
    Stream<MatchResult> examples =
        Stream.of("examples", "core/cli/src/main/resources/io/cairn/cli/templates")
            .flatMap(projects ->
                matches(
                    IMPORT, new SourceTree(tree.root().resolve(projects)).filesEndingIn(".java")));
    Set<String> used =
        Stream.concat(manual, examples)
            .flatMap(code -> CLASS_NAME.matcher(code.group()).results().map(MatchResult::group))
            .collect(Collectors.toSet());
    Set<String> published =
        PublishedApi.classes().stream()
            .flatMap(type -> Stream.concat(Stream.of(type), Stream.of(type.getClasses())))
            .map(Class::getSimpleName)
            .collect(Collectors.toSet());

    List<String> ours =
        tree.modules().stream()
            .map(module -> module.resolve("src/main/java"))
            .filter(Files::isDirectory)
            .flatMap(sources -> new SourceTree(sources).filesEndingIn(".java").stream())
            .filter(file -> used.contains(className(file)))
            .filter(file -> SourceTree.read(file).contains("\npublic "))
            .map(PublishedApiTest::className)
            .toList();

    assertThat(ours).contains("EmbeddedServer");
    assertThat(ours)
        .filteredOn(name -> !published.contains(name))
        .as("missing from PublishedApi")
        .isEmpty();
  }

  @Test
  void manualListsThePublishedClasses() throws IOException {
    Path page = tree.root().resolve("docs/reference/stable-classes.md");
    String text = Files.readString(page);
    String head = "|---|---|\n";
    String expected = text.substring(0, text.indexOf(head)) + head + PublishedApi.asTable();
    if (Boolean.getBoolean("docs.update")) {
      Files.writeString(page, expected);
    }

    assertThat(page)
        .as("to regenerate it: ./build test testing/tidy PublishedApiTest -Ddocs.update=true")
        .hasContent(expected);
  }

  private static Stream<MatchResult> matches(Pattern pattern, List<Path> files) {
    return files.stream().flatMap(file -> pattern.matcher(SourceTree.read(file)).results());
  }

  private static String className(Path source) {
    return String.valueOf(source.getFileName()).replace(".java", "");
  }
}
