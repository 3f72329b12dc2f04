// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.admission;

import io.cairn.kernel.admission.PrefixShares.Share;
import io.cairn.kernel.index.IndexCursor;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.state.StatePublisher;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.TxnRequest;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides who may use the reserve, which is the space above a limit. The larger a prefix is, the
 * more of the reserve it must leave to the others. A prefix that holds 80% of the store may create
 * keys until 20% of the reserve is used, and replace keys until 60% is. So what fills the store
 * stops first, and can still be cleaned up.
 */
@OnLane("admission")
final class Reserve {
  /** The shares are measured again after a compaction, or a change by this part of the store. */
  private static final int CHANGE_DIVISOR = 100;

  private record Measured(PrefixShares shares, long compactRevision, long recordBytes) {}

  private final StatePublisher statePublisher;
  private final ToLongFunction<IndexCursor> weight;
  private @Nullable Measured measured;

  /** Creates a reserve. {@code weight} is what a key and its history count toward the limit. */
  Reserve(StatePublisher statePublisher, ToLongFunction<IndexCursor> weight) {
    this.statePublisher = statePublisher;
    this.weight = weight;
  }

  /**
   * Returns the prefix for which {@code write} is refused. A transaction counts as its worst put.
   * This method may make a pass over the key index.
   *
   * @param used how much of the reserve would be used after the write
   * @param size the size of the reserve
   */
  Optional<Share> findRefusal(Operation write, long used, long size) {
    try (StateView view = StateView.pin(statePublisher)) {
      for (PutRequest put : puts(write).toList()) {
        Share share = sharesIn(view).shareOf(put.key());
        boolean createsKey = view.keys().get(put.key(), IndexReader.LATEST) == null;
        double partLeftToOthers = createsKey ? share.part() : share.part() / 2;
        double usable = size * (1 - partLeftToOthers);
        if (used >= usable) {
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
