// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static io.cairn.conformancetests.StorageSuite.ASCENDING;
import static io.cairn.conformancetests.StorageSuite.OTHER;
import static io.cairn.conformancetests.StorageSuite.noise;
import static io.cairn.conformancetests.StorageSuite.numbered;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.conformancetests.report.Remark;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageBackend;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageOptions;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.TestReporter;

/**
 * Damages an entry in the files of an engine (S6, S8). The probe finds the entry by its random
 * content, so it needs no knowledge of the format. Unless the backend has checksums, it changes
 * only keys and values, so that a flipped bit cannot hit a native pointer.
 */
final class DamageProbe {
  private static final int COMMITS = 8;
  private static final int VALUE_BYTES = 20_000;
  private static final int KEY_BYTES = 24;
  private static final int SOUGHT_BYTES = 12;
  private static final long MEMORY_BYTES = 1 << 20;
  private static final List<Bytes> KEYS =
      IntStream.range(0, COMMITS).mapToObj(DamageProbe::key).toList();

  /** Follows the examined keys, and gives a reclaim something to remove. */
  private static final Bytes SPARE_KEY = key(COMMITS);

  private static final Contents WRITTEN =
      Contents.EMPTY.after(IntStream.range(0, COMMITS).mapToObj(DamageProbe::put).toList());

  /** What happens to the files that hold the entry of one commit. */
  enum Harm {
    EARLY_BIT_FLIPS(0),
    KEY_BIT_FLIPS(1),
    LATE_BIT_FLIPS(COMMITS - 2),
    FILE_IS_TRUNCATED(COMMITS - 2),
    FILE_IS_EMPTIED(COMMITS - 2);

    private final int commit;

    Harm(int commit) {
      this.commit = commit;
    }
  }

  /** The ways to read an entry, each of which may have its own code. */
  enum Read {
    SCAN,
    SCAN_REVERSE,
    GET
  }

  private interface Change {
    void apply(FileChannel file, long soughtAt) throws IOException;
  }

  private final StorageBackend backend;
  private final Path directory;
  private final TestReporter reporter;

  DamageProbe(StorageBackend backend, Path directory, TestReporter reporter) {
    this.backend = backend;
    this.directory = directory;
    this.reporter = reporter;
  }

  /** Damages the files of a closed engine. */
  void examine(Harm harm) throws IOException {
    write(List.of());
    if (damage(harm)) {
      // The first open must neither keep the lock nor remove the evidence.
      for (Read how : Read.values()) {
        reopenAndRead(how, "after the damage")
            .filter(found -> harm == Harm.FILE_IS_TRUNCATED)
            .filter(found -> found.findDifference(Contents.EMPTY).isEmpty())
            .ifPresent(_ -> {
              throw new AssertionError("the engine takes a truncated file for an empty store");
            });
      }
    }
  }

  /** Damages a value that the open engine has not read since it has filled its cache. */
  void examineWhileOpen(Read how) throws IOException {
    write(
        IntStream.range(0, (int) (2 * MEMORY_BYTES / VALUE_BYTES))
            .<Mutation>mapToObj(
                i -> new Mutation.Put(OTHER, numbered(i), noise(VALUE_BYTES, 100 + i)))
            .toList());
    try (StorageEngine engine = open()) {
      var _ = Contents.of(engine, List.of(OTHER));
      if (damage(Harm.EARLY_BIT_FLIPS)) {
        judge(read(engine, how), how, "after damage to the files of the open engine");
      }
    } catch (StorageException.Damaged e) {
      requirePlace(e);
    } catch (StorageException.Refused _) {
      // A background thread has found the damage.
    }
  }

  /** A reclaim that copies a damaged value must not give it a valid checksum. */
  void examineReclaim() throws IOException {
    write(List.of(put(COMMITS)));
    try (StorageEngine engine = open()) {
      if (!damage(Harm.EARLY_BIT_FLIPS)) {
        return;
      }
      StorageSuite.commit(engine, new Mutation.Delete(ASCENDING, SPARE_KEY));
      engine.barrier();
      engine.reclaim();
    } catch (StorageException.Damaged e) {
      requirePlace(e);
    } catch (StorageException.Refused _) {
      // A background thread has found the damage.
    }
    var _ = reopenAndRead(Read.SCAN, "after damage to an open engine, a reclaim and a reopen");
  }

  /**
   * Damages this many bytes around an early key, one at a time, where an engine keeps lengths and
   * types. A log or a list of files must not take such a record for its torn end.
   */
  void examineFraming(int bytes) throws IOException {
    write(List.of());
    for (int i = 0; i < bytes; i++) {
      int offset = i % 2 == 0 ? -1 - i / 2 : KEY_BYTES + i / 2;
      Path copy = Scratch.copy(directory, directory.resolveSibling("framing" + i));
      DamageProbe trial = new DamageProbe(backend, copy, reporter);
      if (trial.damage(key(1), (file, at) -> flip(file, at - KEY_BYTES / 2 + offset, 0x80))) {
        var _ =
            trial.reopenAndRead(
                Read.SCAN, "after damage %d bytes from the start of a key".formatted(offset));
      }
    }
  }

