// SPDX-License-Identifier: Apache-2.0
package io.cairn.tidy;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * ShellCheck finds nothing in the shell scripts. The program {@code shellcheck} must be installed.
 */
final class ShellCheckIT {
  private static final Pattern SHEBANG = Pattern.compile("#!.*[/ ](ba|da)?sh\\b");

  @Test
  void scriptsOfTheProjectAreClean() throws Exception {
    SourceTree tree = SourceTree.ofThisBuild();
    List<String> scripts = scripts(tree);

    assertThat(scripts)
        .contains(
            ".ci/run",
            "packaging/maven-plugin/src/main/resources/io/cairn/packaging/home/bin/cairn");
    assertThat(findings(tree, scripts)).isEmpty();
  }

  @Test
  void unquotedVariableIsReported(@TempDir Path root) throws Exception {
    Files.writeString(root.resolve("clean-up"), "#!/usr/bin/env bash\nls $1\n");
    Files.writeString(root.resolve("notes"), "ls $1\n");
    SourceTree tree = new SourceTree(root);

    assertThat(findings(tree, scripts(tree)))
        .singleElement()
        .asString()
        .contains("clean-up:2", "SC2086");
  }

  private static List<String> scripts(SourceTree tree) throws IOException {
    List<String> scripts = new ArrayList<>();
    for (Path file : tree.filesEndingIn("")) {
      if (file.toString().endsWith(".sh") || hasShebang(file)) {
        scripts.add(tree.name(file));
      }
    }
    return scripts;
  }

  private static boolean hasShebang(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return SHEBANG.matcher(new String(in.readNBytes(80), ISO_8859_1)).lookingAt();
    }
  }

  private static List<String> findings(SourceTree tree, List<String> scripts) throws Exception {
    List<String> command =
        new ArrayList<>(List.of("shellcheck", "--norc", "--format=gcc", "--severity=info"));
    command.addAll(scripts);
    Process process =
        new ProcessBuilder(command)
            .directory(tree.root().toFile())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader output = process.inputReader(UTF_8)) {
      List<String> findings = output.lines().toList();
      assertThat(process.waitFor())
          .as("exit code after %s", findings)
          .isEqualTo(findings.isEmpty() ? 0 : 1);
      return findings;
    }
  }
}
