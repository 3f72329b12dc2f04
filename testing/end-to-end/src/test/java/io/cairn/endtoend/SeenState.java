// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.HashKVRequest;
import io.cairn.apiprotos.etcdserverpb.HashKVResponse;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RangeResponse;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/**
 * Writes a varied history and reads back the client-visible state, so that stores can be compared.
 */
public final class SeenState {
  private static final int KEYS = 300;
  private static final long LEASE = 4711;
  private static final ByteString VALUE = ByteString.copyFromUtf8("v".repeat(900));
  private static final ByteString FIRST = ByteString.copyFrom(new byte[1]);

  private SeenState() {}

  /**
   * Writes a history of puts, deletions, transactions and leased keys.
   *
   * @param requests the number of changes
   * @param compacts whether to compact part of the history. The data of etcd 3.4 does not show
   *     which revisions are compacted.
   */
  public static void fill(GrpcClient client, int requests, boolean compacts) {
    SplittableRandom random = new SplittableRandom(1);
    client.grant(LEASE, 600);
    for (int i = 0; i < requests; i++) {
      String key = "key-" + random.nextInt(KEYS);
      switch (random.nextInt(5)) {
        case 0 -> {
          client.delete(key);
        }
        case 1 -> {
          var _ = client.kv().put(put(key).toBuilder().setLease(LEASE).build());
        }
        case 2 -> {
          var _ =
              client
                  .kv()
                  .txn(
                      TxnRequest.newBuilder()
                          .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                          .addSuccess(RequestOp.newBuilder().setRequestPut(put(key + "/b")))
                          .build());
        }
        default -> {
          var _ = client.kv().put(put(key));
        }
      }
      if (compacts && i == requests * 2 / 3) {
        client.compact(requests / 3);
      }
    }
  }

  static PutRequest put(String key) {
    return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(VALUE).build();
  }

  /**
   * Returns the client-visible state: the lease, the keys at some readable revisions, and the
   * hashes one revision later. The compact revision itself is not hashed, because its hash changes
   * when a member restarts.
   */
  public static List<String> of(GrpcClient client) {
    List<String> seen = new ArrayList<>();
    HashKVResponse now = client.maintenance().hashKV(HashKVRequest.getDefaultInstance());
    long latest = now.getHeader().getRevision();
    long floor = Math.max(1, now.getCompactRevision());
    seen.add("latest %d with hash %08x, floor %d".formatted(latest, now.getHash(), floor));
    for (long at = floor; at <= latest; at += 1 + (latest - floor) / 10) {
      HashKVResponse hash = client.hash(Math.min(at + 1, latest));
      RangeResponse all =
          client
              .kv()
              .range(
                  RangeRequest.newBuilder()
                      .setKey(FIRST)
                      .setRangeEnd(FIRST)
                      .setRevision(at)
                      .build());
      seen.add(
          "at %d: hash %08x, keys %08x".formatted(at, hash.getHash(), all.getKvsList().hashCode()));
    }
    var lease = client.timeToLive(LEASE);
    seen.add(
        "lease of %d s with %s"
            .formatted(
                lease.getGrantedTTL(),
                lease.getKeysList().stream().map(ByteString::toStringUtf8).sorted().toList()));
    return seen;
  }
}
