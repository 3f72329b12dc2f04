// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static org.assertj.core.api.Assumptions.assumeThat;

import io.cairn.conformancetests.explore.Explorer;
import io.cairn.conformancetests.report.Level;
import io.cairn.conformancetests.report.Remark;
import io.cairn.conformancetests.report.RuleExplainer;
import io.cairn.conformancetests.report.SubjectJars;
import io.cairn.spi.plugin.PluginDescriptor;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.storage.Table.KeyOrder;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The common base of the storage suites: it closes engines after each test, and has short helper
 * methods.
 */
@Timeout(
    value = StorageSuite.MINUTES_MAX,
    unit = TimeUnit.MINUTES,
    threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
abstract class StorageSuite {
  static final Table ANY = new Table("any", KeyOrder.ANY);
  static final Table OTHER = new Table("other", KeyOrder.ANY);
  static final Table ASCENDING = new Table("ascending", KeyOrder.ASCENDING);
  static final List<Table> TABLES = List.of(ANY, OTHER, ASCENDING);

  /** Turns a deadlock into a failure. Explorations have a limit for each history instead. */
  static final int MINUTES_MAX = 5;

  private static final long MEMORY_BYTES_MAX = 16 << 20;

  @RegisterExtension
  static final RuleExplainer EXPLAINER = new RuleExplainer(StorageRules.CATALOGUE);

  @TempDir Path temporary;
  private final List<StorageEngine> open = new ArrayList<>();
  private @Nullable ConfiguredBackend configured;

  /** Provides the backend to test. */
  protected abstract StorageFixture fixture();

  /** Returns an explorer of the backend, which replays the histories that failures print. */
  protected final Explorer explorer() {
    return new Explorer(backend(), temporary, NativeLibraries.directory());
  }

  /** The jars of the backend; empty if the backend is on the class path. */
  List<Path> jars() {
    return List.of();
  }

  /** The number of power cuts to simulate. With 0, the disk faults are left out too. */
  int powerCuts() {
    return Effort.scale(Level.ofThisRun().pick(1000, 4000));
  }

  /** Whether a server, or a child process of the kit, would find the backend (P5). */
  final boolean isListed() {
    Class<?> type = configured().type();
    return SubjectJars.backendsOf(type.getClassLoader()).stream()
        .anyMatch(listed -> listed.type() == type);
  }

  @AfterEach
  @Timeout(
      value = MINUTES_MAX,
      unit = TimeUnit.MINUTES,
      threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  final void closeEngines() {
    // Close the engines in reverse order. Do not use this class's close(), which modifies the list.
    for (StorageEngine engine : open.reversed()) {
      engine.close();
    }
  }

  final ConfiguredBackend configured() {
    if (configured == null) {
      configured = ConfiguredBackend.of(fixture());
    }
    return configured;
  }

  final StorageBackend backend() {
    return configured().backend();
  }

  final PluginDescriptor descriptor() {
    return backend().descriptor();
  }

  /**
   * Whether the backend keeps data across a restart. For a backend that does not, a note is added
   * to the report.
   */
  final boolean durable(TestReporter reporter) {
    boolean offered = descriptor().offers(StorageBackend.DURABLE);
    if (!offered) {
      Remark.DECLINED.publish(reporter, StorageBackend.DURABLE);
    }
    return offered;
  }

  final Path directory() {
    return subdirectory("engine");
  }

  final Path subdirectory(String name) {
    try {
      return Files.createDirectories(temporary.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a symbolic link. Skips the test if the file system does not support links. */
  static void makeLink(Path link, Path target) throws IOException {
    try {
      Files.createSymbolicLink(link, target);
    } catch (IOException | UnsupportedOperationException e) {
      // Create a plain file to rule out other causes. If this call succeeds, the link failed only
      // because the file system does not support links.
      Files.createFile(link);
      assumeThat(e).as("this file system supports symbolic links").isNull();
    }
  }

  static StorageOptions options(Path directory, List<Table> tables) {
    return new StorageOptions(directory, tables, MEMORY_BYTES_MAX, NativeLibraries.directory());
  }

  final StorageEngine open() {
    return open(directory(), TABLES);
  }

  final StorageEngine open(Path directory, List<Table> tables) {
    StorageEngine engine = backend().open(options(directory, tables));
    open.add(engine);
    return engine;
  }

  /** Closes an engine and removes it from the list of engines to close after the test. */
  final void close(StorageEngine engine) {
    open.remove(engine);
    engine.close();
  }

  static Bytes bytes(int... values) {
    byte[] array = new byte[values.length];
    for (int i = 0; i < array.length; i++) {
      array[i] = (byte) values[i];
    }
    return Bytes.of(array);
  }

  static Bytes noise(int length, long seed) {
    byte[] noise = new byte[length];
    new SplittableRandom(seed).nextBytes(noise);
    return Bytes.of(noise);
  }

  static Bytes text(String text) {
    return Bytes.utf8(text);
  }

  /** Formats a number as a key, so that the keys sort in numeric order. */
  static Bytes numbered(int number) {
    return text(String.format("%08d", number));
  }

  static Mutation put(Table table, String key, String value) {
    return new Mutation.Put(table, text(key), text(value));
  }

  static Mutation delete(Table table, String key) {
    return new Mutation.Delete(table, text(key));
  }

  static Mutation deleteRange(Table table, String from, String to) {
    return new Mutation.DeleteRange(table, text(from), text(to));
  }

  static void commit(StorageEngine engine, Mutation... batch) {
    engine.commit(List.of(batch));
  }

  /** The content of a table, as text. */
  static Map<String, String> content(StorageEngine engine, Table table) {
    try (StorageView view = engine.view()) {
      return content(view, table);
    }
  }

  static Map<String, String> content(StorageView view, Table table) {
    return drain(view.scan(table, Bytes.EMPTY, Bytes.EMPTY));
  }

  /** Returns the entries of a cursor in its order, with binary bytes escaped, and closes it. */
  static Map<String, String> drain(Cursor cursor) {
    Map<String, String> entries = new LinkedHashMap<>();
    try (cursor) {
      while (cursor.next()) {
        entries.put(cursor.key().toString(), cursor.value().toString());
      }
    }
    return entries;
  }

  static @Nullable Bytes get(StorageView view, Table table, Bytes key) {
    List<Bytes> found = new ArrayList<>();
    view.get(table, List.of(key), (position, value) -> found.add(value));
    return found.isEmpty() ? null : found.getFirst();
  }

  static @Nullable Bytes get(StorageEngine engine, Table table, Bytes key) {
    try (StorageView view = engine.view()) {
      return get(view, table, key);
    }
  }
}
