// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Documents, messages and comments must name the actor, such as the client or the leader, instead
 * of using an indefinite pronoun.
 */
final class PlainWordsTest {
  private static final Pattern PERSON =
      Pattern.compile(
          "\\b(anybody|everybody|nobody|somebody|whoever|whomever)\\b", Pattern.CASE_INSENSITIVE);

  private static final Pattern PRODUCT = Pattern.compile("[^/]*/src/main/java/.*");

  /**
   * Matches comments and strings. Also matches character literals, so that a quote character is not
   * mistaken for the start of a string.
   */
  private static final Pattern TEXT =
      Pattern.compile(
          "(?s)/\\*.*?\\*/|//[^\n]*+|'(?:\\\\.|[^'\\\\])++'|\"\"\".*?\"\"\""
              + "|\"(?:\\\\.|[^\"\\\\])*+\"");

  private static final Pattern MARKDOWN_CODE = Pattern.compile("`[^`\n]*+`");

  @TempDir Path folder;

  @Test
  void productNamesComponents() {
    assertThat(complaints(SourceTree.ofThisBuild()))
        .as("name the component instead: the client, the leader, the caller")
        .isEmpty();
  }

  @Test
  void pronounsInDocumentsAndMessagesAreReported() throws IOException {
    plant("docs/a.md", "One line.\nNobody reads this.\n`whoever` is code\n");
    plant(
        "kernel/src/main/java/A.java",
        "/** Whoever. */ class A { char c = '\"'; // nobody\n"
            + " String s = \"somebody\" + \"one\"; int everybody; }");
    plant("kernel/src/test/java/B.java", "class B { String s = \"nobody\"; }");

    assertThat(complaints(new SourceTree(folder)))
        .containsExactlyInAnyOrder(
            "docs/a.md: Nobody",
            "kernel/src/main/java/A.java: /** Whoever. */",
            "kernel/src/main/java/A.java: // nobody",
            "kernel/src/main/java/A.java: \"somebody\"");
  }

  private void plant(String file, String content) throws IOException {
    Path path = folder.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, content);
  }

  private static List<String> complaints(SourceTree tree) {
    List<String> complaints = new ArrayList<>();
    for (Path page : tree.filesEndingIn(".md")) {
      String prose = MARKDOWN_CODE.matcher(SourceTree.read(page)).replaceAll("");
      PERSON
          .matcher(prose)
          .results()
          .forEach(word -> complaints.add(tree.name(page) + ": " + word.group()));
    }
    for (Path source : tree.filesEndingIn(".java")) {
      if (PRODUCT.matcher(tree.name(source)).matches()) {
        TEXT.matcher(SourceTree.read(source))
            .results()
            .map(MatchResult::group)
            .filter(text -> PERSON.matcher(text).find())
            .forEach(text -> complaints.add(tree.name(source) + ": " + text));
      }
    }
    return complaints;
  }
}
