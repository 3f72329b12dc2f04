// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.server.requests.StoreCall;
import io.cairn.server.requests.StoreCall.Plain;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.LongRangeResult;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of a request. It shares no memory with the request, which may be large.
 *
 * @param key the first key, truncated; empty if the request names none
 * @param end the range end, truncated
 * @param operations 0 for a further part of a response
 * @param bytes the size of the request's keys and values
 */
record Summary(Kind kind, Bytes key, Bytes end, int operations, long bytes) {
  static final int KEY_BYTES_MAX = 256;

  private static final KeyRange NO_KEYS = KeyRange.single(Bytes.EMPTY);

  /** Two levels tell the resources of Kubernetes apart, as in {@code /registry/pods/}. */
  private static final int LEVELS = 2;

  Summary(Kind kind, KeyRange range, int operations, long bytes) {
    this(kind, copy(range.key()), copy(range.end()), operations, bytes);
  }

  /** Summarizes a call; null if it is not counted. */
  static @Nullable Summary of(StoreCall call) {
    return switch (call) {
      case StoreCall.Keys(Operation operation) -> of(kindOf(operation), operation);
      case StoreCall.StreamedRead(RangeRequest read) -> of(Kind.STREAMED_LIST, read);
      case StoreCall.StreamedPart(KeyRange range) -> new Summary(Kind.STREAMED_LIST, range, 0, 0);
      case StoreCall.Usage usage -> new Summary(Kind.COUNT, usage.range(), 1, 0);
      case StoreCall.Compact _ -> of(Kind.COMPACT);
      case StoreCall.LeaseGrant _ -> of(Kind.LEASE_GRANT);
      case StoreCall.LeaseRevoke _ -> of(Kind.LEASE_REVOKE);
      case Plain.LEASE_RENEWAL -> of(Kind.LEASE_RENEWAL);
      case Plain.LEASE_QUERY -> of(Kind.LEASE_QUERY);
      case Plain.LEASE_LIST -> of(Kind.LEASE_LIST);
      case StoreCall.Auth(AuthRequest.Authenticate _) -> of(Kind.LOGIN);
      case StoreCall.Auth _ -> of(Kind.AUTH);
      case Plain.LARGE_REQUEST -> null;
      case StoreCall.Administration _, StoreCall.Route _ -> null;
    };
  }

  private static Kind kindOf(Operation operation) {
    return switch (operation) {
      case RangeRequest read ->
          read.countOnly() ? Kind.COUNT : read.range().isSingle() ? Kind.GET : Kind.LIST;
      case PutRequest _ -> Kind.PUT;
      case DeleteRequest _ -> Kind.DELETE;
      case TxnRequest _, Operation.Missing _ -> Kind.TXN;
    };
  }

  private static Summary of(Kind kind) {
    return new Summary(kind, NO_KEYS, 1, 0);
  }

  private static Summary of(Kind kind, Operation operation) {
    int count =
        operation instanceof TxnRequest txn
            ? Math.max(1, txn.success().size() + txn.failure().size())
            : 1;
    return new Summary(kind, rangeOf(operation), count, bytesOf(operation));
  }

  KeyRange range() {
    return new KeyRange(key, end);
  }

  /** The length of the prefix under which the request is counted. */
  int prefixLength() {
    KeyRange range = range();
    // The later pages of a list begin at any key, so only the part that the end shares counts.
    int shared = range.isSingle() ? key.length() : Math.min(key.length(), range.end().length());
    int length = range.isOpenEnded() ? 0 : shared;
    for (int at = 1, levels = 0; at < shared && levels < LEVELS; at++) {
      if (key.byteAt(at) == '/') {
        length = at + 1;
        levels++;
      }
    }
    return length;
  }

  static long bytesOfResponse(@Nullable Object response) {
    return switch (response) {
      case RangeResult range -> sum(range.kvs());
      case PutResult(var _, var previous) -> previous == null ? 0 : previous.length();
      case TxnResult txn -> {
        long bytes = 0;
        for (OperationResult each : txn.results()) {
          bytes += bytesOfResponse(each);
        }
        yield bytes;
      }
      case DeleteResult(var _, var _, var previous) -> sum(previous);
      case LongRangeResult range -> range.fieldBytes();
      case RangeStream.Part part -> sum(part.result().kvs());
      case null, default -> 0;
    };
  }

  static long sum(List<Bytes> parts) {
    long bytes = 0;
    for (Bytes part : parts) {
      bytes += part.length();
    }
    return bytes;
  }

  /** A transaction is counted under the keys of its first operation. */
  private static KeyRange rangeOf(Operation operation) {
    return switch (operation) {
      case RangeRequest read -> read.range();
      case PutRequest put -> KeyRange.single(put.key());
      case DeleteRequest delete -> delete.range();
      case TxnRequest txn when !txn.success().isEmpty() -> rangeOf(txn.success().getFirst());
      case TxnRequest txn when !txn.failure().isEmpty() -> rangeOf(txn.failure().getFirst());
      case TxnRequest txn when !txn.compares().isEmpty() -> txn.compares().getFirst().range();
      case TxnRequest _, Operation.Missing _ -> NO_KEYS;
    };
  }

  private static long bytesOf(Operation operation) {
    return switch (operation) {
      case PutRequest put -> (long) put.key().length() + put.value().length();
      case TxnRequest txn -> {
        long bytes = 0;
        for (Compare each : txn.compares()) {
          bytes += each.range().key().length() + each.bytes().length();
        }
        for (Operation each : txn.success()) {
          bytes += bytesOf(each);
        }
        for (Operation each : txn.failure()) {
          bytes += bytesOf(each);
        }
        yield bytes;
      }
      case RangeRequest _, DeleteRequest _, Operation.Missing _ ->
          rangeOf(operation).key().length();
    };
  }

  private static Bytes copy(Bytes key) {
    return (key.length() > KEY_BYTES_MAX ? key.slice(0, KEY_BYTES_MAX) : key).compact();
  }
}
