// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.range.RangeReader;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.ResponseHeader;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Streams a key range in parts, which are all read at the same revision. As in etcd, the first part
 * has ten keys, and the number doubles from part to part. A part also ends with the record that
 * fills it, so that its memory is bounded whatever the sizes of the records are. A part is read
 * while the previous one is sent.
 */
@OnLane("caller")
final class RangePages implements RangeStream {
  private static final int FIRST_PART_KEYS = 10;

  /** Bounds the objects of a part, which for tiny records take more memory than their bytes. */
  private static final int PART_KEYS_MAX = 16_384;

  static final ResponseHeader NO_HEADER = ResponseHeader.ofRevision(0);

  /**
   * The position of the stream. It is immutable, so that a read can be retried from the same
   * position.
   */
  private record Place(Bytes key, long partKeys, long left, long latest, long count) {
    boolean isStart() {
      return count < 0;
    }
  }

  /**
   * One part of the response, the stream position after that part, and the memory reserved for the
   * part.
   */
  private record Step(Part part, Place after, long taken) {}

  private final ReadExecutor reads;
  private final Caller caller;
  private final RangeRequest request;
  private final MemberStatus memberStatus;
  private final int partBytes;
  // This field needs no lock, because the caller requests only one part at a time.
  private Place place;
  // The memory reserved for the previous part of the response. Only one thread uses this field at a
  // time.
  private long taken;
  // Pins the revision at which the whole range is read. The pin is acquired during the first read.
  // Only one thread uses this field at a time.
  private RevisionPins.@Nullable Pin pin;

  private CompletableFuture<Optional<Step>> ahead =
      CompletableFuture.completedFuture(Optional.empty());

  RangePages(
      ReadExecutor reads,
      Caller caller,
      RangeRequest request,
      MemberStatus memberStatus,
      int maxRequestBytes) {
    this.reads = reads;
    this.caller = caller;
    this.request = request;
    this.memberStatus = memberStatus;
    this.partBytes = Math.clamp(maxRequestBytes, 1, Scale.bytes(LongRangeResult.PART_BYTES));
    long left = request.limit() > 0 ? request.limit() : Long.MAX_VALUE;
    this.place = new Place(request.range().key(), Scale.count(FIRST_PART_KEYS), left, 0, -1);
  }

  @Override
  public CompletionStage<Part> next() {
    Place from = place;
    // A request for another part means that the previous part was sent, so its memory can be
    // released.
    caller.call().room().giveBack(taken);
    taken = 0;
    CompletableFuture<Step> step =
        StoreFutures.then(
            ahead,
            early ->
                early
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(
                        () -> reads.run(caller, (view, records) -> read(from, view, records))));
    return StoreFutures.then(
        step,
        done -> {
          place = done.after();
          taken = done.taken();
          if (!done.part().last()) {
            ahead = reads.readAhead(caller, (view, records) -> read(done.after(), view, records));
          }
          return CompletableFuture.completedFuture(done.part());
        });
  }

  @Override
  public void close() {
    // The memory for the last response part is not released here, but when the call ends.
    unpin();
  }

  private void unpin() {
    RevisionPins.Pin pinned = pin;
    if (pinned != null) {
      pinned.close();
    }
  }

  private @Nullable Step read(Place from, StateView view, ReadExecutor.Records records) {
    long at;
    long latest = from.latest();
    long count = from.count();
    if (from.isStart()) {
      at = ReadRevision.of(request.revision(), view.state());
      if (records.isShort() && at != IndexReader.LATEST) {
        return null;
      }
      latest = view.state().revision();
      unpin(); // An earlier attempt at this read may have left a pin.
      pin = reads.pin(caller, at == IndexReader.LATEST ? latest : at);
      count = new RangeReader(view.keys(), request, at).count();
    } else {
      at = ReadRevision.of(Objects.requireNonNull(pin), view.state());
    }
    long keys = Math.min(from.partKeys(), from.left());
    if (records.isShort() && keys > Scale.count(ReadExecutor.SHORT_KEYS)) {
      return null;
    }
    if (request.countOnly()) {
      return new Step(
          new Part(new RangeResult(memberStatus.header(latest), List.of(), false, count), true),
          from,
          0);
    }
    RangeResult part =
        new RangeReader(view.keys(), rest(request, from.key(), keys), at)
            .readPart(NO_HEADER, records, partBytes);
    if (part == null) {
      return null;
    }
    List<Bytes> kvs = part.kvs();
    long left = from.left() - kvs.size();
    if (!part.more() || left == 0) {
      RangeResult last = new RangeResult(memberStatus.header(latest), kvs, part.more(), count);
      return new Step(new Part(last, true), from, records.taken());
    }
    Place after =
        new Place(
            KeyValueFormat.key(kvs.getLast()).successor(),
            Math.min(2 * from.partKeys(), PART_KEYS_MAX),
            left,
            latest,
            count);
    return new Step(
        new Part(new RangeResult(NO_HEADER, kvs, false, 0), false), after, records.taken());
  }

  /**
   * Returns a request for the rest of the range, starting at {@code key}. The original request must
   * be in key order and have no filters.
   */
  static RangeRequest rest(RangeRequest request, Bytes key, long limit) {
    return RangeRequest.of(new KeyRange(key, request.range().end()))
        .withLimit(limit)
        .withOrder(request.order(), request.target())
        .withSerializable(request.serializable())
        .withKeysOnly(request.keysOnly());
  }
}
