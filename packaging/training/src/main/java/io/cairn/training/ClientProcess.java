// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.EmbeddedServer;
import io.cairn.training.TrainingClient.Step;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@link TrainingClient} in a separate JVM.
 *
 * <p>Every server start loads all classes of the ahead-of-time cache, and keeps them in memory. If
 * the client ran in the JVM that records the cache, the client's gRPC classes would be cached too.
 * The client would also run the same Netty methods as the server, and the client's types would
 * distort the JIT profiles of those methods.
 */
final class ClientProcess implements AutoCloseable {
  private final Process process;

  private ClientProcess(Process process) {
    this.process = process;
  }

  /** Starts a client in the working directory of this process. */
  static ClientProcess start() throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.library.path=" + System.getProperty("java.library.path"),
                "-cp",
                System.getProperty("java.class.path"),
                ClientProcess.class.getPackageName() + ".TrainingClient")
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return new ClientProcess(process);
  }

  /** Makes the client run {@code step} against {@code members}, and waits for it to finish. */
  void run(Step step, List<EmbeddedServer> members) throws IOException {
    StringBuilder line = new StringBuilder(step.name());
    for (EmbeddedServer member : members) {
      line.append(' ').append(member.clientUrl());
    }
    process.getOutputStream().write(line.append('\n').toString().getBytes(UTF_8));
    process.getOutputStream().flush();
    if (process.getInputStream().read() != TrainingClient.DONE) {
      throw new IOException("the training client failed in step " + step + "; see its output");
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
