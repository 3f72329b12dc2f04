// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.Scale;
import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.range.RangeReader;
import io.cairn.kernel.range.RecordSource;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WireCursor;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key range of any size in several parts on the read lanes. All parts are read at the same
 * revision as the first part.
 *
 * <p>A range that ends within its first part is returned whole. The key index gives the length of a
 * longer one, whose parts are read when the transport asks for them. Such a response holds two
 * parts at a time. If that much memory is not free, it waits for its turn.
 *
 * <p>The revision stays pinned until the response is complete, so that compaction does not free its
 * records. If the pin is revoked anyway ({@link RevisionPins}), a request for the newest state is
 * retried. However, the request fails if its response is already being sent.
 */
@OnLane("owner")
final class LongRange implements LongRangeResult {
  /**
   * The maximum number of attempts to read the newest state. A read is retried if a compaction
   * removes its revision.
   */
  private static final int ATTEMPTS = 3;

  private final ReadExecutor reads;
  private final Caller caller;
  private final RangeRequest request;
  private final MemberStatus memberStatus;
  private final AnswerRoom room;
  private final CompletableFuture<RangeAnswer> result = new CompletableFuture<>();

  // Only one part is read at a time, so the fields below are used by one thread at a time.

  private int attempt = 1;

  /** The first part, until the transport takes it. */
  private @Nullable List<Bytes> first;

  private long fieldBytes;

  // The response header, which is fixed when the first part of the range is read.
  private @Nullable ResponseHeader header;
  private RevisionPins.@Nullable Pin pin;
  private long count;

  // The key at which the next part of the range begins, and the number of keys that remain to be
  // read.
  private Bytes place;
  private long left;

  LongRange(ReadExecutor reads, Caller caller, RangeRequest request, MemberStatus memberStatus) {
    this.reads = reads;
    this.caller = caller;
    this.request = request;
    this.memberStatus = memberStatus;
    this.room = caller.call().room();
    this.place = request.range().key();
  }

  /** Whether the response to {@code request} can be read in parts. */
  static boolean suits(RangeRequest request) {
    return !request.range().isSingle()
        && !request.countOnly()
        && !request.isFiltered()
        && request.target() == RangeRequest.SortTarget.KEY
        && request.order() != RangeRequest.SortOrder.DESCEND;
  }

  CompletableFuture<RangeAnswer> read() {
    start();
    return result;
  }

  private void start() {
    reads.readPart(
        caller,
        this::readFirst,
        (part, failure) -> {
          if (failure != null) {
            failed(failure);
          } else {
            respond(Objects.requireNonNull(part));
          }
        });
  }

  private List<Bytes> readFirst(StateView view, ReadExecutor.Records records) {
    long at = ReadRevision.of(request.revision(), view.state());
    long latest = view.state().revision();
    pin = reads.pin(caller, at == IndexReader.LATEST ? latest : at);
    header = memberStatus.header(latest);
    count = new RangeReader(view.keys(), request, at).count();
    left = request.limit() > 0 ? Math.min(request.limit(), count) : count;
    List<Bytes> kvs = read(view, records);
    fieldBytes = 0;
    if (kvs.size() < left) {
      fieldBytes = new RangeReader(view.keys(), request, at).fieldBytes();
    } else {
      for (Bytes kv : kvs) {
        fieldBytes += 1 + WireCursor.varintSize(kv.length()) + kv.length();
      }
    }
    return kvs;
  }

  private List<Bytes> read(StateView view, ReadExecutor.Records records) {
    long at = ReadRevision.of(Objects.requireNonNull(pin), view.state());
    List<Bytes> kvs =
        new RangeReader(view.keys(), RangePages.rest(request, place, left), at)
            .readSome(records, Scale.bytes(PART_BYTES));
    if (kvs == null || (left > 0 && kvs.isEmpty())) {
      throw new IllegalStateException("the last " + left + " of " + count + " keys are missing");
    }
    return kvs;
  }

  /** Advances the read position past the last key in {@code kvs}. */
  private void pass(List<Bytes> kvs) {
    left -= kvs.size();
    if (left > 0) {
      place = KeyValueFormat.key(kvs.getLast()).successor();
    }
  }

  private void respond(List<Bytes> kvs) {
    boolean isWhole = kvs.size() == left;
    long needed =
        isWhole
            ? fieldBytes + left * RecordSource.RECORD_BYTES - Scale.bytes(ReadExecutor.FREE_BYTES)
            : 2L * Scale.bytes(PART_BYTES);
    if (needed > 0 && !room.takeInLine(needed)) {
      // A call that waits holds no records, so its first part is read again.
      room.awaitTurn()
          .whenComplete((_, refusal) -> {
            if (refusal != null) {
              close();
              result.completeExceptionally(refusal);
            } else {
              result.complete(this);
            }
          });
    } else if (isWhole) {
      close();
      result.complete(new RangeResult(header(), kvs, more(), count));
    } else {
      first = kvs;
      result.complete(this);
    }
  }

  private void failed(StoreException failure) {
    close();
    boolean overtaken = failure.reason() instanceof Reason.Compacted && request.revision() <= 0;
    if (!overtaken || attempt == ATTEMPTS) {
      result.completeExceptionally(failure);
      return;
    }
    attempt++;
    start();
  }

  @Override
  public CompletionStage<List<Bytes>> next() {
    List<Bytes> known = first;
    if (known != null) {
      first = null;
      pass(known);
      return CompletableFuture.completedFuture(known);
    }
    CompletableFuture<List<Bytes>> next = new CompletableFuture<>();
    reads.readPart(
        caller,
        this::read,
        (part, failure) -> {
          if (failure != null) {
            next.completeExceptionally(failure);
          } else {
            List<Bytes> kvs = Objects.requireNonNull(part);
            pass(kvs);
            next.complete(kvs);
          }
        });
    return next;
  }

  @Override
  public ResponseHeader header() {
    return Objects.requireNonNull(header, "nothing has been read yet");
  }

  @Override
  public boolean more() {
    return request.limit() > 0 && count > request.limit();
  }

  @Override
  public long count() {
    return count;
  }

  @Override
  public long fieldBytes() {
    return fieldBytes;
  }

  @Override
  public void close() {
    RevisionPins.Pin pinned = pin;
    if (pinned != null) {
      pinned.close();
    }
  }
}
