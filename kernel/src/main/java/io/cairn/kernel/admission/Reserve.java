// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.admission.PrefixShares.Share;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.state.State;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may use the space above a limit. A prefix with the share <i>s</i> of the store may
 * create keys until 1 − <i>s</i> of the reserve is used, and replace keys until 1 − <i>s</i>/2 is.
 * So what fills the store stops first, and can still be cleaned up.
 *
 * <p>Only puts use the reserve up. The rest of the excess, such as that of deletions which await a
 * compaction, is charged to each prefix by its share. A cleanup therefore stops no small prefix.
 */
@OnLane("admission")
final class Reserve {
  /** The shares are measured again after a compaction, or a change by this part of the store. */
  private static final int CHANGE_DIVISOR = 100;

  private record Measured(PrefixShares shares, long compactRevision, long recordBytes) {}

  private final StatePublisher statePublisher;
  private final ToLongFunction<IndexCursor> weight;
  private @Nullable Measured measured;

  // The apply lane writes these two. The admission lane reads the second.
  private long lastAdded;
  private volatile long putExcess;

  /**
   * Creates a reserve, before the first entry is applied. It begins unused.
   *
   * @param weight what a key and its history count toward the limit
   * @param added grows by what each put counts
   * @param excess by how much the limit is exceeded; it must not block
   */
  Reserve(
      StatePublisher statePublisher,
      ToLongFunction<IndexCursor> weight,
      ToLongFunction<State> added,
      LongSupplier excess) {
    this.statePublisher = statePublisher;
    this.weight = weight;
    this.lastAdded = added.applyAsLong(statePublisher.state());
    statePublisher.listen((before, after) -> {
      long now = added.applyAsLong(after);
      // A snapshot from another member brings new counters.
      long growth = after.store() == before.store() ? now - lastAdded : 0;
      lastAdded = now;
      putExcess = Math.max(0, usedOf(excess.getAsLong(), growth));
    });
  }

  /** How much of {@code excess} puts have caused, after they have added {@code more}. */
  long usedOf(long excess, long more) {
    return Math.min(excess, putExcess + more);
  }

  /**
   * Returns the prefix for which {@code write} is refused. A transaction counts as its worst put.
   * This method may make a pass over the key index.
   *
   * @param excess by how much the limit is exceeded
   * @param bytes what the write adds
   * @param size that of the reserve
   */
  Optional<Share> findRefusal(Operation write, long excess, long bytes, long size) {
    long used = usedOf(excess, 0);
    try (StateView view = StateView.pin(statePublisher)) {
      for (PutRequest put : puts(write).toList()) {
        Share share = sharesIn(view).shareOf(put.key());
        boolean replaces = view.keys().get(put.key(), IndexReader.LATEST) != null;
        double allowed = size * (1 - (replaces ? share.part() / 2 : share.part()));
        if (used + bytes + share.part() * (excess - used) >= allowed) {
          return Optional.of(share);
        }
      }
      return Optional.empty();
    }
  }

  private PrefixShares sharesIn(StateView view) {
    long compactRevision = view.state().compactRevision();
    long bytes = view.state().index().recordBytes();
    if (measured == null
        || measured.compactRevision() != compactRevision
        || Math.abs(bytes - measured.recordBytes()) > bytes / CHANGE_DIVISOR) {
      measured = new Measured(PrefixShares.measure(view.keys(), weight), compactRevision, bytes);
    }
    return measured.shares();
  }

  private static Stream<PutRequest> puts(Operation operation) {
    return switch (operation) {
      case PutRequest put -> Stream.of(put);
      case TxnRequest txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream()).flatMap(Reserve::puts);
      case RangeRequest _, DeleteRequest _, Operation.Missing _ -> Stream.empty();
    };
  }
}
