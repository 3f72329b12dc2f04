// SPDX-License-Identifier: Apache-2.0
package io.cairn.apigrpc.wire;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchMessage;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes the store's results as etcd's responses.
 *
 * <p>Every message is written last field first; see {@link Reply}. Zero fields are omitted, as in
 * protobuf; the header is always present, even if it is empty.
 */
public final class Replies {

  /** The initial buffer size, which is enough for a header and a few small fields. */
  private static final int SMALL = 80;

  /** The typical size of the tag and length that precede each key-value pair. */
  private static final int PER_SLICE = 4;

  private Replies() {}

  /** Writes a {@code RangeResponse}. */
  public static Reply range(RangeResult result) {
    Reply out = new Reply(SMALL + PER_SLICE * result.kvs().size());
    put(out, result, true);
    return out;
  }

  /** Writes a {@code RangeResponse}. The whole result must be in memory. */
  public static Reply anyRangeResponse(RangeAnswer response) {
    return switch (response) {
      case RangeResult gathered -> range(gathered);
      case LongRangeResult _ ->
          throw new IllegalArgumentException("this response must be written in parts");
    };
  }

  /** Writes the {@code RangeResponse} fields that precede the key-value pairs. */
  public static Reply rangeHead(RangeAnswer response) {
    Reply out = new Reply(SMALL);
    header(out, response.header());
    return out;
  }

  /**
   * Writes a batch of key-value pairs for a {@code RangeResponse}, each with its tag and length.
   */
  public static Reply rangeFields(List<Bytes> kvs) {
    Reply out = new Reply(PER_SLICE * kvs.size());
    messages(out, 2, kvs);
    return out;
  }

  /** Writes the {@code RangeResponse} fields that follow the key-value pairs. */
  public static Reply rangeTail(RangeAnswer response) {
    Reply out = new Reply(SMALL);
    putTail(out, response);
    return out;
  }

  private static void putTail(Reply out, RangeAnswer response) {
    out.number(4, response.count());
    out.flag(3, response.more());
  }

  /** Writes a {@code RangeStreamResponse}; only the last part of a stream has a header. */
  public static Reply rangePart(RangeStream.Part part) {
    Reply out = new Reply(SMALL + PER_SLICE * part.result().kvs().size());
    put(out, part.result(), part.last());
    out.message(1, 0);
    return out;
  }

  /** Writes a {@code PutResponse}. */
  public static Reply put(PutResult result) {
    Reply out = new Reply(SMALL);
    put(out, result);
    return out;
  }

  /** Writes a {@code DeleteRangeResponse}. */
  public static Reply delete(DeleteResult result) {
    Reply out = new Reply(SMALL + PER_SLICE * result.prevKvs().size());
    put(out, result);
    return out;
  }

  /** Writes a {@code TxnResponse}. */
  public static Reply txn(TxnResult result) {
    Reply out = new Reply(SMALL + 32 * result.results().size());
    put(out, result);
    return out;
  }

  /** Writes a response of any type that has only a header. */
  public static Reply header(HeaderResult result) {
    Reply out = new Reply(SMALL);
    header(out, result.header());
    return out;
  }

  /**
   * Writes the {@code WatchResponse} fields that precede the events. The events are already
   * encoded, and are sent unchanged.
   *
   * @param reasons returns the message that explains why a watcher could not be created, or has
   *     ended
   */
  public static Reply watchHead(WatchMessage message, Function<Reason, String> reasons) {
    Reply out = new Reply(SMALL);
    putHead(out, message, reasons);
    return out;
  }

  /**
   * Writes a complete {@code WatchResponse}. See {@link #watchHead} for the meaning of {@code
   * reasons}.
   */
  public static Reply watch(WatchMessage message, Function<Reason, String> reasons) {
    Reply out = new Reply(SMALL);
    if (message instanceof WatchMessage.Events events) {
      events.runs().reversed().forEach(out::raw);
    }
    putHead(out, message, reasons);
    return out;
  }

  private static void putHead(Reply out, WatchMessage message, Function<Reason, String> reasons) {
    switch (message) {
      case WatchMessage.Events events -> out.flag(7, events.fragment());
      case WatchMessage.Created _ -> out.flag(3, true);
      case WatchMessage.Progress _ -> {
        // This message has only a header.
      }
      case WatchMessage.Refused refused -> {
        out.text(6, reasons.apply(refused.reason()));
        out.flag(4, true);
        out.flag(3, true);
      }
      case WatchMessage.Canceled canceled -> {
        Reason reason = canceled.reason();
        if (reason != null) {
          out.text(6, reasons.apply(reason));
        }
        out.number(5, canceled.compactRevision());
        out.flag(4, true);
      }
    }
    out.number(2, message.watchId());
    header(out, message.header());
  }

  /** Writes the field {@code header}, which is number 1 in every response. */
  static void header(Reply out, ResponseHeader header) {
    long end = out.size();
    out.number(5, header.leaderId());
    out.number(4, header.term());
    out.number(3, header.revision());
    out.number(2, header.memberId());
    out.number(1, header.clusterId());
    out.message(1, end);
  }

  private static void put(Reply out, RangeResult result, boolean withHeader) {
    if (withHeader) {
      putTail(out, result);
    }
    messages(out, 2, result.kvs());
    if (withHeader) {
      header(out, result.header());
    }
  }

  private static void put(Reply out, PutResult result) {
    Bytes prevKv = result.prevKv();
    if (prevKv != null) {
      out.presentBytes(2, prevKv);
    }
    header(out, result.header());
  }

  private static void put(Reply out, DeleteResult result) {
    messages(out, 3, result.prevKvs());
    out.number(2, result.deleted());
    header(out, result.header());
  }

  private static void put(Reply out, TxnResult result) {
    List<OperationResult> results = result.results();
    for (int i = results.size() - 1; i >= 0; i--) {
      long end = out.size();
      switch (results.get(i)) {
        case RangeResult range -> {
          put(out, range, true);
          out.message(1, end);
        }
        case PutResult put -> {
          put(out, put);
          out.message(2, end);
        }
        case DeleteResult delete -> {
          put(out, delete);
          out.message(3, end);
        }
        case TxnResult txn -> {
          put(out, txn);
          out.message(4, end);
        }
      }
      out.message(3, end);
    }
    out.flag(2, result.succeeded());
    header(out, result.header());
  }

  private static void messages(Reply out, int field, List<Bytes> messages) {
    int count = messages.size();
    if (count > 1) {
      out.expectSlices(count);
    }
    for (int i = count - 1; i >= 0; i--) {
      out.presentBytes(field, messages.get(i));
    }
  }
}
