// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The Java code in the documentation compiles as printed, with the imports that it shows. */
final class SnippetsTest {
  private static final Pattern SNIPPET =
      Pattern.compile("^```java\n(.*?)^```$", Pattern.MULTILINE | Pattern.DOTALL);
  private static final Pattern PACKAGE = Pattern.compile("^package ([\\w.]+);", Pattern.MULTILINE);
  private static final Pattern TYPE =
      Pattern.compile("^(?:public |final )*(?:class|interface|record) (\\w+)", Pattern.MULTILINE);

  @TempDir Path folder;

  @Test
  void snippetsOfEachPageCompileAsPrinted() throws IOException {
    SourceTree tree = SourceTree.ofThisBuild();
    int pages = 0;

    for (Path page : tree.filesEndingIn(".md")) {
      List<Path> sources = snippets(page, folder.resolve(String.valueOf(page.getFileName())));
      if (!sources.isEmpty()) {
        assertThat(complaints(tree, sources)).as(tree.name(page)).isEmpty();
        pages++;
      }
    }

    assertThat(pages).isGreaterThan(3);
  }

  private static List<Path> snippets(Path page, Path target) throws IOException {
    List<Path> sources = new ArrayList<>();
    Matcher snippet = SNIPPET.matcher(SourceTree.read(page));
    while (snippet.find()) {
      String code = snippet.group(1);
      sources.add(write(target, code));
    }
    return sources;
  }

  private static Path write(Path target, String code) throws IOException {
    Matcher type = TYPE.matcher(code);
    assertThat(type.find()).as("a type in%n%s", code).isTrue();
    Matcher declared = PACKAGE.matcher(code);
    Path place = target.resolve(declared.find() ? declared.group(1).replace('.', '/') : "");
    Files.createDirectories(place);
    return Files.writeString(place.resolve(type.group(1) + ".java"), code);
  }

  /**
   * Returns the compiler's errors. Classes that a page uses without defining them come from the
   * example backend.
   */
  private String complaints(SourceTree tree, List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter said = new StringWriter();
    Path classes = Files.createDirectories(folder.resolve("classes"));
    List<String> options =
        List.of(
            "-proc:none",
            "-implicit:none",
            "-nowarn",
            "-d",
            classes.toString(),
            "-sourcepath",
            tree.root().resolve("examples/toy-backend/src/main/java").toString(),
            "-classpath",
            System.getProperty("java.class.path"));
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      boolean compiled =
          compiler
              .getTask(said, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
              .call();
      return compiled ? "" : said.toString();
    }
  }
}
