// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.operations.undo.ClusterHistory;
import io.cairn.operations.undo.HistoryTimes;
import io.cairn.operations.undo.Selection;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.Refusal;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** The history that a user may read on this member, up to the {@code allowance} of one undo. */
record MemberHistory(
    StoreService store, Caller caller, Selection keys, RevisionClock clock, Allowance allowance)
    implements ClusterHistory {
  /** Each value of a page may be as large as a request. */
  private static final int PAGE_KEYS = 32;

  /** The store drops a request for progress while a watch catches up, so it is repeated. */
  private static final Duration PROGRESS_PERIOD = Duration.ofMillis(50);

  private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

  /** Bounds the time, the memory and the files of an undo, which all grow with what it reads. */
  static final class Allowance {
    private long records = 500_000;
    private long keyBytes = 32 << 20;
    private long valueBytes = 256 << 20;

    KeyValue take(Bytes encoded) {
      KeyValue record = KeyValueFormat.decode(encoded);
      records--;
      keyBytes -= record.key().length();
      valueBytes -= record.value().length();
      if (records < 0 || keyBytes < 0 || valueBytes < 0) {
        throw Refusal.FAILED_PRECONDITION.because(
            "a member reads at most 500,000 records, 32 MiB of keys and 256 MiB of values for an"
                + " undo; use a longer prefix, or cairnutl undo");
      }
      return record;
    }
  }

  @Override
  public HistoryTimes times() {
    return new HistoryTimes(clock.times());
  }

  @Override
  public long list(long revision, Consumer<KeyValue> action) throws ToolException {
    long at = revision == 0 ? header().revision() : revision;
    for (KeyRange rest = KeyRange.prefix(keys.prefix()); ; ) {
      var request = RangeRequest.of(rest).withLimit(PAGE_KEYS).withRevision(at);
      RangeResult page = Responses.await(store.kv().range(caller, request));
      page.kvs().stream().map(allowance::take).forEach(action);
      if (!page.more()) {
        return at;
      }
      rest = new KeyRange(KeyValueFormat.key(page.kvs().getLast()).successor(), rest.end());
    }
  }

  @Override
  public long changesAfter(long revision, Consumer<KeyValue> action) throws ToolException {
    long newest = header().revision();
    KeyRange range = KeyRange.prefix(keys.prefix());
    Thread reader = Thread.currentThread();
    try (WatchStream stream = store.watch().open(caller, () -> LockSupport.unpark(reader))) {
      stream.create(WatchRequest.of(range, revision + 1).withFragment(true));
      long[] reached = {revision};
      // Another fragment of the revision that has been reached may follow.
      while (reached[0] <= newest) {
        switch (awaitMessage(stream)) {
          case WatchMessage.Created _ -> {
            if (revision >= newest) {
              return newest;
            }
          }
          case WatchMessage.Progress progress -> reached[0] = progress.header().revision() + 1;
          case WatchMessage.Refused refused -> throw new StoreException(refused.reason());
          case WatchMessage.Canceled canceled ->
              throw new StoreException(
                  Objects.requireNonNullElse(
                      canceled.reason(), new Reason.Compacted(canceled.compactRevision())));
          case WatchMessage.Events events -> {
            for (Bytes run : events.runs()) {
              EventFormat.forEach(
                  run,
                  (_, encoded, _) -> {
                    KeyValue record = allowance.take(encoded);
                    reached[0] = record.modRevision();
                    action.accept(record);
                  });
            }
          }
        }
      }
    }
    return newest;
  }

  private static WatchMessage awaitMessage(WatchStream stream) {
    long began = System.nanoTime();
    long progressDue = began;
    for (long now = began; now - began < SILENCE_MAX.toNanos(); now = System.nanoTime()) {
      WatchMessage message = stream.next();
      if (message != null) {
        return message;
      }
      if (now - progressDue >= 0) {
        stream.requestProgress();
        progressDue = now + PROGRESS_PERIOD.toNanos();
      }
      LockSupport.parkNanos(progressDue - now);
    }
    throw Refusal.UNAVAILABLE.because("the member cannot read the history in time; try again");
  }
}
