// SPDX-License-Identifier: Apache-2.0
package io.cairn.virtualtime;

import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.ThreadSafe;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The names on a disk in memory. A directory exists while it has files. Subclasses decide what a
 * file's content is, what becomes durable, and what fails.
 */
@ThreadSafe
public abstract class FileTree<C> implements Disk {
  // Guarded by this.
  protected TreeMap<String, C> names = new TreeMap<>();

  protected abstract C newContent() throws IOException;

  protected abstract DiskFile handle(String path, C content);

  /** Renames a file. A null {@code from} creates it, and a null {@code to} removes it. */
  protected void move(@Nullable String from, @Nullable String to, C content) {
    if (from != null) {
      names.remove(from);
    }
    if (to != null) {
      names.put(to, content);
    }
  }

  /** The paths of all files. */
  public synchronized List<String> paths() {
    return List.copyOf(names.keySet());
  }

  @Override
  public synchronized DiskFile open(String path) throws IOException {
    return handle(path, find(path));
  }

  @Override
  public synchronized DiskFile create(String path) throws IOException {
    if (names.containsKey(path)) {
      throw new IOException("the file '" + path + "' exists");
    }
    C content = newContent();
    move(null, path, content);
    return handle(path, content);
  }

  @Override
  public synchronized boolean exists(String path) {
    return names.containsKey(path) || !list(path).isEmpty();
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    move(from, to, find(from));
  }

  @Override
  public synchronized void remove(String path) {
    C content = names.get(path);
    if (content != null) {
      move(path, null, content);
    }
  }

  @Override
  public void createDirectories(String path) {}

  @Override
  public synchronized List<String> list(String directory) {
    String prefix = prefixOf(directory);
    return names.subMap(prefix, prefix + Character.MAX_VALUE).keySet().stream()
        .map(name -> name.substring(prefix.length()).split("/", 2)[0])
        .distinct()
        .sorted()
        .toList();
  }

  /** The beginning of all paths in {@code directory}. */
  protected static String prefixOf(String directory) {
    return directory.isEmpty() || directory.endsWith("/") ? directory : directory + "/";
  }

  private C find(String path) throws IOException {
    C content = names.get(path);
    if (content == null) {
      throw new IOException("no file '" + path + "'");
    }
    return content;
  }
}
