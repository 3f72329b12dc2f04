// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.watch;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.endtoend.GrpcClient;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Changes keys in random transactions, and keeps the list of all events. Only one thread may write
 * at a time.
 */
final class RandomWriter {
  /** The keys of large transactions; three of them fit into a request. */
  private static final List<String> LARGE_KEYS = List.of("x", "y", "z");

  private static final int LARGE_BYTES = 480_000;

  /**
   * When previous values are included, every large transaction except the first needs fragments.
   */
  private static final int REVISIONS_PER_LARGE = 75;

  private static final int SMALL_KEYS = 9;

  private final GrpcClient client;
  private final String prefix;
  private final SplittableRandom random;
  private final List<Seen> events = new ArrayList<>();

  /** The revisions of the keys that exist. */
  private final Map<String, Long> present = new HashMap<>();

  private int transactions;

  // Written by the writer's thread, read by threads that need a revision close to the current one.
  private volatile long revision;

  RandomWriter(GrpcClient client, String prefix, SplittableRandom random) {
    this.client = client;
    this.prefix = prefix;
    this.random = random;
    write();
  }

  /** The latest revision. */
  long revision() {
    return revision;
  }

  /** All events so far. */
  List<Seen> events() {
    return events;
  }

  /** Makes {@code count} revisions. */
  void write(int count) {
    for (int i = 0; i < count; i++) {
      write();
    }
  }

  private void write() {
    boolean large = ++transactions % REVISIONS_PER_LARGE == 0;
    Set<String> keys = new LinkedHashSet<>();
    if (large) {
      keys.addAll(LARGE_KEYS);
    } else {
      for (int i = random.nextInt(4); i >= 0; i--) {
        keys.add(Integer.toString(random.nextInt(SMALL_KEYS)));
      }
    }
    ByteString value = ByteString.copyFrom(new byte[large ? LARGE_BYTES : random.nextInt(2_000)]);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    List<Seen> changes = new ArrayList<>();
    for (String name : keys) {
      String key = prefix + name;
      boolean deletion = !large && present.containsKey(key) && random.nextInt(4) == 0;
      txn.addSuccess(deletion ? delete(key) : put(key, value));
      changes.add(new Seen(0, key, deletion, present.getOrDefault(key, 0L)));
    }
    long made = client.kv().txn(txn.build()).getHeader().getRevision();
    for (Seen change : changes) {
      events.add(new Seen(made, change.key(), change.deletion(), change.previous()));
      if (change.deletion()) {
        present.remove(change.key());
      } else {
        present.put(change.key(), made);
      }
    }
    revision = made;
  }

  private static RequestOp put(String key, ByteString value) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(value))
        .build();
  }

  private static RequestOp delete(String key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
        .build();
  }
}
