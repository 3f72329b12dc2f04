// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.index.IndexLoader;
import io.cairn.kernel.index.IndexRoot;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.ActsAs;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the in-memory state from an engine. Recovery reads the applied index, the revisions and
 * the registries, and builds the key index from the history of keys.
 *
 * <p>The history is divided into revision ranges, which the lanes load in parallel. The checksum of
 * every record is verified. Records beyond the stored revision belong to an entry that was only
 * partly flushed. They are removed, and the log delivers that entry again.
 */
@OnLane("caller")
public final class Recovery {
  /** The version of the layout that this class reads and writes. */
  public static final long FORMAT = 1;

  private static final int PARTS_PER_LANE = 4;

  /**
   * The recovered state.
   *
   * @param revision the store's revision
   * @param appliedIndex the last entry whose effects are included
   * @param appliedTerm that entry's term
   * @param compactRevision the replicated compact revision
   * @param compacted the compact revision up to which records have been freed on this member
   * @param index the key index
   */
  public record Recovered(
      long revision,
      long appliedIndex,
      long appliedTerm,
      long compactRevision,
      long compacted,
      IndexRoot index) {}

  private final StorageEngine engine;
  private final KeyIndex index;
  private final ReplicatedState.Registries registries;
  private final List<Lane> lanes;

  /** The state of {@link #readAhead}, which loads records before the rest of recovery runs. */
  private @Nullable Ahead ahead;

  private record Ahead(IndexLoader loader, HistoryPart part) {}

  /**
   * Creates a recovery that fills {@code index} and {@code registries}. Normally both must be
   * empty. The exception is an index that was loaded from an image. That index is already up to
   * date with the engine, so recovery reads no records.
   *
   * @param lanes the lanes that load parts of the history while the caller waits. If there are
   *     none, the caller's thread loads everything
   */
  public Recovery(
      StorageEngine engine,
      KeyIndex index,
      ReplicatedState.Registries registries,
      List<Lane> lanes) {
    this.engine = engine;
    this.index = index;
    this.registries = registries;
    this.lanes = List.copyOf(lanes);
  }

  /**
   * Loads the next batch of records early, while the engine is still being filled. This leaves less
   * work for {@link #run}.
   *
   * <p>This object must have been created with an empty list of lanes. The code that fills the
   * engine must write the records in order, and must not remove any. Once the engine is complete,
   * no record may be newer than the engine's stored revision.
   *
   * @param bytesMax the size limit of the batch; at least one record is read
   * @param witness the callback that is later passed to {@link #run(BiConsumer)}
   */
  public void readAhead(Bytes until, long bytesMax, BiConsumer<Bytes, Bytes> witness) {
    InvariantViolation.check(lanes.isEmpty(), "only one lane performs read-ahead");
    Ahead begun = ahead;
    if (begun == null) {
      IndexLoader loader = index.loader(1);
      begun = new Ahead(loader, new HistoryPart(0, Long.MAX_VALUE, loader, 0));
      ahead = begun;
    }
    try (StorageView view = engine.view()) {
      begun.part.loadSome(view, until, bytesMax, witness);
    }
  }

  /**
   * Loads the state.
   *
   * @param witness receives the key and the content of every record. If this recovery uses lanes,
   *     they call the witness concurrently. Otherwise the records arrive in key order
   * @throws StorageException if the engine fails, or a record is damaged
   * @throws IllegalStateException if the engine has a layout that this version does not read
   */
  @ActsAs("apply")
  public Recovered run(BiConsumer<Bytes, Bytes> witness) {
    try (StorageView view = engine.view()) {
      long format = number(view, Tables.FORMAT, 0);
      if (format == 0) {
        engine.commit(List.of(EngineFlusher.number(Tables.FORMAT, FORMAT)));
      } else if (format != FORMAT) {
        throw new IllegalStateException(
            "the storage has format "
                + format
                + "; this version reads format "
                + FORMAT
                + "; use the version that wrote it, or start with an empty directory");
      }
      long revision = number(view, Tables.REVISION, 1);
      registries.leases().load(view);
      registries.members().load(view);
      registries.alarms().load(view);
      registries.access().load(view);
      cutOffBeyond(view, revision);
      IndexRoot root =
          index.published().revision() == revision
              ? index.published()
              : load(view, revision, witness);
      return new Recovered(
          revision,
          number(view, Tables.APPLIED_INDEX, 0),
          number(view, Tables.APPLIED_TERM, 0),
          number(view, Tables.COMPACTION_FLOOR, -1),
          number(view, Tables.COMPACTED, -1),
          root);
    }
  }

