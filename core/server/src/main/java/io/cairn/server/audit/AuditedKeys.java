// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.audit;

import io.cairn.server.audit.Recorder.What;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Records compactions, and the reads and writes of audited keys. */
@ThreadSafe
record AuditedKeys(KvService kv, AuditOptions options, Recorder recorder) implements KvService {
  @Override
  public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
    return isRead(request.range())
        ? recorder.call(caller, What.of("Range", request.range()), () -> kv.range(caller, request))
        : kv.range(caller, request);
  }

  @Override
  public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
      Caller caller, RangeRequest request) {
    return isRead(request.range())
        ? recorder.call(
            caller,
            What.of("Range", request.range()),
            () ->
                kv.rangeOfAnyLength(caller, request).thenApply(response -> (RangeAnswer) response))
        : kv.rangeOfAnyLength(caller, request);
  }

  @Override
  public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
    return isRead(request.range())
        ? recorder.call(
            caller, What.of("RangeStream", request.range()), () -> kv.rangeStream(caller, request))
        : kv.rangeStream(caller, request);
  }

  /**
   * Audits the call only if its response can contain keys. Requests for counts alone are not
   * audited: they reveal no keys, and the console sends them repeatedly.
   */
  @Override
  public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
    boolean namesKeys = request.sampleKeysMax() > 0 || request.writesMax() > 0;
    return namesKeys && isRead(request.range())
        ? recorder.call(caller, What.of("Usage", request.range()), () -> kv.usage(caller, request))
        : kv.usage(caller, request);
  }

  @Override
  public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
    return request.entriesMax() > 0 && isRead(request.range())
        ? recorder.call(caller, What.of("Usage", request.range()), () -> kv.usage(caller, request))
        : kv.usage(caller, request);
  }

  @Override
  public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
    KeyRange key = KeyRange.single(request.key());
    return isAudited(key, request.prevKv())
        ? recorder.call(caller, What.of("Put", key), () -> kv.put(caller, request))
        : kv.put(caller, request);
  }

  @Override
  public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
    return isAudited(request.range(), request.prevKv())
        ? recorder.call(
            caller, What.of("DeleteRange", request.range()), () -> kv.delete(caller, request))
        : kv.delete(caller, request);
  }

  @Override
  public int txnElementsMax() {
    return kv.txnElementsMax();
  }

  @Override
  public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
    return options.writes().isEmpty() && options.reads().isEmpty()
        ? kv.txn(caller, request)
        : recorder.call(
            caller, result -> auditRecords(request, result), () -> kv.txn(caller, request));
  }

  @Override
  public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
    return recorder.call(
        caller,
        What.of("Compact", "revision", Long.toString(request.revision())),
        () -> kv.compact(caller, request));
  }

  private boolean isRead(KeyRange range) {
    return AuditOptions.concerns(options.reads(), range);
  }

  /**
   * Whether a write to {@code range} must be recorded in the audit log.
   *
   * @param returnsPrevious whether the write returns the previous values. Such a write also counts
   *     as a read
   */
  private boolean isAudited(KeyRange range, boolean returnsPrevious) {
    return AuditOptions.concerns(options.writes(), range) || (returnsPrevious && isRead(range));
  }

  /**
   * Creates an audit record for each audited key range in the branch that the transaction executed.
   * If the transaction was refused, both branches are recorded.
   */
  private List<What> auditRecords(TxnRequest request, @Nullable TxnResult result) {
    List<What> auditRecords = new ArrayList<>();
    gather(request, result, auditRecords);
    return auditRecords;
  }

  private void gather(TxnRequest txn, @Nullable TxnResult result, List<What> auditRecords) {
    for (Compare compare : txn.compares()) {
      if (isRead(compare.range())) {
        auditRecords.add(What.of("Txn/Compare", compare.range()));
      }
    }
    if (result == null || result.succeeded()) {
      gather(txn.success(), result, auditRecords);
    }
    if (result == null || !result.succeeded()) {
      gather(txn.failure(), result, auditRecords);
    }
  }

  private void gather(
      List<Operation> operations, @Nullable TxnResult result, List<What> auditRecords) {
    for (int i = 0; i < operations.size(); i++) {
      switch (operations.get(i)) {
        case RangeRequest range -> {
          if (isRead(range.range())) {
            auditRecords.add(What.of("Txn/Range", range.range()));
          }
        }
        case PutRequest put -> {
          KeyRange key = KeyRange.single(put.key());
          if (isAudited(key, put.prevKv())) {
            auditRecords.add(What.of("Txn/Put", key));
          }
        }
        case DeleteRequest delete -> {
          if (isAudited(delete.range(), delete.prevKv())) {
            auditRecords.add(What.of("Txn/DeleteRange", delete.range()));
          }
        }
        case TxnRequest inner ->
            gather(
                inner,
                result != null && result.results().get(i) instanceof TxnResult own ? own : null,
                auditRecords);
        case Operation.Missing _ -> {
          // The operation does nothing.
        }
      }
    }
  }
}
