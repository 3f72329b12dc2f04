// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads a server's output, and detects when the server is ready. */
final class ServerOutput {
  private static final int LINES_KEPT = 400;
  private static final int LINES_TOLD = 20;

  private final CompletableFuture<Void> ready = new CompletableFuture<>();
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Deque<String> lines = new ArrayDeque<>();
  private final @Nullable Path file;

  /**
   * Starts reading the output.
   *
   * @param file the file to which every line is also appended, or null
   */
  ServerOutput(Process process, @Nullable Path file) {
    this.file = file;
    Thread.ofPlatform().daemon().start(() -> read(process));
  }

  /** Completes when the server is ready for clients, or fails if the process exits first. */
  CompletableFuture<Void> ready() {
    return ready;
  }

  /** Completes when everything has been read. */
  CompletableFuture<Void> ended() {
    return ended;
  }

  /** The last lines. */
  synchronized List<String> lines() {
    return List.copyOf(lines);
  }

  /** Returns the last lines as one string. The excerpt is shorter if a file has the full output. */
  String tail() {
    List<String> last = lines();
    return file == null
        ? String.join("\n", last)
        : String.join("\n", last.subList(Math.max(0, last.size() - LINES_TOLD), last.size()))
            + "\n(all of it is in "
            + file
            + ")";
  }

  private void read(Process process) {
    try (BufferedReader reader = process.inputReader(StandardCharsets.UTF_8);
        Writer copy = copy()) {
      String line = reader.readLine();
      while (line != null) {
        keep(line);
        copy.append(line).append('\n').flush();
        if (line.contains("ready to serve client requests")
            || line.contains("serving insecure client requests")) {
          ready.complete(null);
        }
        line = reader.readLine();
      }
      ready.completeExceptionally(new IOException("the process ended"));
    } catch (IOException e) {
      ready.completeExceptionally(e);
    } finally {
      ended.complete(null);
    }
  }

  private Writer copy() throws IOException {
    if (file == null) {
      return Writer.nullWriter();
    }
    BufferedWriter writer =
        Files.newBufferedWriter(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    writer.append("--- a process starts ---\n");
    return writer;
  }

  private synchronized void keep(String line) {
    lines.addLast(line);
    if (lines.size() > LINES_KEPT) {
      lines.removeFirst();
    }
  }
}
