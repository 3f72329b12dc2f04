// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.snapshot;

import io.cairn.kernel.apply.ReceivedState;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.consensus.AppliedPoint;
import io.cairn.spi.consensus.SnapshotSink;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.storage.Table;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives a snapshot from another member into a new engine, which exists alongside the engine in
 * use.
 *
 * <p>Each snapshot part is written in one commit, which also updates a row with the progress of the
 * transfer. After a crash, an engine recovers all commits up to some point and none after it (S4).
 * The progress row therefore always matches the stored records.
 */
@OnLane("snapshot")
final class IncomingSnapshot implements SnapshotSink {
  /**
   * The key in {@link Tables#META} under which the transfer's progress is stored. The row is
   * deleted when the snapshot is complete.
   */
  static final Bytes RECEIVING = Bytes.utf8("receiving");

  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  private final Destination transfers;
  private final Consumer<ReceivedState> installation;

  private StorageEngine engine;
  private BulkLoader rows;
  private ResumePoint progress;

  /**
   * The kind of the most recently received snapshot part. Parts must arrive in order of kind, so
   * this number never decreases.
   */
  private int stage;

  /**
   * The sender lists the records that it still has, and the received records are checked against
   * that list. All records below this key have been checked.
   */
  private Bytes compared = Bytes.EMPTY;

  private boolean survivorsOpen;
  private boolean tablesCleared;
  private PartFormat.@Nullable End end;

  /**
   * The loader that builds the key index as records arrive, or null if no records have been loaded.
   */
  private @Nullable SnapshotLoader builder;

  private @Nullable ReceivedState received;

  private NextEngine.Remains remains = NextEngine.Remains.KEPT;

  /** Whether the engine has been installed or given up. */
  private boolean hasEnded;

  /**
   * Continues a snapshot transfer into {@code engine}. The data already in the engine is described
   * by {@code progress}.
   */
  IncomingSnapshot(
      Destination transfers,
      Consumer<ReceivedState> installation,
      StorageEngine engine,
      ResumePoint progress) {
    this.transfers = transfers;
    this.installation = installation;
    this.engine = engine;
    this.rows = new BulkLoader(BulkLoader.Target.of(engine), (_, _) -> {});
    this.progress = progress;
  }

  @Override
  public Bytes resumeFrom() {
    return progress.last().isEmpty() ? Bytes.EMPTY : progress.encode();
  }

  @Override
  public void accept(Bytes part) {
    try {
      take(part);
    } catch (StorageException failure) {
      // After a failure, the engine refuses all further work (S7).
      remains = remainsOf(failure);
      throw failure;
    }
    if (stage == PartFormat.RECORDS) {
      readAhead();
    }
  }

  /**
   * Decides what happens to the receiving engine after a failure. If the disk is full, the received
   * data is deleted at once, because the member's own log and engine need the space. After any
   * other failure, the data is kept so that the next transfer can resume.
   */
  private static NextEngine.Remains remainsOf(StorageException failure) {
    return failure instanceof StorageException.Full
        ? NextEngine.Remains.FULL
        : NextEngine.Remains.CLOSED;
  }

  private void take(Bytes part) {
    WireCursor in = PartFormat.open(part);
    int kind = (int) in.varint();
    if (stage == 0 ? kind != PartFormat.BEGIN : kind < stage || kind == PartFormat.BEGIN) {
      throw in.malformed(
          "a snapshot part of kind " + kind + " cannot follow a snapshot part of kind " + stage);
    }
    if (survivorsOpen && kind != PartFormat.SURVIVORS) {
      throw in.malformed("the list of records that survived compaction is missing");
    }
    switch (kind) {
      case PartFormat.BEGIN -> begin(PartFormat.Begin.decode(in));
      case PartFormat.RECORDS -> records(in);
      case PartFormat.SURVIVORS -> survivors(in);
      case PartFormat.TABLE -> table(in);
      case PartFormat.END -> {
        if (end != null) {
          throw in.malformed("a part arrived after the end of the snapshot");
        }
        end = PartFormat.End.decode(in);
      }
      default -> throw in.malformed("unknown snapshot part type '" + kind + "'");
    }
    stage = kind;
  }

