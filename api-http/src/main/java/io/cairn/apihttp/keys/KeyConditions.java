// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import com.google.protobuf.ByteString;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareResult;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareTarget;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.Optional;

/** Conditional HTTP requests for keys. The ETag of a key is its modification revision. */
final class KeyConditions {
  private KeyConditions() {}

  /** The entity tag of a key that was last modified at {@code revision}. */
  static String tag(long revision) {
    return "\"" + revision + "\"";
  }

  /**
   * Validates the conditional headers before the request is executed.
   *
   * @throws ApiError.Failure if a condition is malformed
   */
  static void check(HttpRequest request) {
    var _ = condition(request, ByteString.EMPTY);
  }

  /**
   * Builds a transaction from the conditional headers of {@code request}. If the conditions hold,
   * the transaction applies {@code change}. Otherwise it reads the key.
   */
  static TxnRequest guard(HttpRequest request, ByteString key, RequestOp change) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(change);
    condition(request, key)
        .ifPresent(condition ->
            txn.addCompare(condition)
                .addFailure(
                    RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true))));
    return txn.build();
  }

  private static Optional<Compare> condition(HttpRequest request, ByteString key) {
    String match = request.headers().get(HttpHeaderNames.IF_MATCH, "");
    String noneMatch = request.headers().get(HttpHeaderNames.IF_NONE_MATCH, "");
    Compare.Builder compare = Compare.newBuilder().setKey(key).setTarget(CompareTarget.MOD);
    if (noneMatch.equals("*")) {
      return Optional.of(compare.setResult(CompareResult.EQUAL).setModRevision(0).build());
    }
    if (match.equals("*")) {
      return Optional.of(compare.setResult(CompareResult.NOT_EQUAL).setModRevision(0).build());
    }
    if (match.isEmpty() && noneMatch.isEmpty()) {
      return Optional.empty();
    }
    boolean equal = !match.isEmpty();
    return Optional.of(
        compare
            .setResult(equal ? CompareResult.EQUAL : CompareResult.NOT_EQUAL)
            .setModRevision(revision(equal ? match : noneMatch))
            .build());
  }

  private static long revision(String tag) {
    String number = tag.replace("\"", "").strip();
    try {
      return Long.parseLong(number);
    } catch (NumberFormatException e) {
      throw new ApiError.Failure(
          ApiError.malformed("an entity tag must be the revision of a key, not '" + tag + "'"));
    }
  }
}
