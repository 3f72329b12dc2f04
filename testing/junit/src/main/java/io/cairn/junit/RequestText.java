// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.EventFormat;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WatchMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Short descriptions of requests and responses, one line each, for the report of a failed test. */
final class RequestText {
  /** The maximum number of keys, operations or events that a line lists. */
  private static final int LISTED_MAX = 5;

  private RequestText() {}

  static String of(Operation operation) {
    return switch (operation) {
      case PutRequest put ->
          "put "
              + put.key()
              + " = "
              + put.value()
              + (put.lease() == 0 ? "" : ", lease " + lease(put.lease()));
      case RangeRequest range ->
          "get "
              + of(range.range())
              + (range.revision() > 0 ? " at revision " + range.revision() : "")
              + (range.limit() > 0 ? ", limit " + range.limit() : "")
              + (range.countOnly() ? ", count only" : "");
      case DeleteRequest delete -> "delete " + of(delete.range());
      case TxnRequest txn ->
          "if ("
              + txn.compares().stream().map(RequestText::of).collect(Collectors.joining(" and "))
              + ") "
              + operations(txn.success())
              + (txn.failure().isEmpty() ? "" : " else " + operations(txn.failure()));
      case Operation.Missing _ -> "nothing";
    };
  }

  private static String operations(List<Operation> operations) {
    return "{ " + list(operations.stream().map(RequestText::of).toList(), "; ") + " }";
  }

  static String of(KeyRange range) {
    if (range.isSingle()) {
      return range.key().toString();
    }
    if (range.equals(KeyRange.ALL) || (range.key().isEmpty() && range.isOpenEnded())) {
      return "all keys";
    }
    if (range.equals(KeyRange.prefix(range.key()))) {
      return range.key() + "*";
    }
    return "from "
        + range.key()
        + (range.isOpenEnded() ? "" : " to " + range.end() + " (exclusive)");
  }

  private static String of(Compare compare) {
    String operand =
        switch (compare.operand()) {
          case Compare.Operand.None _ -> "nothing";
          case Compare.Operand.Numeric number -> Long.toString(number.value());
          case Compare.Operand.Value value -> value.value().toString();
        };
    String relation =
        switch (compare.result()) {
          case EQUAL -> "=";
          case GREATER -> ">";
          case LESS -> "<";
          case NOT_EQUAL -> "!=";
          case UNKNOWN -> "?";
        };
    return compare.target().name().toLowerCase(Locale.ROOT)
        + " of "
        + of(compare.range())
        + " "
        + relation
        + " "
        + operand;
  }

  static String ofResponse(RangeAnswer answer) {
    if (!(answer instanceof RangeResult result)) {
      return answer.count() + " keys, streamed";
    }
    if (result.kvs().isEmpty()) {
      return result.count() == 0 ? "none" : result.count() + " keys";
    }
    List<String> found =
        result.kvs().stream()
            .limit(LISTED_MAX + 1)
            .map(KeyValueFormat::decode)
            .map(RequestText::of)
            .toList();
    return list(found, ", ") + (result.count() > 1 ? " (" + result.count() + " in total)" : "");
  }

  private static String of(KeyValue kv) {
    return kv.key() + " = " + kv.value();
  }

  static String ofResult(OperationResult result) {
    return switch (result) {
      case PutResult put -> "revision " + put.header().revision();
      case DeleteResult delete ->
          delete.deleted() + " deleted, revision " + delete.header().revision();
      case RangeResult range -> ofResponse(range);
      case TxnResult txn ->
          (txn.succeeded() ? "succeeded" : "failed")
              + (txn.results().isEmpty()
                  ? ""
                  : ": " + list(txn.results().stream().map(RequestText::ofResult).toList(), "; "));
    };
  }

  /** Describes a watch message. Returns an empty string if the message is not worth reporting. */
  static String ofMessage(WatchMessage message) {
    return switch (message) {
      case WatchMessage.Created _, WatchMessage.Progress _ -> "";
      case WatchMessage.Refused refused -> "the watch was refused: " + refused.reason();
      case WatchMessage.Canceled canceled ->
          "watch "
              + canceled.watchId()
              + " is cancelled"
              + (canceled.compactRevision() > 0
                  ? ": compacted at revision " + canceled.compactRevision()
                  : "");
      case WatchMessage.Events events -> {
        List<String> changes = new ArrayList<>();
        for (Bytes run : events.runs()) {
          EventFormat.forEach(
              run,
              (deletion, kv, _) -> {
                KeyValue changed = KeyValueFormat.decode(kv);
                changes.add(deletion ? changed.key() + " deleted" : of(changed));
              });
        }
        yield "watch " + events.watchId() + " receives " + list(changes, ", ");
      }
    };
  }

  /** Describes the failure of a request. */
  static String ofFailure(Throwable failure) {
    Throwable cause = failure;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof StoreException refusal
        ? "refused: " + refusal.reason()
        : "failed: " + cause;
  }

  static String lease(long id) {
    return Long.toHexString(id);
  }

  private static String list(List<String> all, String between) {
    return all.stream().limit(LISTED_MAX).collect(Collectors.joining(between))
        + (all.size() > LISTED_MAX ? between + "..." : "");
  }
}