  @Override
  public AppliedPoint complete() {
    PartFormat.End sent = end;
    if (sent == null || received != null) {
      throw new IllegalStateException("the snapshot is incomplete, or was already completed");
    }
    // If any step below fails, discard the engine: a retry with the same data would fail again.
    remains = NextEngine.Remains.DISCARDED;
    requireSame(sent.numbers());
    ReceivedState built = builder().complete(sent);
    builder = null;
    received = built;
    try {
      rows.add(new Mutation.Delete(Tables.META, RECEIVING));
      rows.finish();
    } catch (StorageException.Full full) {
      remains = NextEngine.Remains.FULL;
      throw full;
    }
    transfers.home().completeNext(sent.numbers().appliedIndex());
    return new AppliedPoint(
        sent.numbers().appliedIndex(),
        sent.numbers().appliedTerm(),
        built.registries().members().membership().configuration());
  }

  @Override
  @OnLane("apply")
  public void install() {
    ReceivedState complete = received;
    if (complete == null) {
      throw new IllegalStateException("cannot install an incomplete snapshot");
    }
    hasEnded = true;
    received = null;
    installation.accept(complete);
  }

  @Override
  public void close() {
    if (endOnce()) {
      transfers.abandon(engine, remains);
    }
  }

  /**
   * Ends a transfer that a failed member has left open. The files stay, because the log may have
   * recorded the snapshot.
   */
  @OnLane("caller")
  void release() {
    if (endOnce()) {
      engine.close();
    }
  }

  /** Frees the index. Returns false if the transfer had already ended. */
  private boolean endOnce() {
    if (hasEnded) {
      return false;
    }
    hasEnded = true;
    ReceivedState built = received;
    received = null;
    if (built != null) {
      built.store().index().close();
    }
    discardIndex();
    return true;
  }

  private void begin(PartFormat.Begin begin) {
    discardIndex();
    if (begin.cluster() != transfers.cluster()) {
      throw new IllegalArgumentException(
          "the snapshot belongs to cluster %x, but this member belongs to cluster %x"
              .formatted(begin.cluster(), transfers.cluster()));
    }
    Bytes resumeAfter = begin.resumeAfter();
    if (resumeAfter == null) {
      if (!progress.last().isEmpty()) {
        engine = transfers.openAnew(engine);
        rows = new BulkLoader(BulkLoader.Target.of(engine), (_, _) -> {});
      }
      progress = new ResumePoint(begin.cluster(), begin.sender(), -1, 0, Bytes.EMPTY);
    } else if (resumeAfter.equals(progress.last())) {
      progress =
          new ResumePoint(
              begin.cluster(),
              begin.sender(),
              progress.compactRevision(),
              progress.revision(),
              progress.last());
    } else {
      throw new IllegalArgumentException("the sender resumed the transfer at the wrong record");
    }
  }

  private void records(WireCursor in) {
    long compactRevision = Math.max(progress.compactRevision(), in.varint());
    long revision = Math.max(progress.revision(), in.varint());
    PartFormat.Keys keys = new PartFormat.Keys();
    Bytes last = progress.last();
    while (in.hasMore()) {
      RevisionKey place = keys.read(in);
      Bytes key = place.encode();
      if (key.compareTo(last) <= 0 || place.main() > revision) {
        throw in.malformed("the records are out of order");
      }
      last = key;
      rows.queue(new Mutation.Put(Tables.REVISIONS, key, RECORDS.seal(key, in.bytes())));
    }
    ResumePoint next =
        new ResumePoint(progress.cluster(), progress.sender(), compactRevision, revision, last);
    rows.queue(receiving(next));
    rows.commit();
    progress = next;
  }

  private void readAhead() {
    try {
      builder().readAhead(OutgoingSnapshot.keyAfter(progress.last()));
    } catch (RuntimeException unreadable) {
      // Discard the engine, because the next attempt would fail in the same way.
      remains = NextEngine.Remains.DISCARDED;
      throw unreadable;
    }
  }

