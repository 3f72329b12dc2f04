// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.keys;

import com.google.protobuf.ByteString;
import io.cairn.apihttp.exchange.ApiError;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareResult;
import io.cairn.apiprotos.etcdserverpb.Compare.CompareTarget;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.etcdserverpb.TxnResponse;
import io.cairn.apiprotos.mvccpb.KeyValue;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The condition of an HTTP request that changes a key.
 *
 * <p>The ETag of a key is its modification revision and a checksum of its value. The revision alone
 * recurs in a store that replaces this one at its address, and so does the cluster's id.
 *
 * @param result how the key's revision must compare with {@code revision}; null without a condition
 * @param tag the entity tag that the client has named; null if it has named only a revision
 */
record KeyConditions(@Nullable CompareResult result, long revision, @Nullable String tag) {
  private static final Pattern TAG = Pattern.compile("(\\d{1,18})(-[0-9a-f]{8})?");

  /** A revision that no key has. */
  private static final long NEVER = -1;

  /** The entity tag of a key that was last modified at {@code revision}. */
  static String tag(long revision, int checksum) {
    return "\"" + revision + "-" + HexFormat.of().toHexDigits(checksum) + "\"";
  }

  static String tag(KeyValue kv) {
    return tag(kv.getModRevision(), checksum(kv.getValue()));
  }

  static int checksum(ByteString value) {
    CRC32C checksum = new CRC32C();
    checksum.update(value.asReadOnlyByteBuffer());
    return (int) checksum.getValue();
  }

  /**
   * Parses the conditional headers of {@code request}.
   *
   * @throws ApiError.Failure if a condition is malformed
   */
  static KeyConditions of(HttpRequest request) {
    String match = request.headers().get(HttpHeaderNames.IF_MATCH, "");
    String noneMatch = request.headers().get(HttpHeaderNames.IF_NONE_MATCH, "");
    if (noneMatch.equals("*")) {
      return new KeyConditions(CompareResult.EQUAL, 0, null);
    }
    if (match.equals("*")) {
      return new KeyConditions(CompareResult.NOT_EQUAL, 0, null);
    }
    if (match.isEmpty() && noneMatch.isEmpty()) {
      return new KeyConditions(null, 0, null);
    }
    String given = match.isEmpty() ? noneMatch : match;
    Matcher parts = TAG.matcher(given.replace("\"", "").strip());
    if (!parts.matches()) {
      throw new ApiError.Failure(
          ApiError.malformed(
              "an entity tag must be the ETag or the revision of a key, not '" + given + "'"));
    }
    return new KeyConditions(
        match.isEmpty() ? CompareResult.NOT_EQUAL : CompareResult.EQUAL,
        Long.parseLong(parts.group(1)),
        parts.group(2) == null ? null : "\"" + parts.group() + "\"");
  }

  /** Applies {@code change} if the condition holds. Otherwise the transaction reads the key. */
  CompletableFuture<TxnResponse> apply(StoreCalls calls, ByteString key, RequestOp change) {
    if (tag == null) {
      return calls.txn(guard(key, revision, change));
    }
    // A transaction cannot compare checksums. It compares the revision, which then fixes the value.
    return calls
        .range(RangeRequest.newBuilder().setKey(key).build())
        .thenCompose(found -> {
          calls.releaseResults();
          return calls.txn(guard(key, isTagged(found) ? revision : NEVER, change));
        });
  }

  private boolean isTagged(RangeResponse found) {
    return found.getKvsCount() > 0 && tag(found.getKvs(0)).equals(tag);
  }

  private TxnRequest guard(ByteString key, long compared, RequestOp change) {
    TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(change);
    if (result != null) {
      txn.addCompare(
              Compare.newBuilder()
                  .setKey(key)
                  .setTarget(CompareTarget.MOD)
                  .setResult(result)
                  .setModRevision(compared))
          .addFailure(
              RequestOp.newBuilder()
                  .setRequestRange(RangeRequest.newBuilder().setKey(key).setKeysOnly(true)));
    }
    return txn.build();
  }
}
