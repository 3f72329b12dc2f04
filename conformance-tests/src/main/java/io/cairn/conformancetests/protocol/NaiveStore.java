// SPDX-License-Identifier: Apache-2.0
package io.cairn.conformancetests.protocol;

import com.google.protobuf.ByteString;
import io.cairn.apiprotos.etcdserverpb.Compare;
import io.cairn.apiprotos.etcdserverpb.DeleteRangeRequest;
import io.cairn.apiprotos.etcdserverpb.PutRequest;
import io.cairn.apiprotos.etcdserverpb.RangeRequest;
import io.cairn.apiprotos.etcdserverpb.RequestOp;
import io.cairn.apiprotos.etcdserverpb.TxnRequest;
import io.cairn.apiprotos.mvccpb.Event;
import io.cairn.apiprotos.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A minimal model of a store, which keeps a sorted map of one test's keys for each revision. The
 * model is slow, but easy to verify.
 */
final class NaiveStore {
  /** One response, without its header. */
  record Result(List<KeyValue> kvs, long count, boolean more, boolean succeeded) {
    static Result of(List<KeyValue> kvs) {
      return new Result(List.copyOf(kvs), kvs.size(), false, true);
    }
  }

  private static final Comparator<ByteString> UNSIGNED =
      ByteString.unsignedLexicographicalComparator();

  private final NavigableMap<Long, SortedMap<ByteString, KeyValue>> history = new TreeMap<>();
  private final List<Event> events = new ArrayList<>();
  private NavigableMap<ByteString, KeyValue> present = new TreeMap<>(UNSIGNED);
  private long revision;
  private boolean changed;

  /** Creates an empty store that starts at {@code revision}. */
  NaiveStore(long revision) {
    this.revision = revision;
    history.put(revision, present);
  }

  /** The revision at which the model began. */
  long first() {
    return history.firstKey();
  }

  /** The latest revision. */
  long revision() {
    return revision;
  }

  /** All events so far, in order. */
  List<Event> events() {
    return List.copyOf(events);
  }

  /** Executes one top-level request: a put, a deletion, a transaction or a range read. */
  List<Result> apply(RequestOp request) {
    NavigableMap<ByteString, KeyValue> before = present;
    present = new TreeMap<>(before);
    changed = false;
    List<Result> results = new ArrayList<>();
    execute(request, before, results);
    if (changed) {
      revision++;
      history.put(revision, present);
    } else {
      present = before;
    }
    return results;
  }

  private void execute(
      RequestOp request, SortedMap<ByteString, KeyValue> before, List<Result> results) {
    switch (request.getRequestCase()) {
      case REQUEST_PUT -> results.add(put(request.getRequestPut()));
      case REQUEST_DELETE_RANGE -> results.add(delete(request.getRequestDeleteRange()));
      case REQUEST_RANGE -> results.add(range(request.getRequestRange()));
      case REQUEST_TXN -> {
        TxnRequest txn = request.getRequestTxn();
        boolean holds = txn.getCompareList().stream().allMatch(compare -> holds(compare, before));
        results.add(new Result(List.of(), 0, false, holds));
        for (RequestOp each : holds ? txn.getSuccessList() : txn.getFailureList()) {
          execute(each, before, results);
        }
      }
      case REQUEST_NOT_SET -> throw new IllegalArgumentException("no request");
    }
  }

  private Result put(PutRequest request) {
    KeyValue old = present.get(request.getKey());
    KeyValue.Builder kv =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(old != null && request.getIgnoreValue() ? old.getValue() : request.getValue())
            .setLease(old != null && request.getIgnoreLease() ? old.getLease() : request.getLease())
            .setCreateRevision(old == null ? revision + 1 : old.getCreateRevision())
            .setModRevision(revision + 1)
            .setVersion(old == null ? 1 : old.getVersion() + 1);
    present.put(request.getKey(), kv.build());
    events.add(Event.newBuilder().setKv(kv).build());
    changed = true;
    return Result.of(request.getPrevKv() && old != null ? List.of(old) : List.of());
  }