  private void survivors(WireCursor in) {
    if (stage == PartFormat.SURVIVORS && !survivorsOpen) {
      throw in.malformed("the list of records that survived compaction continues after its end");
    }
    Bytes until = in.bytes();
    boolean lastOnes = in.bool();
    WireCursor listed = new WireCursor(in.bytes());
    PartFormat.Keys keys = new PartFormat.Keys();
    try (StorageView view = engine.view();
        Cursor held = view.scan(Tables.REVISIONS, compared, until)) {
      while (listed.hasMore()) {
        Bytes key = keys.read(listed).encode();
        boolean found = false;
        while (!found && held.next() && held.key().compareTo(key) <= 0) {
          found = held.key().equals(key);
          if (!found) {
            remove(held.key());
          }
        }
        if (!found) {
          remains = NextEngine.Remains.DISCARDED;
          throw new IllegalArgumentException(
              "the sender lists record " + key + ", but this member did not receive it");
        }
        compared = OutgoingSnapshot.keyAfter(key);
      }
      while (lastOnes && held.next()) {
        remove(held.key());
      }
    }
    rows.commit();
    survivorsOpen = !lastOnes;
  }

  private void table(WireCursor in) {
    String name = in.bytes().toUtf8();
    Table table =
        Tables.ALL.stream()
            .filter(known -> known.name().equals(name) && !known.equals(Tables.REVISIONS))
            .findFirst()
            .orElseThrow(() -> in.malformed("unknown table '" + name + "'"));
    if (!tablesCleared) {
      // Remove the leftovers of an earlier transfer.
      for (Table small : Tables.ALL) {
        if (!small.equals(Tables.REVISIONS)) {
          rows.queue(new Mutation.DeleteRange(small, Bytes.EMPTY, Bytes.EMPTY));
        }
      }
      rows.queue(receiving(progress));
      tablesCleared = true;
    }
    while (in.hasMore()) {
      rows.queue(new Mutation.Put(table, in.bytes(), in.bytes()));
    }
    rows.commit();
  }

  private static Mutation receiving(ResumePoint progress) {
    return new Mutation.Put(Tables.META, RECEIVING, progress.encode());
  }

  private SnapshotLoader builder() {
    SnapshotLoader begun = builder;
    if (begun == null) {
      begun = new SnapshotLoader(engine, transfers.newIndex());
      builder = begun;
    }
    return begun;
  }

  /** Discards the index built so far, because the records have changed. */
  private void discardIndex() {
    SnapshotLoader begun = builder;
    builder = null;
    if (begun != null) {
      begun.close();
    }
  }

  private void requireSame(StoredNumbers sent) {
    try (StorageView view = engine.view()) {
      StoredNumbers numbers = StoredNumbers.of(view);
      if (!numbers.equals(sent)) {
        throw new IllegalStateException(
            "the received snapshot has the metadata "
                + numbers
                + ", but the sender reported "
                + sent);
      }
    }
  }

  private void remove(Bytes key) {
    discardIndex();
    rows.add(new Mutation.Delete(Tables.REVISIONS, key));
  }

  /**
   * Reads the transfer progress that is stored in {@code engine}. Returns null if the engine's
   * content cannot be used.
   */
  static @Nullable ResumePoint progressOf(StorageEngine engine, long cluster) {
    try (StorageView view = engine.view()) {
      @Nullable Bytes[] row = new Bytes[1];
      view.get(Tables.META, List.of(RECEIVING), (position, value) -> row[0] = value);
      ResumePoint progress = row[0] == null ? null : ResumePoint.decode(row[0]);
      if (progress != null && progress.cluster() == cluster) {
        return progress;
      }
      return isEmpty(view) ? new ResumePoint(cluster, 0, -1, 0, Bytes.EMPTY) : null;
    }
  }

  private static boolean isEmpty(StorageView view) {
    for (Table table : Tables.ALL) {
      try (Cursor entries = view.scan(table, Bytes.EMPTY, Bytes.EMPTY)) {
        if (entries.next()) {
          return false;
        }
      }
    }
    return true;
  }
}
