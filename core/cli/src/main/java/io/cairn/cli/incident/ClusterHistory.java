// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.archive.replay.HistoryVisitor;
import io.cairn.cli.command.Responses;
import io.cairn.client.CairnClient;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Listing;
import io.cairn.client.Watch;
import io.cairn.client.remote.RemoteStore;
import io.cairn.kernel.inspection.RevisionTimes;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Question;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import java.util.function.Consumer;

/** The history of a running cluster. It needs only etcd's API. */
record ClusterHistory(CairnClient client, Selection keys) implements History {
  ClusterHistory {
    if (client.store() instanceof RemoteStore remote) {
      remote.watchInBulk();
    }
  }

  ResponseHeader header() throws ToolException {
    return probe(0);
  }

  /** Returns the first revision from {@code wanted} on that has not been compacted. */
  long oldestFrom(long wanted) throws ToolException {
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
  public long copyState(long revision, SavedKeys target) {
    return list(
        revision,
        kv -> {
          if (keys.contains(kv.key())) {
            target.put(kv);
          }
        });
  }

  @Override
  public long replay(long from, long through, HistoryVisitor visitor) throws ToolException {
    long oldest = oldestFrom(from);
    visitor.begin(oldest);
    var _ = list(oldest, visitor::visit);
    return changesAfter(oldest, visitor::visit);
  }

  @Override
  public long replayChanges(long from, long through, HistoryVisitor visitor) throws ToolException {
    long oldest = oldestFrom(from);
    visitor.begin(oldest);
    return changesAfter(oldest, visitor::visit);
  }

  @Override
  public HistoryTimes times() throws ToolException {
    return new HistoryTimes(
        Inquiries.askIfKnown(client, new Question.Times(), RevisionTimes.class)
            .orElse(RevisionTimes.NONE));
  }

  /** Passes on the records after {@code revision}, at least up to the revision that it returns. */
  long changesAfter(long revision, Consumer<KeyValue> action) throws ToolException {
    long newest = header().revision();
    try (Watch watch =
        client.watch(
            Keys.prefix(keys.prefix().toByteArray()),
            revision + 1,
            change ->
                action.accept(
                    change
                        .entry()
                        .map(ClusterHistory::record)
                        .orElseGet(() ->
                            new KeyValue(
                                Bytes.of(change.keyBytes()),
                                0,
                                change.revision(),
                                0,
                                Bytes.EMPTY,
                                0))))) {
      watch.sync();
    } catch (IllegalStateException stopped) {
      throw stopped.getCause() instanceof RuntimeException cause ? cause : stopped;
    }
    return newest;
  }

  private long list(long revision, Consumer<KeyValue> action) {
    Keys all = Keys.prefix(keys.prefix().toByteArray());
    Listing listing = revision == 0 ? client.list(all) : client.list(all, revision);
    listing.stream().map(ClusterHistory::record).forEach(action);
    return listing.revision();
  }

  private ResponseHeader probe(long revision) throws ToolException {
    var count =
        new RangeRequest(
            KeyRange.single(KeyRange.prefix(keys.prefix()).key()),
            0,
            revision,
            RangeRequest.SortOrder.NONE,
            RangeRequest.SortTarget.KEY,
            false,
            false,
            true,
            0,
            0,
            0,
            0);
    return Responses.await(client.store().kv().range(Caller.LOCAL, count)).header();
  }

  private static KeyValue record(Entry entry) {
    return new KeyValue(
        Bytes.of(entry.keyBytes()),
        entry.createRevision(),
        entry.modRevision(),
        entry.version(),
        Bytes.of(entry.valueBytes()),
        entry.lease());
  }
}
