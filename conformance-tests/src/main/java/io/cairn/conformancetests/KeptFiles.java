// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.report.Remark;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.TestReporter;

/**
 * Keeps the files of one build of a backend in a zip file, and opens those of all builds (S14).
 *
 * <p>A zip file has the directory of an engine that was closed, and a copy from before the close,
 * as a kill leaves it. Authors keep these for years, so the names and the batches must not change.
 */
final class KeptFiles {
  /** The zip file of this build. Those of earlier builds are in the same directory. */
  static final String PROPERTY = "cairn.kept";

  private static final String CLOSED = "closed";
  private static final String KILLED = "killed";
  private static final Table ANY = new Table("any", Table.KeyOrder.ANY);
  private static final Table LOG = new Table("log", Table.KeyOrder.ASCENDING);
  private static final List<Table> TABLES = List.of(ANY, LOG);
  private static final int BATCHES = 4;

  private final StorageBackend backend;
  private final Path scratch;

  KeptFiles(StorageBackend backend, Path scratch) {
    this.backend = backend;
    this.scratch = scratch;
  }

  /** Opens each zip file in the directory of {@code own}, and writes that one if it is missing. */
  void examine(Path own, TestReporter reporter) throws IOException {
    Path directory = Files.createDirectories(own.toAbsolutePath().getParent());
    List<Path> kept;
    try (Stream<Path> files = Files.list(directory)) {
      kept = files.filter(file -> file.toString().endsWith(".zip")).sorted().toList();
    }
    for (Path zip : kept) {
      requireReadable(
          zip,
          "the files in '%s' cannot be used. Keep the format readable, or delete that zip file if no store was made by its build"
              .formatted(zip));
    }
    if (kept.isEmpty()) {
      Remark.NOT_TRIED.publish(reporter, "files of an earlier build (none was kept yet)");
    }
    if (Files.notExists(own)) {
      Path zip = write();
      requireReadable(zip, "this build cannot use a copy of its own files, so none is kept");
      Files.copy(zip, own);
      Remark.EXAMINED.publish(reporter, "the files of this build are kept in '" + own + "'");
    }
  }

  private Path write() throws IOException {
    Path both = Files.createTempDirectory(scratch, "written");
    Path directory = Files.createDirectory(both.resolve(CLOSED));
    try (StorageEngine engine = open(directory, TABLES)) {
      for (int i = 0; i < BATCHES; i++) {
        engine.commit(batch(i));
        engine.barrier();
        if (i == 1) {
          engine.reclaim();
        }
      }
      copyAtRest(directory, both.resolve(KILLED));
    }
    Path zip = both.resolveSibling(both.getFileName() + ".zip");
    try (ZipOutputStream out = new ZipOutputStream(Files.newOutputStream(zip));
        Stream<Path> files = Files.walk(both)) {
      for (Path file : files.skip(1).sorted().toList()) {
        String name = both.relativize(file).toString().replace(File.separatorChar, '/');
        out.putNextEntry(new ZipEntry(Files.isDirectory(file) ? name + "/" : name));
        if (!Files.isDirectory(file)) {
          Files.copy(file, out);
        }
      }
    }
    return zip;
  }

  /** A copy during a background merge could be a state that no crash leaves. */
  private static void copyAtRest(Path directory, Path copy) throws IOException {
    while (true) {
      Map<Path, Long> before = Scratch.fileSizes(directory);
      Scratch.copy(directory, copy);
      if (before.equals(Scratch.fileSizes(directory))) {
        return;
      }
      Scratch.delete(copy);
    }
  }

  private void requireReadable(Path zip, String otherwise) throws IOException {
    Path both = unpack(zip);
    for (String state : List.of(CLOSED, KILLED)) {
      try {
        upgrade(both.resolve(state));
      } catch (RuntimeException | AssertionError e) {
        throw new AssertionError("%s\nin the directory '%s': %s".formatted(otherwise, state, e), e);
      }
    }
  }

  /** A later server may also bring a new table. Old and new files must then work together. */
  private void upgrade(Path directory) {
    List<Table> tables = List.of(ANY, LOG, new Table("added", Table.KeyOrder.ANY));
    Contents expected =
        Contents.EMPTY.after(
            IntStream.range(0, BATCHES).boxed().flatMap(i -> batch(i).stream()).toList());
    for (int i = BATCHES; i <= BATCHES + 2; i++) {
      try (StorageEngine engine = open(directory, tables)) {
        Optional<String> difference = Contents.of(engine, tables).findDifference(expected);
        if (difference.isPresent()) {
          throw new AssertionError("at open %d, %s".formatted(i - BATCHES + 1, difference.get()));
        }
        engine.commit(batch(i));
        engine.barrier();
        expected = expected.after(batch(i));
        if (i > BATCHES) {
          engine.reclaim();
        }
      }
    }
  }

  private Path unpack(Path zip) throws IOException {
    Path both = Files.createTempDirectory(scratch, "kept");
    try (ZipFile in = new ZipFile(zip.toFile())) {
      for (ZipEntry entry : in.stream().toList()) {
        Path file = both.resolve(entry.getName()).normalize();
        if (!file.startsWith(both.normalize())) {
          throw new ZipException("the entry '" + entry + "' leads out of its directory");
        }
        Files.createDirectories(entry.isDirectory() ? file : file.getParent());
        if (!entry.isDirectory()) {
          Files.copy(in.getInputStream(entry), file);
        }
      }
    } catch (ZipException e) {
      throw new IOException("'" + zip + "' is not a zip file that the kit has written", e);
    }
    return both;
  }

  /** Has each kind of mutation, and lengths that need one, two and three bytes. */
  private static List<Mutation> batch(int number) {
    Random random = new Random(number); // Its algorithm is specified, so it never changes.
    List<Mutation> batch = new ArrayList<>();
    int serial = 10 * number;
    for (int length : List.of(0, 1, 127, 300, 5000, number % 2 == 0 ? 9 : 70_000)) {
      byte[] value = new byte[length];
      random.nextBytes(value);
      // The longest value can be compressed, which also keeps the zip file small.
      Arrays.fill(value, Math.min(length, 5000), length, (byte) 'v');
      batch.add(new Mutation.Put(LOG, key(serial, 2), Bytes.of(value)));
      batch.add(new Mutation.Put(ANY, key(serial++, 1 + length % 255), Bytes.of(value)));
    }
    batch.add(new Mutation.Put(ANY, key(255, 255), key(number, 4)));
    if (number > 0) {
      batch.add(new Mutation.Delete(ANY, key(10 * number - 9, 2)));
      batch.add(new Mutation.DeleteRange(LOG, key(10 * number - 8, 1), key(10 * number - 6, 1)));
    }
    return batch;
  }

  private static Bytes key(int value, int length) {
    byte[] key = new byte[length];
    Arrays.fill(key, (byte) value);
    return Bytes.of(key);
  }

  private StorageEngine open(Path directory, List<Table> tables) {
    return backend.open(StorageSuite.options(directory, tables));
  }
}
