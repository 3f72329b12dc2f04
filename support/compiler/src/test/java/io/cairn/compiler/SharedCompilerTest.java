// SPDX-License-Identifier: Apache-2.0
package io.cairn.compiler;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerMessage;
import org.codehaus.plexus.compiler.CompilerResult;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SharedCompilerTest {
  private static final Path JAVAC = Path.of(System.getProperty("java.home"), "bin", "javac");

  private final SharedCompiler compiler = new SharedCompiler();
  @TempDir Path directory;

  @Test
  void oneProcessServesFailedAndSuccessfulCompilations() throws Exception {
    CompilerResult wrong = compile(JAVAC, "class Sample { int size = \"größe\"; }");
    CompilerResult right = compile(JAVAC, "class Sample {}");

    assertThat(wrong.isSuccess()).isFalse();
    assertThat(wrong.getCompilerMessages())
        .singleElement()
        .matches(CompilerMessage::isError)
        .asString()
        .contains("Sample.java:1:", "größe");
    assertThat(right.isSuccess()).isTrue();
    assertThat(right.getCompilerMessages()).isEmpty();
    assertThat(directory.resolve("Sample.class")).exists();
    assertThat(ProcessHandle.current().children()).hasSize(1);
  }

  @Test
  void failureToStartNamesTheWayAround() {
    assertThatThrownBy(() -> compile(directory.resolve("javac"), "class Sample {}"))
        .isInstanceOf(CompilerException.class)
        .hasMessageContaining("-P-shared-compiler");
  }

  private CompilerResult compile(Path javac, String source) throws IOException, CompilerException {
    Path file = Files.writeString(directory.resolve("Sample.java"), source);
    return compiler.compileOutOfProcess(
        new CompilerConfiguration(), javac.toString(), new String[] {file.toString()});
  }
}
