// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Error Prone and NullAway report neither an error nor a warning in any module.
 *
 * <p>The checks run separately from compilation, because they take several times as long. {@code
 * -Dtidy.module=NAME} selects one module.
 */
final class StaticAnalysisIT {
  private static final String ERROR_PRONE =
      "-Xplugin:ErrorProne -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true"
          + " -XepOpt:NullAway:JSpecifyMode=true";

  @TempDir Path scratch;

  @Test
  @Timeout(3600)
  void productHasNoFindings() {
    String only = System.getProperty("tidy.module", "");
    List<Path> modules =
        SourceTree.ofThisBuild().modulesAndExamples().stream()
            .filter(module -> only.isEmpty() || module.endsWith(only))
            .toList();
    assertThat(modules).as("modules named '%s'", only).isNotEmpty();

    List<String> findings =
        modules.stream().flatMap(StaticAnalysisIT::compilationsOf).toList().parallelStream()
            .map(this::analyze)
            .filter(output -> !output.isEmpty())
            .toList();

    assertThat(findings).isEmpty();
  }

  @Test
  void plantedErrorsAndWarningsAreReported() throws IOException {
    Path sources = Files.createDirectory(scratch.resolve("planted"));
    Files.writeString(
        sources.resolve("Planted.java"),
        """
        package planted;

        @org.jspecify.annotations.NullMarked
        final class Planted {
          int length(@org.jspecify.annotations.Nullable String text) {
            int unused = 1;
            return text.length();
          }
        }
        """);

    String output = analyze(new Compilation(sources, System.getProperty("java.class.path"), "25"));

    assertThat(output).contains("error: [NullAway]", "warning: [UnnamedVariable]");
  }

  /** The main or the test sources of a module. */
  private record Compilation(Path sources, String classPath, String release) {}

  private static Stream<Compilation> compilationsOf(Path module) {
    Path libraries = module.resolve("target/test-class-path.txt");
    assertThat(libraries).as("the class path, which the profile ci writes").exists();
    // The module's own output holds the classes that Dagger has generated.
    String classPath =
        String.join(
            File.pathSeparator,
            module.resolve("target/test-classes").toString(),
            module.resolve("target/classes").toString(),
            SourceTree.read(libraries).strip());
    String pom = SourceTree.read(module.resolve("pom.xml"));
    String main = element(pom, "release", String.valueOf(Runtime.version().feature()));
    return Stream.of(
            new Compilation(module.resolve("src/main/java"), classPath, main),
            new Compilation(
                module.resolve("src/test/java"), classPath, element(pom, "testRelease", main)))
        .filter(compilation -> Files.isDirectory(compilation.sources()));
  }

  private static String element(String pom, String name, String otherwise) {
    Matcher found = Pattern.compile("<" + name + ">(\\d+)<").matcher(pom);
    return found.find() ? found.group(1) : otherwise;
  }

  /** Returns everything that the compiler prints. No class files are written. */
  private String analyze(Compilation compilation) {
    List<Path> sources = new SourceTree(compilation.sources()).filesEndingIn(".java");
    if (sources.isEmpty()) {
      return "";
    }
    List<String> options =
        new ArrayList<>(List.of(ERROR_PRONE, "-proc:none", "--release", compilation.release()));
    options.addAll(List.of("-XDcompilePolicy=simple", "--should-stop=ifError=FLOW"));
    // An empty processor path makes the compiler load the checks from this JVM's class path.
    options.addAll(List.of("--processor-path", scratch.toString()));
    if (Files.exists(compilation.sources().resolve("module-info.java"))) {
      options.addAll(List.of("--module-path", modulesOf(compilation.classPath())));
      // The default is this JVM's class path, whose Error Prone classes a module cannot resolve.
      options.addAll(List.of("--class-path", scratch.toString()));
    } else {
      options.addAll(List.of("--class-path", compilation.classPath()));
    }
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter output = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources);
      var _ = ((JavacTask) compiler.getTask(output, files, null, options, null, units)).analyze();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot analyze '" + compilation.sources() + "'", e);
    }
    return output.toString();
  }

  private static String modulesOf(String classPath) {
    return String.join(
        File.pathSeparator,
        Stream.of(classPath.split(File.pathSeparator))
            .filter(entry ->
                entry.endsWith(".jar") || Files.exists(Path.of(entry, "module-info.class")))
            .toList());
  }
}
