// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.backendlmdb.LmdbBackend;
import io.cairn.backendmemory.MemoryBackend;
import io.cairn.backendrocksdb.RocksDbBackend;
import io.cairn.backendsqlite.SqliteBackend;
import io.cairn.cli.command.Terminal;
import io.cairn.operations.ClusterFounding;
import io.cairn.operations.ToolException;
import io.cairn.spi.storage.StorageBackend;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The result of one invocation of the tool, with all backends available. */
record ToolRun(int exitCode, String out, String err) {
  static final Map<String, StorageBackend> BACKENDS =
      new TreeMap<>(
          Map.of(
              "lmdb", new LmdbBackend(),
              "memory", new MemoryBackend(),
              "rocksdb", new RocksDbBackend(),
              "sqlite", new SqliteBackend()));

  static ToolRun of(String... arguments) {
    return of(new TestFounding(), arguments);
  }

  static ToolRun of(ClusterFounding founding, String... arguments) {
    return of(founding, new ByteArrayOutputStream(), arguments);
  }

  /** Writes errors to {@code err}, which may react to them. */
  static ToolRun of(ClusterFounding founding, ByteArrayOutputStream err, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Terminal terminal =
        new Terminal(new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8));
    int exitCode =
        new Cairnutl(
                (name, plugins) -> {
                  StorageBackend backend = BACKENDS.get(name.isEmpty() ? "rocksdb" : name);
                  if (backend == null) {
                    throw new ToolException(
                        "no storage backend '%s'; there are %s".formatted(name, BACKENDS.keySet()));
                  }
                  return backend;
                },
                founding,
                terminal)
            .run(List.of(arguments));
    return new ToolRun(exitCode, out.toString(UTF_8), err.toString(UTF_8));
  }
}