  private Result delete(DeleteRangeRequest request) {
    List<KeyValue> gone =
        List.copyOf(in(present, request.getKey(), request.getRangeEnd()).values());
    for (KeyValue kv : gone) {
      present.remove(kv.getKey());
      events.add(
          Event.newBuilder()
              .setType(Event.EventType.DELETE)
              .setKv(KeyValue.newBuilder().setKey(kv.getKey()).setModRevision(revision + 1))
              .build());
      changed = true;
    }
    return new Result(request.getPrevKv() ? gone : List.of(), gone.size(), false, true);
  }

  private Result range(RangeRequest request) {
    SortedMap<ByteString, KeyValue> then = present;
    if (request.getRevision() > 0) {
      Map.Entry<Long, SortedMap<ByteString, KeyValue>> at =
          history.floorEntry(request.getRevision());
      then = at == null ? new TreeMap<>(UNSIGNED) : at.getValue();
    }
    List<KeyValue> all = List.copyOf(in(then, request.getKey(), request.getRangeEnd()).values());
    if (request.getCountOnly()) {
      return new Result(List.of(), all.size(), false, true);
    }
    List<KeyValue> left =
        new ArrayList<>(
            all.stream()
                .filter(kv ->
                    (request.getMinModRevision() == 0
                            || kv.getModRevision() >= request.getMinModRevision())
                        && kv.getCreateRevision() >= request.getMinCreateRevision()
                        && (request.getMaxModRevision() == 0
                            || kv.getModRevision() <= request.getMaxModRevision())
                        && (request.getMaxCreateRevision() == 0
                            || kv.getCreateRevision() <= request.getMaxCreateRevision()))
                .toList());
    left.sort(
        switch (request.getSortTarget()) {
          case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, UNSIGNED);
          case VALUE -> Comparator.comparing(KeyValue::getValue, UNSIGNED);
          case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
          case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
          case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
        });
    if (request.getSortOrder() == RangeRequest.SortOrder.DESCEND) {
      left = new ArrayList<>(left.reversed());
    }
    boolean more = request.getLimit() > 0 && left.size() > request.getLimit();
    if (more) {
      left = left.subList(0, (int) request.getLimit());
    }
    if (request.getKeysOnly()) {
      left.replaceAll(kv -> kv.toBuilder().clearValue().build());
    }
    return new Result(List.copyOf(left), all.size(), more, true);
  }

  private static boolean holds(Compare compare, SortedMap<ByteString, KeyValue> before) {
    List<KeyValue> found =
        List.copyOf(in(before, compare.getKey(), compare.getRangeEnd()).values());
    if (found.isEmpty()) {
      return compare.getTarget() != Compare.CompareTarget.VALUE
          && holds(compare, KeyValue.getDefaultInstance());
    }
    return found.stream().allMatch(kv -> holds(compare, kv));
  }

  private static boolean holds(Compare compare, KeyValue kv) {
    int sign =
        switch (compare.getTarget()) {
          case VERSION -> Long.compare(kv.getVersion(), compare.getVersion());
          case CREATE -> Long.compare(kv.getCreateRevision(), compare.getCreateRevision());
          case MOD -> Long.compare(kv.getModRevision(), compare.getModRevision());
          case VALUE -> UNSIGNED.compare(kv.getValue(), compare.getValue());
          case LEASE -> Long.compare(kv.getLease(), compare.getLease());
          case UNRECOGNIZED -> throw new IllegalArgumentException("no target");
        };
    return switch (compare.getResult()) {
      case EQUAL -> sign == 0;
      case GREATER -> sign > 0;
      case LESS -> sign < 0;
      case NOT_EQUAL -> sign != 0;
      case UNRECOGNIZED -> throw new IllegalArgumentException("no result");
    };
  }

  private static SortedMap<ByteString, KeyValue> in(
      SortedMap<ByteString, KeyValue> all, ByteString key, ByteString end) {
    ByteString last = end.isEmpty() ? key.concat(Requests.FROM_KEY) : end;
    return UNSIGNED.compare(key, last) >= 0 ? new TreeMap<>(UNSIGNED) : all.subMap(key, last);
  }
}
