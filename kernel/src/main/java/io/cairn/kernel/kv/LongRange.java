// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.kernel.index.IndexReader;
import io.cairn.kernel.range.RangeReader;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Scale;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Reads a key range of any size in several parts on the read lanes. All parts are read at the same
 * revision as the first part.
 *
 * <p>If all records fit into memory, they are buffered and returned as the response. If memory runs
 * out, the buffer is dropped, and the remaining parts are read only to measure their size. All
 * parts are then read a second time when the transport asks for them. Records never change, so both
 * passes give the same result.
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

  /** The records read so far; null after memory has run out. */
  private @Nullable List<Bytes> held = new ArrayList<>();

  private long heldBytes;
  private long takenBytes;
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

  /**
   * Reads the range. If its records do not fit into the available memory, this method only measures
   * their size.
   */
  CompletableFuture<RangeAnswer> read() {
    readNext();
    return result;
  }

  private void readNext() {
    reads.readPart(
        caller,
        this::read,
        (part, failure) -> {
          if (failure != null) {
            failed(failure);
          } else {
            gathered(Objects.requireNonNull(part));
          }
        });
  }

  private @Nullable List<Bytes> read(StateView view, ReadExecutor.Records records) {
    RevisionPins.Pin pinned = pin;
    if (pinned == null) {
      long at = ReadRevision.of(request.revision(), view.state());
      long latest = view.state().revision();
      pinned = reads.pin(caller, at == IndexReader.LATEST ? latest : at);
      pin = pinned;
      header = memberStatus.header(latest);
      count = new RangeReader(view.keys(), request, at).count();
      left = request.limit() > 0 ? Math.min(request.limit(), count) : count;
    }
    long at = ReadRevision.of(pinned, view.state());
    List<Bytes> kvs =
        new RangeReader(view.keys(), RangePages.rest(request, place, left), at)
            .readSome(records, Scale.bytes(PART_BYTES));
    if (left > 0 && kvs != null && kvs.isEmpty()) {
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

  private void gathered(List<Bytes> kvs) {
    pass(kvs);
    for (Bytes kv : kvs) {
      fieldBytes += 1 + WireCursor.varintSize(kv.length()) + kv.length();
      heldBytes += ReadExecutor.RECORD_BYTES + kv.length();
    }
    boolean measuring = held == null;
    List<Bytes> all = hold(kvs);
    if (all == null && !measuring) {
      room.awaitTurn()
          .whenComplete((there, refusal) -> {
            if (refusal != null) {
              close();
              result.completeExceptionally(refusal);
            } else {
              proceed();
            }
          });
    } else if (all == null || left > 0) {
      proceed();
    } else {
      close();
      result.complete(new RangeResult(header(), all, more(), count));
    }
  }

  /**
   * Adds {@code kvs} to the buffered response, and returns all buffered records. Returns null if
   * memory has run out.
   */
  private @Nullable List<Bytes> hold(List<Bytes> kvs) {
    List<Bytes> all = held;
    if (all == null) {
      return null;
    }
    long untaken = heldBytes - Scale.bytes(ReadExecutor.FREE_BYTES) - takenBytes;
    if (untaken > 0) {
      if (!room.takeInLine(untaken)) {
        held = null;
        takenBytes = 0;
        return null;
      }
      takenBytes += untaken;
    }
    all.addAll(kvs);
    return all;
  }

  private void proceed() {
    if (left > 0) {
      readNext();
      return;
    }
    // The response size is now known. Rewind to the first key, because the transport will request
    // the range part by part.
    place = request.range().key();
    left = request.limit() > 0 ? Math.min(request.limit(), count) : count;
    result.complete(this);
  }

  private void failed(StoreException failure) {
    room.giveBack(takenBytes);
    close();
    boolean overtaken = failure.reason() instanceof Reason.Compacted && request.revision() <= 0;
    if (!overtaken || attempt == ATTEMPTS) {
      result.completeExceptionally(failure);
      return;
    }
    attempt++;
    if (held != null) {
      // Discard the buffered records. If memory has already run out, `held` stays null and the new
      // attempt only measures the range.
      held = new ArrayList<>();
    }
    heldBytes = 0;
    takenBytes = 0;
    fieldBytes = 0;
    place = request.range().key();
    pin = null;
    readNext();
  }

  @Override
  public CompletionStage<List<Bytes>> next() {
    CompletableFuture<List<Bytes>> next = new CompletableFuture<>();
    reads.readPart(
        caller,
        this::read,
        (part, failure) -> {
          if (failure != null) {
            next.completeExceptionally(failure);
          } else {
            List<Bytes> kvs = bounded(Objects.requireNonNull(part));
            pass(kvs);
            next.complete(kvs);
          }
        });
    return next;
  }

  /**
   * Truncates {@code kvs} to about {@code PART_BYTES} bytes. The limit bounds memory use, because
   * this part of the response is held in memory while the client is still reading the previous
   * part.
   */
  private static List<Bytes> bounded(List<Bytes> kvs) {
    long bytes = 0;
    for (int i = 0; i < kvs.size(); i++) {
      bytes += kvs.get(i).length();
      if (bytes >= Scale.bytes(PART_BYTES)) {
        return List.copyOf(kvs.subList(0, i + 1));
      }
    }
    return kvs;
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
