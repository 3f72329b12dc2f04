// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static io.cairn.spi.store.Caller.LOCAL;

import com.google.protobuf.Message;
import io.cairn.endtoend.Etcdctl;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A server with one member, and the requests that the tests send to it. */
record Store(int port, StoreService service) {
  static PutRequest put(String key, long lease) {
    return new PutRequest(
        Bytes.utf8(key), Bytes.utf8("value of " + key), lease, false, false, false);
  }

  static DeleteRequest delete(String key, String end) {
    return new DeleteRequest(new KeyRange(Bytes.utf8(key), Bytes.utf8(end)), false);
  }

  /** Whether the request is a revision's transaction, and not a probe of the limits. */
  static boolean isReplayed(Message request) {
    return request instanceof io.cairn.apiprotos.etcdserverpb.TxnRequest txn
        && txn.getSuccessCount() > 0;
  }

  String url() {
    return "http://127.0.0.1:" + port;
  }

  /** Runs etcdctl with arguments that are separated by spaces. */
  String etcdctl(String arguments) throws Exception {
    return new Etcdctl(url()).ok(arguments.split(" ", -1));
  }

  void write(Operation... operations) {
    var _ = get(service.kv().txn(LOCAL, new TxnRequest(List.of(), List.of(operations), List.of())));
  }

  /** Creates one revision for each key. */
  void fill(String prefix, int keys) {
    IntStream.range(0, keys).forEach(i -> write(put(prefix + i, 0)));
  }

  void compact(long revision) {
    var _ = get(service.kv().compact(LOCAL, new CompactRequest(revision, true)));
  }

  RangeResult all() {
    return get(service.kv().range(LOCAL, RangeRequest.of(KeyRange.ALL)));
  }

  long revision() {
    return all().header().revision();
  }

  MaintenanceService.KvHash hash() {
    return get(service.maintenance().hashKv(LOCAL, 0));
  }

  void grant(long lease, long ttlSeconds) {
    var _ = get(service.lease().grant(LOCAL, lease, ttlSeconds));
  }

  void revoke(long lease) {
    var _ = get(service.lease().revoke(LOCAL, lease));
  }

  LeaseService.TimeToLive lease(long id) {
    return get(service.lease().timeToLive(LOCAL, id, false));
  }

  /** The granted TTL of each lease. */
  Map<Long, Long> leases() {
    return get(service.lease().list(LOCAL)).ids().stream()
        .collect(Collectors.toMap(id -> id, id -> lease(id).grantedTtlSeconds()));
  }

  List<Alarm> alarm(Alarm.Action action, Alarm.Kind kind) {
    return get(service.maintenance().alarm(LOCAL, action, new Alarm(1, kind))).alarms();
  }

  boolean isFenced() {
    return !alarm(Alarm.Action.GET, Alarm.Kind.CORRUPT).isEmpty();
  }

  /** What two stores must agree on after a switch. */
  List<Object> state() {
    return List.of(revision(), hash().hash(), all().kvs(), leases());
  }

  private static <T> T get(CompletionStage<T> request) {
    return request.toCompletableFuture().join();
  }
}
