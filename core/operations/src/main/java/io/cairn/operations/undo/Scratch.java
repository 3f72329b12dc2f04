// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.spi.environment.OnLane;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Owns the copies of keys that one undo makes. */
@OnLane("caller")
public final class Scratch implements AutoCloseable {
  private final List<SavedKeys> opened = new ArrayList<>();
  private final Path directory;

  public Scratch(Path directory) {
    this.directory = directory;
  }

  /** The directory for temporary files. */
  public static Path temporary() {
    return Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
  }

  Path directory() {
    return directory;
  }

  SavedKeys newKeys() {
    try {
      opened.add(new SavedKeys(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return opened.getLast();
  }

  @Override
  public void close() {
    try {
      for (SavedKeys each : opened) {
        each.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