  private static long number(StorageView view, Bytes key, long absent) {
    long[] number = {absent};
    view.get(
        Tables.META,
        List.of(key),
        (position, value) -> {
          if (value.length() != Long.BYTES) {
            throw new StorageException.Damaged(
                "'" + key + "' in table 'meta' has " + value.length() + " bytes instead of 8");
          }
          number[0] = value.asByteBuffer().getLong();
        });
    return number[0];
  }

  private void cutOffBeyond(StorageView view, long revision) {
    Bytes from = RevisionKey.firstOf(revision + 1);
    boolean any;
    try (Cursor cursor = view.scan(Tables.REVISIONS, from, Bytes.EMPTY)) {
      any = cursor.next();
    }
    if (any) {
      engine.commit(
          List.of(
              new Mutation.DeleteRange(
                  Tables.REVISIONS, from, RevisionKey.firstOf(Long.MAX_VALUE))));
    }
  }

  private IndexRoot load(StorageView view, long revision, BiConsumer<Bytes, Bytes> witness) {
    Ahead begun = ahead;
    if (begun != null) {
      return load(view, revision, witness, begun.loader, List.of(begun.part));
    }
    StoredRevisions stored = new StoredRevisions(view, revision);
    long first = stored.firstFrom(0);
    int count = first >= revision ? 1 : Math.max(1, lanes.size() * PARTS_PER_LANE);
    IndexLoader loader = index.loader(count);
    List<HistoryPart> parts = new ArrayList<>();
    long[] bounds = loader.divide(first, revision, stored);
    for (int i = 0; i < count; i++) {
      parts.add(new HistoryPart(bounds[i], bounds[i + 1], loader, i));
    }
    return load(view, revision, witness, loader, parts);
  }

  private IndexRoot load(
      StorageView view,
      long revision,
      BiConsumer<Bytes, Bytes> witness,
      IndexLoader loader,
      List<HistoryPart> parts) {
    if (!lanes.isEmpty()) {
      onLanes(parts, part -> part.loadConcurrently(view, witness));
    }
    parts.forEach(part -> part.load(view, witness));
    return loader.finish(revision);
  }

  /** Runs {@code work} for each revision range in {@code parts}, in parallel on the lanes. */
  private void onLanes(List<HistoryPart> parts, Consumer<HistoryPart> work) {
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (int i = 0; i < parts.size(); i++) {
      HistoryPart part = parts.get(i);
      running.add(runOn(lanes.get(i % lanes.size()), () -> work.accept(part)));
    }
    await(running);
  }

  private static CompletableFuture<Void> runOn(Lane lane, Runnable work) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    lane.execute(() -> {
      try {
        work.run();
        done.complete(null);
      } catch (RuntimeException failure) {
        // Report the failure to the thread that is starting the member, instead of throwing it on
        // the lane.
        done.completeExceptionally(failure);
      }
    });
    return done;
  }

  /** Waits for all tasks, even if one has failed, because the others still use the engine view. */
  private static void await(List<CompletableFuture<Void>> running) {
    @Nullable RuntimeException failure = null;
    for (CompletableFuture<Void> part : running) {
      try {
        part.join();
      } catch (CompletionException failed) {
        failure = failed.getCause() instanceof RuntimeException cause ? cause : failed;
      }
    }
    if (failure != null) {
      throw failure;
    }
  }

  /** The view may have records after {@code newest}, which do not count. */
  private record StoredRevisions(StorageView view, long newest) implements IndexLoader.Revisions {
    @Override
    public long firstFrom(long revision) {
      Bytes from = revision == 0 ? Bytes.EMPTY : RevisionKey.firstOf(revision);
      long found = first(view.scan(Tables.REVISIONS, from, Bytes.EMPTY), newest);
      return Math.min(newest, Math.max(revision, found));
    }

    @Override
    public long lastBefore(long revision) {
      return first(
          view.scanReverse(Tables.REVISIONS, Bytes.EMPTY, RevisionKey.firstOf(revision)), 0);
    }

    private static long first(Cursor records, long otherwise) {
      try (records) {
        return records.next() ? HistoryPart.revisionOf(records.key()).main() : otherwise;
      }
    }
  }
}
