// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Programs that were compiled against the last release compile and run with this build. {@code
 * -Dtidy.release=true} adds this build's new signatures to the baseline.
 */
final class PublishedApiTest {
  private static final String RELEASED = "testing/tidy/src/test/resources/released-api.txt";
  private static final Pattern JAVA_BLOCK = Pattern.compile("```java.*?```", Pattern.DOTALL);
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*io\\.cairn\\..*");
  private static final Pattern CLASS_NAME = Pattern.compile("\\b[A-Z]\\w+");

  private final SourceTree tree = SourceTree.ofThisBuild();

  @Test
  void releasedSignaturesAreStillThere() throws IOException {
    Path file = tree.root().resolve(RELEASED);
    List<String> released = Files.readAllLines(file);
    Set<String> offered = PublishedApi.ofThisBuild();

    assertThat(released).isNotEmpty().isSorted();
    assertThat(Signatures.incompatibilities(Set.copyOf(released), offered))
        .as(
            "Released programs would break. Each 'removed' line was true of the last release, and"
                + " must stay true. Give a new method a default, and put a new case or component"
                + " into a new type (decision 045). Do not edit %s",
            RELEASED)
        .isEmpty();
    if (Boolean.getBoolean("tidy.release")) {
      Files.writeString(file, String.join("\n", offered) + "\n");
    }
  }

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
        PublishedApi.ofThisBuild().stream()
            .map(line -> line.substring(0, line.indexOf(' ')).replaceFirst(".*[.$]", ""))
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

  @Test
  void listedNameThatIsMissingFails() {
    List<String> none = List.of();

    assertThatThrownBy(() -> PublishedApi.of(List.of("io.cairn.gone"), none, none))
        .hasMessage("the published package io.cairn.gone is missing");
    assertThatThrownBy(() -> PublishedApi.of(none, List.of("io.cairn.Gone"), none))
        .hasMessage("the published class io.cairn.Gone is missing");
    assertThatThrownBy(() -> PublishedApi.of(none, none, List.of("io.cairn.tidy.SourceTree")))
        .hasMessage("the published class io.cairn.tidy.SourceTree is not public");
  }

  @Test
  void plantedChangesAreReportedIfTheyBreakPrograms(@TempDir Path directory) throws Exception {
    Set<String> released =
        signatures(
            directory.resolve("released"),
            """
            public interface Plugin {
              int kept(); int removed(); int widened(); int getsDefault(); int movedUp();
              default void losesDefault() {}
              void startsThrowing();
              java.util.List<String> generic();
            }
            public interface GainsSupertype {}
            public interface BecomesSealed {}
            public interface BecomesHidden {}
            public sealed interface Closed { enum Only implements Closed { KEPT, REMOVED } }
            public static class Base implements Cloneable {
              public Base() {}
              public Base(int removed) {}
              protected void becomesFinal() {}
              public void becomesStatic() {}
            }
            """);
    Set<String> offered =
        signatures(
            directory.resolve("offered"),
            """
            public interface Parent { int movedUp(); }
            public interface Plugin extends Parent {
              int kept(); long widened(); default int getsDefault() { return 0; }
              void losesDefault();
              void startsThrowing() throws Exception;
              java.util.List<Long> generic();
              void added(); default void addedWithDefault() {}
            }
            public interface GainsSupertype extends Runnable {}
            public sealed interface BecomesSealed { record Only() implements BecomesSealed {} }
            interface BecomesHidden {}
            public sealed interface Closed { String name(); enum Only implements Closed { KEPT } }
            public static class Base {
              protected final void becomesFinal() {}
              public static void becomesStatic() {}
            }
            """);

    assertThat(Signatures.incompatibilities(released, offered))
        .containsExactly(
            "added: Api$GainsSupertype method run() is abstract",
            "added: Api$Plugin method added() is abstract",
            "added: Api$Plugin method losesDefault() is abstract",
            "removed: Api$Base extends Cloneable",
            "removed: Api$Base method becomesFinal() can be overridden",
            "removed: Api$Base method becomesStatic() can be overridden",
            "removed: Api$Base method becomesStatic(): void",
            "removed: Api$Base new (int)",
            "removed: Api$BecomesHidden can be extended",
            "removed: Api$BecomesHidden interface",
            "removed: Api$BecomesSealed can be extended",
            "removed: Api$Closed$Only field static REMOVED: Api$Closed$Only",
            "removed: Api$Closed$Only has exactly the cases [KEPT, REMOVED]",
            "removed: Api$Plugin method generic(): java.util.List<String>",
            "removed: Api$Plugin method removed(): int",
            "removed: Api$Plugin method startsThrowing(): void",
            "removed: Api$Plugin method widened(): int");
  }

  @Test
  void plantedAdditionsAreReportedIfTheyBreakSwitchesOrPatterns(@TempDir Path directory)
      throws Exception {
    Set<String> released =
        signatures(
            directory.resolve("released"),
            """
            public enum Kind { A }
            public sealed interface Family { record A() implements Family {} }
            public record Grows(int a) {}
            public record Swaps(int a, int b) {}
            public record GainsMethod(int a) {}
            """);
    Set<String> offered =
        signatures(
            directory.resolve("offered"),
            """
            public enum Kind { A, B }
            public sealed interface Family { record A() implements Family {} }
            private record Hidden() implements Family {}
            public record Grows(int a, int b) { public Grows(int a) { this(a, 0); } }
            public record Swaps(int b, int a) {}
            public record GainsMethod(int a) { public int b() { return a; } }
            """);

    assertThat(Signatures.incompatibilities(released, offered))
        .containsExactly(
            "removed: Api$Family has exactly the cases [A]",
            "removed: Api$Grows has exactly the components [a]",
            "removed: Api$Kind has exactly the cases [A]",
            "removed: Api$Swaps has exactly the components [a, b]");
  }

  private static Set<String> signatures(Path directory, String members) throws Exception {
    Path source = Files.createDirectory(directory).resolve("Api.java");
    Files.writeString(source, "public final class Api {" + members + "}");
    String[] arguments = {"-proc:none", "-cp", directory.toString(), source.toString()};
    assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments)).isZero();
    try (var loader = new URLClassLoader(new URL[] {directory.toUri().toURL()}, null)) {
      return Signatures.of(loader.loadClass("Api"));
    }
  }

  private static Stream<MatchResult> matches(Pattern pattern, List<Path> files) {
    return files.stream().flatMap(file -> pattern.matcher(SourceTree.read(file)).results());
  }

  private static String className(Path source) {
    return String.valueOf(source.getFileName()).replace(".java", "");
  }
}
