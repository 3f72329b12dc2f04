// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.internal.Scale;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Fills a new engine from a snapshot, a backup or another engine. It bounds the size of each batch,
 * and the amount of data that is not durable yet.
 */
@OnLane("caller")
public final class BulkLoader {
  private static final int BATCH_ROWS = 10_000;

  /** A larger batch would outlive young collections, and leave the processor's cache. */
  private static final long BATCH_BYTES = 1 << 20;

  private static final long BARRIER_BYTES = 64 << 20;

  /** Receives the number of rows so far, and the size of their keys and values. */
  @FunctionalInterface
  public interface Progress {
    void at(long rows, long bytes);
  }

  /** Where the rows go: {@code commit} stores a batch, and {@code barrier} makes all durable. */
  public record Target(Consumer<List<Mutation>> commit, Runnable barrier) {
    public static Target of(StorageEngine engine) {
      return new Target(engine::commit, engine::barrier);
    }
  }

  private final Target target;
  private final Progress progress;
  private final int batchRows = Scale.count(BATCH_ROWS);
  private final long batchBytes = Scale.bytes(BATCH_BYTES);
  private List<Mutation> batch = new ArrayList<>();
  private long rows;
  private long bytes;
  private long committedBytes;
  private long durableBytes;

  public BulkLoader(Target target, Progress progress) {
    this.target = target;
    this.progress = progress;
  }

  /** Queues a row, and commits the batch if it is full. */
  public void add(Mutation row) {
    queue(row);
    if (batch.size() >= batchRows || bytes - committedBytes >= batchBytes) {
      commit();
    }
  }

  /** Queues a row for the next {@link #commit}, however large that batch becomes. */
  void queue(Mutation row) {
    batch.add(row);
    rows++;
    if (row instanceof Mutation.Put put) {
      bytes += put.key().length() + (long) put.value().length();
    }
  }

  /** Commits the queued rows atomically. */
  void commit() {
    if (!batch.isEmpty()) {
      target.commit().accept(batch);
      batch = new ArrayList<>();
      committedBytes = bytes;
      progress.at(rows, bytes);
    }
    if (bytes - durableBytes >= Scale.bytes(BARRIER_BYTES)) {
      target.barrier().run();
      durableBytes = bytes;
    }
  }

  /** Commits the queued rows, and makes all rows durable. */
  public void finish() {
    commit();
    target.barrier().run();
  }

  public long rows() {
    return rows;
  }

  public long bytes() {
    return bytes;
  }
}
