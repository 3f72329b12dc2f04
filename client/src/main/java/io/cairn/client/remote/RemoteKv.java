// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.FieldWriter;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import io.cairn.spi.store.WireCursor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The messages of the service KV. */
record RemoteKv(Connection connection) implements KvService {
  static final Rpc RANGE = Rpc.read("KV/Range");
  private static final Rpc PUT = Rpc.write("KV/Put");
  private static final Rpc DELETE = Rpc.write("KV/DeleteRange");
  private static final Rpc READING_TXN = Rpc.read("KV/Txn");
  private static final Rpc WRITING_TXN = Rpc.write("KV/Txn");
  private static final Rpc COMPACT = Rpc.write("KV/Compact");

  @Override
  public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
    return connection.call(RANGE, encodeRange(request), RemoteKv::rangeResult);
  }

  CompletionStage<RangeResult> range(RangeRequest request, int bytesMax) {
    return connection.call(
        RANGE.withResponseBytesMax(bytesMax), encodeRange(request), RemoteKv::rangeResult);
  }

  @Override
  public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
    return CompletableFuture.failedFuture(
        new StoreException(
            new Reason.NotBuiltIn("range streams"),
            "a remote client has no range streams; CairnClient.list reads in pages"));
  }

  @Override
  public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
    return connection.call(PUT, encodePut(request), RemoteKv::putResult);
  }

  @Override
  public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
    return connection.call(DELETE, encodeDelete(request), RemoteKv::deleteResult);
  }

  @Override
  public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
    return connection.call(
        RemoteStore.isReadOnly(request) ? READING_TXN : WRITING_TXN,
        encodeTxn(request),
        RemoteKv::txnResult);
  }

  @Override
  public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
    return connection.call(
        COMPACT,
        new FieldWriter().number(1, request.revision()).flag(2, request.physical()),
        FieldReader::headerOnly);
  }

  private static FieldWriter encodeRange(RangeRequest read) {
    return new FieldWriter()
        .range(1, read.range())
        .number(3, read.limit())
        .number(4, read.revision())
        .constant(5, read.order())
        .constant(6, read.target())
        .flag(7, read.serializable())
        .flag(8, read.keysOnly())
        .flag(9, read.countOnly())
        .number(10, read.minModRevision())
        .number(11, read.maxModRevision())
        .number(12, read.minCreateRevision())
        .number(13, read.maxCreateRevision());
  }

  private static FieldWriter encodePut(PutRequest put) {
    return new FieldWriter()
        .bytes(1, put.key())
        .bytes(2, put.value())
        .number(3, put.lease())
        .flag(4, put.prevKv())
        .flag(5, put.ignoreValue())
        .flag(6, put.ignoreLease());
  }

  private static FieldWriter encodeDelete(DeleteRequest delete) {
    return new FieldWriter().range(1, delete.range()).flag(3, delete.prevKv());
  }

  private static FieldWriter encodeTxn(TxnRequest txn) {
    FieldWriter request = new FieldWriter();
    txn.compares().forEach(compare -> request.message(1, encodeCompare(compare)));
    txn.success().forEach(operation -> request.message(2, encodeOperation(operation)));
    txn.failure().forEach(operation -> request.message(3, encodeOperation(operation)));
    return request;
  }

  private static FieldWriter encodeCompare(Compare compare) {
    FieldWriter request =
        new FieldWriter()
            .constant(1, compare.result())
            .constant(2, compare.target())
            .bytes(3, compare.range().key())
            .bytes(64, compare.range().end());
    return switch (compare.target()) {
      case VERSION -> request.explicitNumber(4, compare.number());
      case CREATE -> request.explicitNumber(5, compare.number());
      case MOD -> request.explicitNumber(6, compare.number());
      case VALUE -> request.explicitBytes(7, compare.bytes());
      case LEASE -> request.explicitNumber(8, compare.number());
      case UNKNOWN -> request;
    };
  }

  private static FieldWriter encodeOperation(Operation operation) {
    return switch (operation) {
      case RangeRequest read -> new FieldWriter().message(1, encodeRange(read));
      case PutRequest put -> new FieldWriter().message(2, encodePut(put));
      case DeleteRequest delete -> new FieldWriter().message(3, encodeDelete(delete));
      case TxnRequest txn -> new FieldWriter().message(4, encodeTxn(txn));
      case Operation.Missing() -> new FieldWriter();
    };
  }

  private static RangeResult rangeResult(FieldReader response) {
    return new RangeResult(
        response.header(), response.repeated(2), response.flag(3), response.number(4));
  }

  private static PutResult putResult(FieldReader response) {
    Bytes previous = response.bytes(2);
    return new PutResult(response.header(), previous.isEmpty() ? null : previous);
  }

  private static DeleteResult deleteResult(FieldReader response) {
    return new DeleteResult(response.header(), response.number(2), response.repeated(3));
  }

  private static TxnResult txnResult(FieldReader response) {
    return new TxnResult(
        response.header(), response.flag(2), response.messages(3, RemoteKv::operationResult));
  }

  private static OperationResult operationResult(FieldReader oneOf) {
    WireCursor cursor = new WireCursor(oneOf.encoded());
    int field = cursor.tag() >>> 3;
    FieldReader response = new FieldReader(cursor.bytes());
    return switch (field) {
      case 1 -> rangeResult(response);
      case 2 -> putResult(response);
      case 3 -> deleteResult(response);
      case 4 -> txnResult(response);
      default -> throw cursor.malformed("an operation has a result of an unknown kind");
    };
  }

  @Override
  public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
      Caller caller, RangeRequest request) {
    return range(caller, request);
  }

  @Override
  public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
    return CompletableFuture.failedStage(new StoreException(new Reason.NotBuiltIn("range usage")));
  }

  @Override
  public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
    return CompletableFuture.failedStage(new StoreException(new Reason.NotBuiltIn("range usage")));
  }

  @Override
  public int txnElementsMax() {
    return TXN_ELEMENTS_MAX;
  }
}
