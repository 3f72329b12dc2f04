// SPDX-License-Identifier: Apache-2.0
package io.cairn.compiler;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.codehaus.plexus.compiler.CompilerConfiguration;
import org.codehaus.plexus.compiler.CompilerException;
import org.codehaus.plexus.compiler.CompilerMessage;
import org.codehaus.plexus.compiler.CompilerMessage.Kind;
import org.codehaus.plexus.compiler.CompilerResult;
import org.codehaus.plexus.compiler.javac.JavacCompiler;

/** A compiler for maven-compiler-plugin that keeps its process from one module to the next. */
public final class SharedCompiler extends JavacCompiler {
  /** What compilations must have in common to share a process. */
  private record Tools(Path javac, List<String> processorPath) {}

  private final Map<Tools, CompilerProcess> processes = new HashMap<>();

  @Override
  protected String getJavacExecutable(CompilerConfiguration config) {
    String java = config.getExecutable();
    return java == null
        ? super.getJavacExecutable(config)
        : Path.of(java).resolveSibling("javac").toString();
  }

  @Override
  protected CompilerResult compileOutOfProcess(
      CompilerConfiguration config, String executable, String[] args) throws CompilerException {
    List<String> processorPath =
        Objects.requireNonNullElse(config.getProcessorPathEntries(), List.of());
    try {
      CompilerProcess.Result result =
          processFor(new Tools(Path.of(executable), processorPath)).compile(List.of(args));
      Kind kind = result.succeeded() ? Kind.WARNING : Kind.ERROR;
      String output = result.output().stripTrailing();
      return new CompilerResult(
          result.succeeded(),
          output.isEmpty() ? List.of() : List.of(new CompilerMessage(output, kind)));
    } catch (IOException e) {
      throw new CompilerException(
          "the shared process of '%s' has failed; give Maven -P-shared-compiler to do without it"
              .formatted(executable),
          e);
    }
  }

  private synchronized CompilerProcess processFor(Tools tools) throws IOException {
    CompilerProcess process = processes.get(tools);
    if (process == null || !process.isAlive()) {
      process = CompilerProcess.start(tools.javac().resolveSibling("java"), tools.processorPath());
      processes.put(tools, process);
    }
    return process;
  }
}
