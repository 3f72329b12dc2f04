// SPDX-License-Identifier: Apache-2.0
package io.cairn.environment;

import io.cairn.spi.environment.OnLane;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Sorts more names than fit into memory, by merging sorted runs from temporary files. */
@OnLane("caller")
final class SortedNames implements Closeable {
  /** The smallest name of a run that has not been returned, and the rest of the run. */
  private record Run(String name, DataInputStream rest) {}

  private final Path directory;
  private final int runNames;
  private final NavigableSet<String> unwritten = new TreeSet<>();
  private final List<FileChannel> files = new ArrayList<>();
  private final PriorityQueue<Run> runs = new PriorityQueue<>(Comparator.comparing(Run::name));

  /**
   * Creates a sorter that holds {@code runNames} names in memory, and the others in {@code
   * directory}.
   */
  SortedNames(Path directory, int runNames) {
    this.directory = directory;
    this.runNames = runNames;
  }

  /** Adds a name, which is not empty. */
  void add(String name) throws IOException {
    unwritten.add(name);
    if (unwritten.size() == runNames) {
      writeRun();
    }
  }

  /** Removes and returns the smallest name, or returns null if none is left. */
  @Nullable String poll() throws IOException {
    Run run = runs.peek();
    if (run == null || (!unwritten.isEmpty() && unwritten.first().compareTo(run.name()) < 0)) {
      return unwritten.pollFirst();
    }
    advance(runs.remove().rest());
    return run.name();
  }

  @Override
  public void close() throws IOException {
    for (FileChannel file : files) {
      file.close();
    }
  }

  private void writeRun() throws IOException {
    FileChannel file =
        FileChannel.open(
            Files.createTempFile(directory, "cairn-names-", ""),
            StandardOpenOption.READ,
            StandardOpenOption.WRITE,
            StandardOpenOption.DELETE_ON_CLOSE);
    files.add(file);
    var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(file)));
    for (String name : unwritten) {
      out.writeUTF(name);
    }
    out.writeUTF("");
    out.flush();
    unwritten.clear();
    advance(
        new DataInputStream(new BufferedInputStream(Channels.newInputStream(file.position(0)))));
  }

  private void advance(DataInputStream run) throws IOException {
    String name = run.readUTF();
    if (!name.isEmpty()) {
      runs.add(new Run(name, run));
    }
  }
}
