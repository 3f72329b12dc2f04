// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeResponse;
import io.cairn.apiprotos.etcdserverpb.KVGrpc;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.PutResponse;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.grpc.stub.StreamObserver;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A faulty service that never deletes keys, and whose range responses always report more keys. */
final class EndlessPages extends KVGrpc.KVImplBase {
  private final NavigableMap<ByteString, ByteString> entries =
      new ConcurrentSkipListMap<>(ByteString.unsignedLexicographicalComparator());

  @Override
  public void put(PutRequest request, StreamObserver<PutResponse> response) {
    entries.put(request.getKey(), request.getValue());
    response.onNext(PutResponse.getDefaultInstance());
    response.onCompleted();
  }

  @Override
  public void range(RangeRequest request, StreamObserver<RangeResponse> response) {
    RangeResponse.Builder page = RangeResponse.newBuilder().setMore(true).setCount(entries.size());
    entries.subMap(request.getKey(), request.getRangeEnd()).entrySet().stream()
        .limit(request.getLimit() == 0 ? Long.MAX_VALUE : request.getLimit())
        .forEach(entry ->
            page.addKvs(KeyValue.newBuilder().setKey(entry.getKey()).setValue(entry.getValue())));
    response.onNext(page.build());
    response.onCompleted();
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> response) {
    response.onNext(DeleteRangeResponse.getDefaultInstance());
    response.onCompleted();
  }
}
