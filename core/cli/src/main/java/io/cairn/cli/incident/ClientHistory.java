// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.incident;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Listing;
import io.cairn.client.Watch;
import io.cairn.client.remote.RemoteStore;
import io.cairn.kernel.inspection.RevisionTimes;
import io.cairn.operations.ToolException;
import io.cairn.operations.inspection.Question;
import io.cairn.operations.undo.ClusterHistory;
import io.cairn.operations.undo.HistoryTimes;
import io.cairn.operations.undo.Selection;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.util.function.Consumer;

/** The history of a cluster, read through a client. It needs only etcd's API. */
record ClientHistory(CairnClient client, Selection keys) implements ClusterHistory {
  static final String INTERRUPTED = "a compaction has interrupted the command; repeat it";

  ClientHistory {
    if (client.store() instanceof RemoteStore remote) {
      remote.watchInBulk();
    }
  }

  @Override
  public StoreService store() {
    return client.store();
  }

  @Override
  public Caller caller() {
    return Caller.LOCAL;
  }

  @Override
  public HistoryTimes times() throws ToolException {
    return new HistoryTimes(
        Inquiries.askIfKnown(client, new Question.Times(), RevisionTimes.class)
            .orElse(RevisionTimes.NONE));
  }

  @Override
  public long changesAfter(long revision, Consumer<KeyValue> action) throws ToolException {
    long newest = header().revision();
    try (Watch watch =
        client.watch(
            Keys.prefix(keys.prefix().toByteArray()),
            revision + 1,
            change ->
                action.accept(
                    change
                        .entry()
                        .map(ClientHistory::record)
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

  @Override
  public long list(long revision, Consumer<KeyValue> action) throws ToolException {
    Keys all = Keys.prefix(keys.prefix().toByteArray());
    try {
      Listing listing = revision == 0 ? client.list(all) : client.list(all, revision);
      listing.stream().map(ClientHistory::record).forEach(action);
      return listing.revision();
    } catch (CairnException e) {
      if (e.reason() instanceof Reason.Compacted compacted) {
        throw new ToolException(INTERRUPTED, new StoreException(compacted));
      }
      throw e;
    }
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
