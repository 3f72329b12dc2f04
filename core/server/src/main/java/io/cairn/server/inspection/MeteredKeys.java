// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeStream.Part;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Measures the requests on keys. */
@ThreadSafe
record MeteredKeys(KvService kv, Meter meter) implements KvService {
  @Override
  public CompletionStage<RangeResult> range(Caller caller, RangeRequest request) {
    return meter.measure(caller, Summary.of(request), meter.now(), kv.range(caller, request));
  }

  @Override
  public CompletionStage<? extends RangeAnswer> rangeOfAnyLength(
      Caller caller, RangeRequest request) {
    return meter.measure(
        caller, Summary.of(request), meter.now(), kv.rangeOfAnyLength(caller, request));
  }

  @Override
  public CompletionStage<RangeStream> rangeStream(Caller caller, RangeRequest request) {
    Summary part = new Summary(Kind.STREAMED_LIST, request.range(), 0, 0);
    return StoreFutures.then(
        meter.measure(
            caller,
            Summary.of(Kind.STREAMED_LIST, request),
            meter.now(),
            kv.rangeStream(caller, request)),
        parts -> CompletableFuture.completedFuture(new Parts(parts, caller, part, meter)));
  }

  @Override
  public CompletionStage<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
    return meter.measure(
        caller,
        new Summary(Kind.COUNT, request.range(), 1, 0),
        meter.now(),
        kv.usage(caller, request));
  }

  @Override
  public CompletionStage<Footprint> usage(Caller caller, Footprint.Request request) {
    return meter.measure(
        caller,
        new Summary(Kind.COUNT, request.range(), 1, 0),
        meter.now(),
        kv.usage(caller, request));
  }

  @Override
  public CompletionStage<PutResult> put(Caller caller, PutRequest request) {
    return meter.measure(
        caller, Summary.of(Kind.PUT, request), meter.now(), kv.put(caller, request));
  }

  @Override
  public CompletionStage<DeleteResult> delete(Caller caller, DeleteRequest request) {
    return meter.measure(
        caller, Summary.of(Kind.DELETE, request), meter.now(), kv.delete(caller, request));
  }

  @Override
  public CompletionStage<TxnResult> txn(Caller caller, TxnRequest request) {
    return meter.measure(
        caller, Summary.of(Kind.TXN, request), meter.now(), kv.txn(caller, request));
  }

  @Override
  public CompletionStage<HeaderResult> compact(Caller caller, CompactRequest request) {
    return meter.measure(
        caller, Summary.of(Kind.COMPACT), meter.now(), kv.compact(caller, request));
  }

  @Override
  public int txnElementsMax() {
    return kv.txnElementsMax();
  }

  private record Parts(RangeStream parts, Caller caller, Summary part, Meter meter)
      implements RangeStream {
    @Override
    public CompletionStage<Part> next() {
      return meter.measure(caller, part, meter.now(), parts.next());
    }

    @Override
    public void close() {
      parts.close();
    }
  }
}
