// SPDX-License-Identifier: Apache-2.0
package io.cairn.distribution.training;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.distribution.training.TrainingClient.Step;
import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;

/**
 * A {@link TrainingClient} in a JVM of its own.
 *
 * <p>Every start loads all classes of the cache, and keeps them in memory. A client within the
 * recorded JVM would add those of its gRPC library. It would also pass through the same methods of
 * Netty as the server, and leave its types in their profiles.
 */
final class ClientProcess implements AutoCloseable {
  private final Process process;
  private final Path folder;

  private ClientProcess(Process process, Path folder) {
    this.process = process;
    this.folder = folder;
  }

  /** Starts a client that keeps its files in {@code folder}. */
  static ClientProcess start(Path folder) throws IOException, URISyntaxException {
    Path classes =
        Path.of(ClientProcess.class.getProtectionDomain().getCodeSource().getLocation().toURI());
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
                System.getProperty("java.class.path") + File.pathSeparator + classes,
                ClientProcess.class.getPackageName() + ".TrainingClient",
                folder.toString())
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return new ClientProcess(process, folder);
  }

  Path folder() {
    return folder;
  }

  /** Returns when the client has taken {@code step} with the servers at {@code addresses}. */
  void run(Step step, List<InetSocketAddress> addresses) throws IOException {
    StringBuilder line = new StringBuilder(step.name());
    for (InetSocketAddress address : addresses) {
      line.append(' ').append(address.getPort());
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
