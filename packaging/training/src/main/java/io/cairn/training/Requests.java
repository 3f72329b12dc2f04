// SPDX-License-Identifier: Apache-2.0
package io.cairn.training;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;

/** Builds the requests for the training run. */
final class Requests {
  private static final ByteString VALUE = ByteString.copyFrom(new byte[256]);

  private Requests() {}

  /**
   * Maps {@code number} to an eight-digit key. There are {@code keys} distinct results. Consecutive
   * values of {@code number} give keys that are far apart.
   */
  static ByteString key(int number, int keys) {
    return ByteString.copyFromUtf8(Long.toString(100_000_000 + number * 7919L % keys).substring(1));
  }

  static PutRequest put(ByteString key) {
    return PutRequest.newBuilder().setKey(key).setValue(VALUE).build();
  }

  static RangeRequest get(ByteString key) {
    return RangeRequest.newBuilder().setKey(key).build();
  }

  static RangeRequest page(ByteString from, long limit) {
    return RangeRequest.newBuilder()
        .setKey(from)
        .setRangeEnd(ByteString.copyFrom(new byte[1]))
        .setLimit(limit)
        .build();
  }

  static TxnRequest compareAndSwap(ByteString key) {
    return TxnRequest.newBuilder()
        .addCompare(
            Compare.newBuilder()
                .setResult(Compare.CompareResult.GREATER)
                .setTarget(Compare.CompareTarget.VERSION)
                .setKey(key)
                .setVersion(0))
        .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
        .addFailure(RequestOp.newBuilder().setRequestRange(get(key)))
        .build();
  }
}
