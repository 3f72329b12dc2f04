// SPDX-License-Identifier: Apache-2.0
package io.cairn.archive.replay;

import io.cairn.archive.format.DamagedObjectException;
import io.cairn.archive.format.Item;
import io.cairn.archive.format.ItemFormat;
import io.cairn.archive.format.Segment;
import io.cairn.archive.format.Timeline;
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

  /** An object of a segment. */
  record Name(Segment segment, int number) {
    /** The estimated size of the content. */
    long bytes() {
      return segment.bytes() / Math.max(1, segment.parts());
    }
  }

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
    return IntStream.range(from, to).mapToObj(number -> new Name(segment, number)).toList();
  }

  /** All objects of {@code segments}. */
  static List<Name> objects(List<Segment> segments) {
    return segments.stream()
        .flatMap(segment -> objects(segment, 0, segment.parts() + 1).stream())
        .toList();
  }

  /** Reads the first item from the object {@code number} of a segment. */
  static Item first(Timeline timeline, Segment segment, int number) throws IOException {
    try {
      return ItemFormat.read(new WireCursor(timeline.read(segment, number)));
    } catch (IllegalArgumentException e) {
      throw DamagedObjectException.malformed(timeline.path(segment.objectName(number)), e);
    }
  }

  /**
   * Returns the next item, or null after the last one.
   *
   * @throws IllegalArgumentException if the item is malformed
   */
  @Nullable Item next() throws IOException {
    while (!items.hasMore()) {
      if (!nextObject()) {
        return null;
      }
    }
    return ItemFormat.read(items);
  }

  /**
   * Opens the next object, if there is one. After a failure, the next call opens the following
   * object.
   */
  boolean nextObject() throws IOException {
    while (names.hasNext() && ahead.size() < AHEAD_OBJECTS_MAX && aheadBytes < AHEAD_BYTES_MAX) {
      request(names.next());
    }
    Download download = ahead.poll();
    if (download == null) {
      return false;
    }
    aheadBytes -= download.name().bytes();
    Bytes content = await(download.content());
    progress.accept(content.length());
    items = new WireCursor(content);
    return true;
  }

  private void request(Name name) {
    aheadBytes += name.bytes();
    ahead.add(new Download(name, CompletableFuture.supplyAsync(() -> download(name), downloads)));
  }

  private Bytes download(Name name) {
    try {
      return timeline.read(name.segment(), name.number());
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
