// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.image;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.kernel.directory.ImageLocation;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.index.IndexCompaction;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexView;
import io.cairn.kernel.index.IndexWriter;
import io.cairn.kernel.index.KeyIndex;
import io.cairn.kernel.index.KeyRecord;
import io.cairn.kernel.index.LeafDecoder;
import io.cairn.kernel.records.RecordFormat;
import io.cairn.kernel.records.RevisionKey;
import io.cairn.kernel.state.StoredNumbers;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.Disk;
import io.cairn.spi.environment.DiskFile;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Builds the key index by loading an image and then adding the engine's newer records.
 *
 * <p>The index covers every record up to the engine's revision. It may also list records that an
 * unfinished compaction has deleted from the engine. No read can see those records, and the
 * compaction drops them when it resumes after startup.
 */
@OnLane("caller")
public final class ImageLoader {
  /**
   * The number of keys that are checked against their records in the engine. The sample is spread
   * evenly over the index.
   */
  private static final int SAMPLES = 64;

  private static final RecordFormat RECORDS = new RecordFormat(Tables.REVISIONS);

  /**
   * A key index that was loaded from an image and published at the engine's revision. The caller
   * owns the index.
   */
  public record Loaded(KeyIndex index, ImageHeader header) {}

  private final StorageView view;
  private final KeyIndex index;
  private long newerRecords;

  private ImageLoader(StorageView view, KeyIndex index) {
    this.view = view;
    this.index = index;
  }

  /**
   * Loads the index from the image if the image matches {@code engine}. An image that does not
   * match is removed. A failure is only logged. The index is then rebuilt by scanning the engine,
   * and that scan reports any damage.
   *
   * @param limitBytes the memory limit of the index. An image that exceeds the limit by half is not
   *     used, because a scan packs the index pages more tightly. A full index stays below that,
   *     also after a deletion
   */
  public static @Nullable Loaded load(
      ImageLocation location, StorageEngine engine, long limitBytes, EventLog log) {
    Disk disk = location.disk();
    try {
      disk.remove(ImageLocation.TEMPORARY);
      return disk.exists(ImageLocation.PATH) ? loadFile(location, engine, limitBytes, log) : null;
    } catch (IOException | StorageException unusable) {
      log.info(
          "ignored the image of the key index; reading all records of the storage engine instead",
          field("path", ImageLocation.PATH),
          field("reason", String.valueOf(unusable.getMessage())));
      remove(disk, log);
      return null;
    }
  }

  /** Removes the image file. If the removal fails, the error is only logged. */
  static void remove(Disk disk, EventLog log) {
    try {
      disk.remove(ImageLocation.PATH);
      disk.syncDirectory(MemberDirectory.MEMBER);
    } catch (IOException e) {
      log.warn(
          "cannot remove the image of the key index; check the data directory",
          field("path", ImageLocation.PATH),
          field("error", String.valueOf(e.getMessage())));
    }
  }

  private static Loaded loadFile(
      ImageLocation location, StorageEngine engine, long limitBytes, EventLog log)
      throws IOException {
    KeyIndex index = new KeyIndex(limitBytes);
    try (DiskFile file = location.disk().open(ImageLocation.PATH);
        StorageView view = engine.view()) {
      ImageHeader header = ImageHeader.read(file);
      require(header.owner().equals(location.owner()), "it describes another storage engine");
      ImageLoader loader = new ImageLoader(view, index);
      loader.run(header, new ImageFrames(file));
      log.info(
          "loaded the image of the key index",
          field("image-rev", header.from()),
          field("size-bytes", file.size()),
          field("newer-records", loader.newerRecords));
      return new Loaded(index, header);
    } catch (IOException | RuntimeException e) {
      index.close();
      throw e;
    }
  }

  private void run(ImageHeader header, ImageFrames frames) throws IOException {
    StoredNumbers stored = StoredNumbers.of(view);
    require(
        stored.revision() >= header.to(), "the storage engine lacks the image's newest revisions");
    // Reject an image that has been compacted to a higher revision than the engine. Otherwise the
    // engine would have records that are missing from the index, and those records would never be
    // freed.
    require(
        stored.compacted() >= header.compacted(),
        "the image is compacted further than the storage engine");
    require(
        !header.isOvertakenBy(stored.compactRevision()), "it is older than the last compaction");
    require(
        ImageHeader.anchorOf(view, header.to()) == header.anchor(),
        "the storage engine has a different history");
    LeafDecoder.decode(
        index,
        header.to(),
        () -> {
          requireMemory();
          return frames.next();
        });
    require(frames.checksum() == header.checksum(), "the file is incomplete");
    if (stored.compacted() > header.compacted()) {
      IndexCompaction compaction = index.writer().compaction(stored.compacted());
      while (compaction.step(Integer.MAX_VALUE / 2, (_, _, _) -> {})) {
        // The loop body is empty, because the engine has already deleted the dropped records. Only
        // the index needs compacting.
      }
    }
    addNewerRecords(header, stored.revision());
    var _ = index.writer().publish(stored.revision());
    compareSamples();
  }

  private void addNewerRecords(ImageHeader header, long revision) throws IOException {
    IndexWriter writer = index.writer();
    try (Cursor cursor =
        view.scan(
            Tables.REVISIONS,
            RevisionKey.firstOf(header.from() + 1),
            RevisionKey.firstOf(revision + 1))) {
      while (cursor.next()) {
        Bytes key = cursor.key();
        KeyValue kv = KeyValueFormat.decode(RECORDS.open(key, cursor.value()));
        RevisionKey at = RevisionKey.parse(key);
        if (at.main() > header.to() || !writer.hasReached(kv.key(), at.main(), at.sub())) {
          require(
              add(writer, at, kv),
              "the storage engine's newer records cannot be applied to the image");
          requireMemory();
        }
        newerRecords++;
      }
    }
  }

  /**
   * Replays a stored change on the index. Returns whether the change has the same effect as it had
   * originally.
   */
  private static boolean add(IndexWriter writer, RevisionKey at, KeyValue kv) {
    if (at.tombstone()) {
      return writer.tombstone(kv.key(), at.main(), at.sub()) != null;
    }
    KeyRecord record = writer.put(kv.key(), at.main(), at.sub(), kv.value().length(), kv.lease());
    return record.createRevision() == kv.createRevision() && record.version() == kv.version();
  }

  private void compareSamples() throws IOException {
    try (IndexView keys = index.view()) {
      long alive = keys.root().alive();
      long samples = Math.min(alive, SAMPLES);
      for (long i = 0; i < samples; i++) {
        require(
            isStored(keys.at(KeyRange.ALL, i * alive / samples)),
            "it has a key that differs from its record in the storage engine");
      }
    }
  }

  private boolean isStored(IndexCursor row) {
    Bytes key = RevisionKey.encode(row.modRevision(), row.sub(), false);
    boolean[] matches = {false};
    view.get(
        Tables.REVISIONS,
        List.of(key),
        (_, value) -> {
          KeyValue kv = KeyValueFormat.decode(RECORDS.open(key, value));
          matches[0] =
              kv.key().equals(row.key())
                  && kv.createRevision() == row.createRevision()
                  && kv.version() == row.version()
                  && kv.value().length() == row.valueLength()
                  && kv.lease() == row.lease();
        });
    return matches[0];
  }

  private void requireMemory() throws IOException {
    require(
        index.usedBytes() / 3 * 2 <= index.limitBytes(),
        "it exceeds the memory limit of the key index");
  }

  private static void require(boolean condition, String otherwise) throws IOException {
    if (!condition) {
      throw new IOException(otherwise);
    }
  }
}
