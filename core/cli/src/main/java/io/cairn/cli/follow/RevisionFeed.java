// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ToolException;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Watches all keys of the source, and yields whole revisions without a gap. It reads only on
 * demand, so a backlog stays in the source.
 */
final class RevisionFeed implements AutoCloseable {
  private final Side source;
  private final Signal woken;
  private final AtomicBoolean hasNews = new AtomicBoolean();
  private final Deque<Revision> complete = new ArrayDeque<>();
  private List<KeyValue> partial = new ArrayList<>();
  private long last;
  private boolean usesFragments;
  private @Nullable WatchStream stream;

  /** Creates a feed that begins after revision {@code last}. */
  RevisionFeed(Host host, Side source, long last) {
    woken = new Signal(host);
    this.source = source;
    this.last = last;
  }

  /** The newest revision that has arrived. */
  long last() {
    return last;
  }

  void useFragments(boolean wanted) {
    if (wanted != usesFragments) {
      usesFragments = wanted;
      close();
    }
  }

  /** Returns the next revision, or null if none arrives in time. */
  @Nullable Revision poll(Duration timeout) throws ToolException, InterruptedException {
    try {
      while (complete.isEmpty()) {
        WatchMessage message = open().next();
        if (message != null) {
          accept(message);
        } else if (!woken.await(() -> hasNews.getAndSet(false), timeout)) {
          break;
        }
      }
      return complete.poll();
    } catch (StoreException e) {
      close();
      throw source.failure(e);
    }
  }

  /** Cancels the watch. A later {@link #poll} opens another. */
  @Override
  public void close() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
    partial.clear();
  }

  WatchStream open() throws ToolException, InterruptedException {
    if (stream == null) {
      // A watch may start at the compact revision, but old versions of etcd then omit its
      // deletions.
      if (source.isCompacted(last)) {
        throw Divergence.compacted(last);
      }
      stream =
          source
              .store()
              .watch()
              .open(
                  LOCAL,
                  () -> {
                    hasNews.set(true);
                    woken.raise();
                  });
      stream.create(WatchRequest.of(KeyRange.ALL, last + 1).withFragment(usesFragments));
    }
    return stream;
  }

  private void accept(WatchMessage message) throws ToolException {
    switch (message) {
      case WatchMessage.Events events -> accept(events);
      case WatchMessage.Refused refused -> throw new StoreException(refused.reason());
      case WatchMessage.Canceled canceled -> {
        if (canceled.compactRevision() > 0) {
          throw Divergence.compacted(last);
        }
        throw new StoreException(
            Objects.requireNonNullElseGet(canceled.reason(), Reason.WatchCanceled::new));
      }
      case WatchMessage.Created _, WatchMessage.Progress _ -> {}
    }
  }

  private void accept(WatchMessage.Events events) throws ToolException {
    source.requireOwn(events.header());
    List<KeyValue> changes = new ArrayList<>();
    for (Bytes run : events.runs()) {
      EventFormat.forEach(run, (_, kv, _) -> changes.add(KeyValueFormat.decode(kv)));
    }
    for (KeyValue change : changes) {
      if (change.modRevision() != last + 1) {
        endRevision();
      }
      if (change.modRevision() != last + 1) {
        throw Divergence.of(
            "the source's watch has sent revision %d after %d; a compaction may have removed events"
                .formatted(change.modRevision(), last));
      }
      partial.add(change);
    }
    if (!events.fragment()) {
      endRevision();
    }
  }

  private void endRevision() throws ToolException {
    if (partial.isEmpty()) {
      return;
    }
    var revision = new Revision(++last, partial);
    partial = new ArrayList<>();
    Set<Bytes> put = revision.puts().map(KeyValue::key).collect(Collectors.toSet());
    if (revision.changes().stream().filter(change -> put.contains(change.key())).count()
        > put.size()) {
      throw Divergence.of(
          "revision %d changes one key twice, which an ordinary transaction cannot repeat"
              .formatted(last));
    }
    complete.add(revision);
  }
}
