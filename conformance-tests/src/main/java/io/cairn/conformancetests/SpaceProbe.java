// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests;

import static io.cairn.conformancetests.StorageSuite.noise;
import static io.cairn.conformancetests.StorageSuite.numbered;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.conformancetests.explore.Contents;
import io.cairn.conformancetests.internal.Scratch;
import io.cairn.conformancetests.report.BrokenRule;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Finds out whether an engine's size levels off without {@code reclaim} (S10).
 *
 * <p>Engines differ in how much garbage they keep, and for how long, so no fixed size is demanded.
 * An engine passes once it holds only a small share of what was written, or if it hardly grows
 * while the written bytes double.
 */
final class SpaceProbe {
  /** How long an engine may take to clean in the background. */
  static final String SECONDS = "cairn.space.seconds";

  private static final long MIB = 1 << 20;
  private static final int MEBIBYTES_MIN = 24;
  private static final long FIRST_PERIOD = 128 * MIB;
  private static final int SHARE = 8;
  private static final Duration BETWEEN_LOOKS = Duration.ofMillis(200);

  /** A read ends by itself, so an engine may wait for it. */
  private static final long READ_MILLIS = 300;

  /** The ways in which entries become garbage. */
  enum Turnover {
    RANGE_DELETIONS,
    DELETIONS_BESIDE_OVERLAPPING_VIEWS,
    OVERWRITES
  }

  private record Size(long allocated, long files) {
    static final Size NONE = new Size(0, 0);

    Size max(Size other) {
      return new Size(Math.max(allocated, other.allocated), Math.max(files, other.files));
    }

    boolean isWithin(long slack, Size other) {
      return allocated <= other.allocated + slack && files <= other.files + slack;
    }

    @Override
    public String toString() {
      return "%d MiB allocated and %d MiB in files".formatted(allocated / MIB, files / MIB);
    }
  }

  private final StorageEngine engine;
  private final Path directory;
  private final Turnover turnover;
  private final SplittableRandom random = new SplittableRandom(10);
  private Contents expected = Contents.EMPTY;
  private Size peak = Size.NONE;
  private long written;
  private int rounds;
  private Runnable endRead = () -> {};

  SpaceProbe(StorageEngine engine, Path directory, Turnover turnover) {
    this.engine = engine;
    this.directory = directory;
    this.turnover = turnover;
  }

  /** Returns a description of the load that the engine needed to pass. */
  String requireThatSizeLevelsOff() {
    boolean levelsOff;
    try {
      levelsOff =
          becomesSmallBefore(FIRST_PERIOD) || staysLevel(patience()) || staysLevel(Duration.ZERO);
    } finally {
      endRead.run();
    }
    String load =
        "%d MiB of puts with %s leave %s"
            .formatted(
                written / MIB, turnover.name().toLowerCase(Locale.ROOT).replace('_', ' '), size());
    if (!levelsOff) {
      throw new BrokenRule(
          StorageRules.S10,
          ("%s, although only about 1 MiB is live.\n"
                  + "The size must level off without reclaim, which the server calls only for an"
                  + " operator.\n"
                  + "It kept growing, also after a pause of %d s (-D%s).")
              .formatted(load, patience().toSeconds(), SECONDS));
    }
    assertThat(Contents.of(engine, StorageSuite.TABLES).findDifference(expected))
        .as("an entry that has changed while space was reused")
        .isEmpty();
    return load;
  }

  /** What the engine must hold. */
  Contents expected() {
    return expected;
  }

  static Duration patience() {
    return Duration.ofSeconds(Long.getLong(SECONDS, 60));
  }

  /** Waits for the engine's own cleaning. The barriers let it release files, as a server's do. */
  static boolean await(StorageEngine engine, Duration limit, BooleanSupplier isClean) {
    long start = System.nanoTime();
    while (!isClean.getAsBoolean()) {
      if (System.nanoTime() - start >= limit.toNanos()) {
        return false;
      }
      new CompletableFuture<>()
          .completeOnTimeout(true, BETWEEN_LOOKS.toMillis(), TimeUnit.MILLISECONDS)
          .join();
      engine.barrier();
    }
    return true;
  }

  private boolean staysLevel(Duration pause) {
    Size before = peak;
    long slack = written / SHARE;
    return becomesSmallBefore(2 * written)
        || await(engine, pause, () -> size().isWithin(slack, before));
  }

  private boolean becomesSmallBefore(long bytes) {
    while (written < bytes) {
      List<Mutation> batch = nextRound();
      expected = expected.after(batch);
      engine.commit(batch);
      engine.barrier();
      if (turnover == Turnover.DELETIONS_BESIDE_OVERLAPPING_VIEWS) {
        replaceRead();
      } else {
        engine.view().close();
      }
      Size size = size();
      peak = peak.max(size);
      if (written >= Effort.scale(MEBIBYTES_MIN) * MIB
          && size.isWithin(written / SHARE, Size.NONE)) {
        return true;
      }
    }
    return false;
  }

  /** Opens a view before it closes the previous one, as the readers of a busy server do. */
  private void replaceRead() {
    StorageView view = engine.view();
    var end = new CompletableFuture<>().completeOnTimeout(true, READ_MILLIS, TimeUnit.MILLISECONDS);
    CompletableFuture<Void> closed = end.thenRun(view::close);
    Runnable endPrevious = endRead;
    endRead =
        () -> {
          end.complete(true);
          closed.join();
        };
    endPrevious.run();
  }

  /** Replaces about 1 MiB in values of 16 bytes to 128 KiB, and adds a small entry that stays. */
  private List<Mutation> nextRound() {
    int count = 72;
    Table table = turnover == Turnover.OVERWRITES ? StorageSuite.ANY : StorageSuite.ASCENDING;
    int kept = ++rounds * (count + 1);
    int first = turnover == Turnover.OVERWRITES ? 0 : kept + 1;
    List<Mutation> batch = new ArrayList<>();
    batch.add(new Mutation.Put(table, numbered(kept), noise(40, kept)));
    for (int i = 0; i < count; i++) {
      int length = (int) Math.pow(2, random.nextDouble(4, 17));
      written += length;
      batch.add(new Mutation.Put(table, numbered(first + i), noise(length, random.nextLong())));
      if (turnover == Turnover.DELETIONS_BESIDE_OVERLAPPING_VIEWS) {
        batch.add(new Mutation.Delete(table, numbered(kept - count + i)));
      }
    }
    if (turnover == Turnover.RANGE_DELETIONS) {
      batch.add(new Mutation.DeleteRange(table, numbered(kept - count), numbered(kept)));
    }
    return batch;
  }

  private Size size() {
    return new Size(engine.size().allocatedBytes(), Scratch.bytesIn(directory));
  }
}
