// SPDX-License-Identifier: Apache-2.0
package io.cairn.harness;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** A process and the end of its output. It is killed at the latest when this JVM exits. */
public final class ChildProcess implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final int LINES_KEPT = 400;
  private static final int LINES_TOLD = 20;
  private static final Set<Process> RUNNING = ConcurrentHashMap.newKeySet();

  static {
    Runtime.getRuntime()
        .addShutdownHook(new Thread(() -> RUNNING.forEach(Process::destroyForcibly)));
  }

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final Deque<String> lines = new LinkedBlockingDeque<>();
  private final Process process;
  private final @Nullable Path file;
  private final Thread reader;

  /**
   * Takes over a process whose error stream is redirected to its output.
   *
   * @param file the file to which every line is also appended, or null
   * @param readiness the process is ready once a line contains any of these strings
   */
  public ChildProcess(Process process, @Nullable Path file, String... readiness) {
    this.process = process;
    this.file = file;
    RUNNING.add(process);
    var _ = process.onExit().thenAccept(RUNNING::remove);
    reader = Thread.ofPlatform().daemon().start(() -> read(List.of(readiness)));
  }

  /** Starts a command in this JVM's environment, without waiting for it. */
  public static ChildProcess start(List<String> command, @Nullable Path file, String... readiness)
      throws IOException {
    return new ChildProcess(
        new ProcessBuilder(command).redirectErrorStream(true).start(), file, readiness);
  }

  /** The process itself. Its output is read by this object. */
  public Process process() {
    return process;
  }

  /** Waits until the process is ready. Fails if it exits first, or takes more than a minute. */
  public void awaitReady() throws IOException, InterruptedException {
    try {
      ready.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException(describe("is not ready"), e);
    }
  }

  /** Waits until the process has exited and its output has been read. Returns the exit code. */
  public int awaitExit(long secondsMax) throws IOException, InterruptedException {
    if (!process.waitFor(secondsMax, TimeUnit.SECONDS) || !reader.join(TIMEOUT)) {
      throw new IOException(describe("did not exit within " + secondsMax + " s"));
    }
    return process.exitValue();
  }

  /** The last lines of the output. */
  public List<String> lines() {
    return List.copyOf(lines);
  }

  /** Returns the last lines as one string. The excerpt is shorter if a file has the full output. */
  public String tail() {
    return file == null
        ? String.join("\n", lines())
        : shortTail() + "\n(all of it is in " + file + ")";
  }

  /** Returns as many of the last lines as fit on a screen. */
  public String shortTail() {
    List<String> last = lines();
    return String.join("\n", last.subList(Math.max(0, last.size() - LINES_TOLD), last.size()));
  }

  /** Kills the process, and waits until it has exited. */
  @Override
  public void close() {
    var _ = process.destroyForcibly().onExit().join();
  }

  private String describe(String problem) {
    String name = process.info().commandLine().orElse("process " + process.pid());
    return name + " " + problem + "; its output ends with\n" + tail();
  }

  private void read(List<String> readiness) {
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8);
        Writer copy =
            file == null
                ? Writer.nullWriter()
                : Files.newBufferedWriter(
                    file, StandardOpenOption.CREATE, StandardOpenOption.APPEND)) {
      copy.append("--- a process starts ---\n");
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        keep(line);
        copy.append(line).append('\n').flush();
        if (readiness.stream().anyMatch(line::contains)) {
          ready.complete(null);
        }
      }
      ready.completeExceptionally(new IOException("the process has exited"));
    } catch (IOException e) {
      ready.completeExceptionally(e);
    }
  }

  private void keep(String line) {
    lines.addLast(line);
    if (lines.size() > LINES_KEPT) {
      lines.removeFirst();
    }
  }
}
