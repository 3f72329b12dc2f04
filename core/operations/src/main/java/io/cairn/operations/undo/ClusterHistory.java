// SPDX-License-Identifier: Apache-2.0
package io.cairn.operations.undo;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.operations.Responses;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreService;
import java.util.function.Consumer;

/** The history of a running cluster. */
public interface ClusterHistory extends History {
  StoreService store();

  /** The caller with whose permissions an undo reads and writes. */
  Caller caller();

  Selection keys();

  /** Passes on the keys of the prefix at a revision, or at the newest for 0, and returns it. */
  long list(long revision, Consumer<KeyValue> action) throws ToolException;

  /** Passes on the records after {@code revision}, at least up to the revision that it returns. */
  long changesAfter(long revision, Consumer<KeyValue> action) throws ToolException;

  default ResponseHeader header() throws ToolException {
    return probe(0);
  }

  /** Returns the first revision from {@code wanted} on that has not been compacted. */
  default long oldestFrom(long wanted) throws ToolException {
    long high = header().revision();
    long low = Math.clamp(wanted, 1, high);
    for (long tried = low; low < high; tried = (low + high) >>> 1) {
      try {
        var _ = probe(tried);
        high = tried;
      } catch (ToolException e) {
        if (!(e.refusal() instanceof Reason.Compacted)) {
          throw e;
        }
        low = tried + 1;
      }
    }
    return low;
  }

  @Override
  default long copyState(long revision, SavedKeys target) throws ToolException {
    return list(
        revision,
        kv -> {
          if (keys().contains(kv.key())) {
            target.put(kv);
          }
        });
  }

  @Override
  default long replay(long from, long through, HistoryVisitor visitor) throws ToolException {
    long oldest = oldestFrom(from);
    visitor.begin(oldest);
    var _ = list(oldest, visitor::visit);
    return changesAfter(oldest, visitor::visit);
  }

  @Override
  default long replayChanges(long from, long through, HistoryVisitor visitor) throws ToolException {
    long oldest = oldestFrom(from);
    visitor.begin(oldest);
    return changesAfter(oldest, visitor::visit);
  }

  private ResponseHeader probe(long revision) throws ToolException {
    var count =
        RangeRequest.countOf(KeyRange.single(KeyRange.prefix(keys().prefix()).key()))
            .withRevision(revision);
    return Responses.await(store().kv().range(caller(), count)).header();
  }
}
