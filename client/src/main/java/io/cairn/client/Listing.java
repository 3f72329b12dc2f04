// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.RangeResult;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The entries for a set of keys at one revision, in key order or in that of a {@link Query}.
 *
 * <p>An iteration fetches pages lazily, so a listing may be larger than the heap. A listing need
 * not be closed. An iteration throws {@link CairnException} if the revision is compacted in the
 * meantime.
 */
@ThreadSafe
public final class Listing implements Iterable<Entry> {
  /**
   * The number of keys in the first page. It is small, because the size of the values is not yet
   * known.
   */
  private static final int FIRST_PAGE_KEYS = 32;

  private static final int PAGE_KEYS_MAX = 4096;
  private static final long PAGE_BYTES = 1 << 20;

  private final Session session;
  private final Query query;
  private final RangeResult first;
  private final long revision;

  /** Reads the first page. */
  Listing(Session session, Query query) {
    this.session = session;
    this.query = query;
    KeyRange all = query.keys().range();
    this.first =
        query.isPaged()
            ? session.page(query, all, Math.min(FIRST_PAGE_KEYS, query.entriesMax()))
            : session.read(query.keys(), query.request(all, query.entriesMax()));
    this.revision = query.revision() == 0 ? first.header().revision() : query.revision();
  }

  /**
   * Returns the revision at which the keys are listed. A watch that starts at the next revision
   * misses no change.
   */
  public long revision() {
    return revision;
  }

  /** The number of entries. */
  public long size() {
    return Math.min(total(), query.entriesMax());
  }

  /** The number of selected keys, including those beyond the limit. */
  public long total() {
    return first.count();
  }

  /** The first entry, if there is one. */
  public Optional<Entry> first() {
    return first.kvs().stream().findFirst().map(session::decode);
  }

  @Override
  public Iterator<Entry> iterator() {
    return new Pages();
  }

  /** Streams the entries. */
  public Stream<Entry> stream() {
    return StreamSupport.stream(
        Spliterators.spliterator(iterator(), size(), Spliterator.ORDERED), false);
  }

  /** Reads all keys and values as text into a new map. */
  public SequencedMap<String, String> toMap() {
    return toMap(this);
  }

  static SequencedMap<String, String> toMap(Iterable<Entry> entries) {
    SequencedMap<String, String> map = new LinkedHashMap<>();
    entries.forEach(entry -> map.put(entry.key(), entry.value()));
    return map;
  }

  private final class Pages implements Iterator<Entry> {
    private RangeResult page = first;
    private int index;
    private long remaining = query.entriesMax();

    @Override
    public boolean hasNext() {
      return remaining > 0 && (index < page.kvs().size() || page.more());
    }

    @Override
    public Entry next() {
      if (!hasNext()) {
        throw new NoSuchElementException();
      }
      if (index == page.kvs().size()) {
        page = session.page(query.at(revision), rest(), Math.min(nextLimit(), remaining));
        index = 0;
      }
      remaining--;
      return session.decode(page.kvs().get(index++));
    }

    /**
     * Returns the range that remains to be read. It begins at the successor of the last key read,
     * which is that key plus a zero byte.
     */
    private KeyRange rest() {
      Bytes last = session.decode(page.kvs().getLast()).rawKey();
      return new KeyRange(last.successor(), query.keys().range().end());
    }

    /**
     * Computes the maximum number of keys for the next page, assuming that the next records are as
     * large as the previous ones. The limit at most doubles from page to page.
     */
    private int nextLimit() {
      int count = page.kvs().size();
      long bytes = page.kvs().stream().mapToLong(Bytes::length).sum();
      return Math.clamp(PAGE_BYTES * count / bytes, 1, Math.min(2 * count, PAGE_KEYS_MAX));
    }
  }
}