  /** Returns what was read, unless the engine has reported the damage. */
  private Optional<Contents> reopenAndRead(Read how, String when) {
    try (StorageEngine engine = open()) {
      Contents found = read(engine, how);
      judge(found, how, when);
      return Optional.of(found);
    } catch (StorageException.Damaged e) {
      requirePlace(e);
      return Optional.empty();
    }
  }

  private void judge(Contents found, Read how, String when) {
    found
        .findDifference(WRITTEN)
        .ifPresent(difference -> {
          if (backend.descriptor().offers(StorageBackend.CHECKSUMS)) {
            throw new BrokenRule(
                StorageRules.S6,
                "the backend declares checksums, but %s, a %s reports no error, and %s"
                    .formatted(when, how, difference));
          }
          Remark.CAVEAT.publish(reporter, "the engine does not detect all damage to its files");
        });
  }

  private void requirePlace(StorageException.Damaged e) {
    assertThat(e.getMessage()).containsAnyOf(directory.toString(), ASCENDING.name());
  }

  private static Contents read(StorageEngine engine, Read how) {
    List<Mutation> found = new ArrayList<>();
    try (StorageView view = engine.view()) {
      if (how == Read.GET) {
        view.get(
            ASCENDING,
            KEYS,
            (at, value) -> found.add(new Mutation.Put(ASCENDING, KEYS.get(at), value)));
      } else {
        try (Cursor cursor =
            how == Read.SCAN
                ? view.scan(ASCENDING, Bytes.EMPTY, SPARE_KEY)
                : view.scanReverse(ASCENDING, Bytes.EMPTY, SPARE_KEY)) {
          while (cursor.next()) {
            found.add(new Mutation.Put(ASCENDING, cursor.key(), cursor.value()));
          }
        }
      }
    } catch (StorageException.Damaged e) {
      assertThat(e.getSuppressed())
          .as("the failures of closing a cursor or a view after a failed read")
          .isEmpty();
      throw e;
    }
    return Contents.EMPTY.after(found);
  }

  private void write(List<Mutation> more) {
    try (StorageEngine engine = open()) {
      for (int i = 0; i < COMMITS; i++) {
        StorageSuite.commit(engine, put(i));
        engine.barrier();
      }
      engine.commit(more);
      engine.barrier();
    }
  }

  private boolean damage(Harm harm) throws IOException {
    boolean damaged =
        damage(
            harm == Harm.KEY_BIT_FLIPS ? key(harm.commit) : noise(VALUE_BYTES, harm.commit),
            switch (harm) {
              case EARLY_BIT_FLIPS, KEY_BIT_FLIPS, LATE_BIT_FLIPS ->
                  (file, at) -> flip(file, at, 1);
              case FILE_IS_TRUNCATED -> FileChannel::truncate;
              case FILE_IS_EMPTIED -> (file, _) -> file.truncate(0);
            });
    if (!damaged) {
      Remark.NOT_TRIED.publish(reporter, "damaged values (the files do not show them)");
    }
    return damaged;
  }

  /** Changes each file that holds {@code target} in place, as it may be mapped. */
  private boolean damage(Bytes target, Change change) throws IOException {
    boolean damaged = false;
    for (Path path : Scratch.fileSizes(directory).keySet()) {
      try {
        int at = find(target, Files.readAllBytes(path));
        if (at >= 0) {
          try (FileChannel file = FileChannel.open(path, READ, WRITE)) {
            change.apply(file, at);
          }
          damaged = true;
        }
      } catch (NoSuchFileException _) {
        // An open engine has merged the file since it was listed.
      }
    }
    return damaged;
  }

  /** Returns where the middle of {@code target} is, or -1. */
  private static int find(Bytes target, byte[] content) {
    Bytes middle = target.slice(target.length() / 2, target.length() / 2 + SOUGHT_BYTES);
    return com.google.common.primitives.Bytes.indexOf(content, middle.toByteArray());
  }

  private static void flip(FileChannel file, long at, int bit) throws IOException {
    ByteBuffer one = ByteBuffer.allocate(1);
    if (at >= 0 && file.read(one, at) == 1) {
      file.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ bit)}), at);
    }
  }

  private static Mutation put(int commit) {
    return new Mutation.Put(ASCENDING, key(commit), noise(VALUE_BYTES, commit));
  }

  private static Bytes key(int commit) {
    byte[] key = noise(KEY_BYTES, -1L - commit).toByteArray();
    key[0] = (byte) commit;
    return Bytes.of(key);
  }

  private StorageEngine open() {
    return backend.open(
        new StorageOptions(
            directory, StorageSuite.TABLES, MEMORY_BYTES, NativeLibraries.directory()));
  }
}
