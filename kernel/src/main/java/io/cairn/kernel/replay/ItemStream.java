// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.replay;

import io.cairn.kernel.archive.DamagedObjectException;
import io.cairn.kernel.archive.Item;
import io.cairn.kernel.archive.ItemFormat;
import io.cairn.kernel.archive.Segment;
import io.cairn.kernel.archive.Timeline;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.WireCursor;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads several archive objects in order, and iterates over the items in them. A bounded number of
 * objects is prefetched.
 */
@OnLane("caller")
final class ItemStream {
  private static final int AHEAD_OBJECTS_MAX = 16;
  private static final long AHEAD_BYTES_MAX = 32 << 20;

  /** The name and estimated size of an archive object. */
  record Name(String name, long bytes) {}

  private record Download(Name name, CompletableFuture<Bytes> content) {}

  private final Timeline timeline;
  private final Executor downloads;
  private final Iterator<Name> names;
  private final LongConsumer progress;
  private final Deque<Download> ahead = new ArrayDeque<>();

  private long aheadBytes;
  private WireCursor items = new WireCursor(Bytes.EMPTY);

  /**
   * Creates a stream over the items in the named objects.
   *
   * @param progress receives the content size of each object that is opened
   */
  ItemStream(Timeline timeline, Executor downloads, List<Name> names, LongConsumer progress) {
    this.timeline = timeline;
    this.downloads = downloads;
    this.names = names.iterator();
    this.progress = progress;
  }

  /** The objects of {@code segment} numbered {@code from} (inclusive) to {@code to} (exclusive). */
  static List<Name> objects(Segment segment, int from, int to) {
    long bytes = segment.bytes() / Math.max(1, segment.parts());
    return IntStream.range(from, to).mapToObj(i -> new Name(segment.objectName(i), bytes)).toList();
  }

  /** Reads the first item from the named archive object. */
  static Item first(Timeline timeline, String name) throws IOException {
    try {
      return ItemFormat.read(new WireCursor(timeline.read(name)));
    } catch (IllegalArgumentException e) {
      throw malformed(timeline, name, e);
    }
  }

  /** Creates the exception for an object that was read intact but has invalid content. */
  static DamagedObjectException malformed(
      Timeline timeline, String name, IllegalArgumentException cause) {
    var damage =
        new DamagedObjectException(
            timeline.path(name), "has invalid content: " + cause.getMessage());
    damage.initCause(cause);
    return damage;
  }

  /**
   * Returns the next item, or null after the last one.
   *
   * @throws IllegalArgumentException if the item is malformed
   */
  @Nullable Item next() throws IOException {
    while (!items.hasMore()) {
      while (names.hasNext() && ahead.size() < AHEAD_OBJECTS_MAX && aheadBytes < AHEAD_BYTES_MAX) {
        request(names.next());
      }
      Download download = ahead.poll();
      if (download == null) {
        return null;
      }
      aheadBytes -= download.name().bytes();
      Bytes content = await(download.content());
      progress.accept(content.length());
      items = new WireCursor(content);
    }
    return ItemFormat.read(items);
  }

  private void request(Name name) {
    aheadBytes += name.bytes();
    ahead.add(new Download(name, CompletableFuture.supplyAsync(() -> download(name), downloads)));
  }

  private Bytes download(Name name) {
    try {
      return timeline.read(name.name());
    } catch (IOException e) {
      throw new CompletionException(e);
    }
  }

  private static Bytes await(CompletableFuture<Bytes> content) throws IOException {
    try {
      return content.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof IOException failure) {
        throw failure;
      }
      throw e;
    }
  }
}
