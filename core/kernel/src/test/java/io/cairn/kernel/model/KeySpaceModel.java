// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.model;

import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A key space that stores only a log of changes, and derives every state from it. Requests are
 * assumed to have passed the checks that do not look at the state. Each request returns its result,
 * or the {@link Reason} for its refusal.
 *
 * <p>The simulator's {@code StoreModel} describes the same API. Keep the two formulations
 * different, so that an error in one is unlikely to be in the other.
 */
final class KeySpaceModel {
  private final LongFunction<ResponseHeader> headers;
  private final List<Change> log = new ArrayList<>();
  final Set<Long> leases = new TreeSet<>();

  /** The revision after the last complete request. A request in progress logs at the next one. */
  long revision = 1;

  long compactRevision = -1;

  /** A put of a key, or its deletion if {@code put} is null. */
  private record Change(long revision, Bytes key, @Nullable PutRequest put) {}

  /** An operation that has passed all its checks. */
  private interface Step {
    OperationResult run(LongFunction<ResponseHeader> header);
  }

  KeySpaceModel(LongFunction<ResponseHeader> headers) {
    this.headers = headers;
  }

  // ---- requests

  Object put(PutRequest put) {
    return apply(put);
  }

  Object delete(DeleteRequest delete) {
    return apply(delete);
  }

  Object txn(TxnRequest txn) {
    return apply(txn);
  }

  Object range(RangeRequest range) {
    // Only a transaction checks a negative revision.
    return range.revision() < 0 ? read(range, headers) : apply(range);
  }

  Object compact(long to) {
    if (compactRevision < to && to <= revision) {
      compactRevision = to;
      return headers.apply(revision);
    }
    return unavailable(to);
  }

  /** Revokes a lease and deletes its keys. */
  void revoke(long lease) {
    leases.remove(lease);
    keysOf(lease).forEach(key -> append(key, null));
    revision = lastLogged();
  }

  /** The keys that are attached to a lease. */
  List<Bytes> keysOf(long lease) {
    return state(revision).values().stream()
        .filter(kv -> kv.lease() == lease)
        .map(KeyValue::key)
        .toList();
  }

  // ---- the log

  SortedMap<Bytes, KeyValue> state(long at) {
    SortedMap<Bytes, List<Change>> generations = new TreeMap<>();
    for (Change change : log) {
      if (change.revision() > at) {
        break;
      }
      if (change.put() == null) {
        generations.remove(change.key());
      } else {
        generations.computeIfAbsent(change.key(), _ -> new ArrayList<>()).add(change);
      }
    }
    SortedMap<Bytes, KeyValue> state = new TreeMap<>();
    generations.forEach((key, generation) -> state.put(key, keyValue(key, generation)));
    return state;
  }

  /** Derives a key's fields from its generation: the puts since its last deletion. */
  private static KeyValue keyValue(Bytes key, List<Change> generation) {
    Bytes value = Bytes.EMPTY;
    long lease = 0;
    for (Change change : generation) {
      PutRequest put = Objects.requireNonNull(change.put());
      value = put.ignoreValue() ? value : put.value();
      lease = put.ignoreLease() ? lease : put.lease();
    }
    long created = generation.getFirst().revision();
    long modified = generation.getLast().revision();
    return new KeyValue(key, created, modified, generation.size(), value, lease);
  }

  /** The key-values of a range after all logged changes. */
  private List<KeyValue> latest(KeyRange range) {
    return state(lastLogged()).values().stream().filter(kv -> range.contains(kv.key())).toList();
  }

  private long lastLogged() {
    return log.isEmpty() ? 1 : log.getLast().revision();
  }

  private void append(Bytes key, @Nullable PutRequest put) {
    log.add(new Change(revision + 1, key, put));
  }

  // ---- operations

  private Object apply(Operation request) {
    try {
      OperationResult result = plan(request).run(headers);
      revision = lastLogged();
      return result;
    } catch (StoreException refusal) {
      return refusal.reason();
    }
  }

  /**
   * Chooses all branches and makes all checks. Planning logs nothing, so it sees the state before
   * the request, and a refusal has no effect.
   */
  private Step plan(Operation operation) {
    return switch (operation) {
      case RangeRequest range -> {
        long at = range.revision();
        require(at == 0 || (compactRevision <= at && at <= revision), unavailable(at));
        yield header -> read(range, header);
      }
      case PutRequest put -> {
        boolean isComplete = !put.ignoreValue() && !put.ignoreLease();
        require(put.lease() == 0 || leases.contains(put.lease()), new Reason.LeaseNotFound());
        require(isComplete || state(revision).containsKey(put.key()), new Reason.KeyNotFound());
        yield header -> write(put, header);
      }
      case DeleteRequest delete -> header -> remove(delete, header);
      case TxnRequest txn -> planTxn(txn);
      case Operation.Missing _ -> throw new AssertionError("refused before");
    };
  }

  private Step planTxn(TxnRequest txn) {
    boolean failed = txn.compares().stream().anyMatch(this::fails);
    List<Operation> branch = failed ? txn.failure() : txn.success();
    List<Step> steps = branch.stream().map(this::plan).toList();
    return header -> {
      List<OperationResult> responses = new ArrayList<>();
      for (int i = 0; i < steps.size(); i++) {
        boolean isNested = branch.get(i) instanceof TxnRequest;
        responses.add(steps.get(i).run(at -> ResponseHeader.ofRevision(isNested ? 0 : at)));
      }
      return new TxnResult(header.apply(lastLogged()), !failed, responses);
    };
  }

  private static void require(boolean condition, Reason otherwise) {
    if (!condition) {
      throw new StoreException(otherwise);
    }
  }

  private Reason unavailable(long at) {
    return at > revision ? new Reason.FutureRevision() : new Reason.Compacted(compactRevision);
  }

  private RangeResult read(RangeRequest range, LongFunction<ResponseHeader> header) {
    long at = range.revision() > 0 ? range.revision() : lastLogged();
    return range(range, state(at), header.apply(lastLogged()));
  }

  private PutResult write(PutRequest put, LongFunction<ResponseHeader> header) {
    KeyValue previous = put.prevKv() ? state(lastLogged()).get(put.key()) : null;
    append(put.key(), put);
    return new PutResult(
        header.apply(lastLogged()), previous == null ? null : KeyValueFormat.encode(previous));
  }

  private DeleteResult remove(DeleteRequest delete, LongFunction<ResponseHeader> header) {
    List<KeyValue> deleted = latest(delete.range());
    deleted.forEach(kv -> append(kv.key(), null));
    return new DeleteResult(
        header.apply(lastLogged()),
        deleted.size(),
        delete.prevKv() ? deleted.stream().map(KeyValueFormat::encode).toList() : List.of());
  }

  // ---- comparisons, as a search for a counterexample

  private boolean fails(Compare compare) {
    List<KeyValue> kvs = latest(compare.range());
    Compare.Result claim = compare.result();
    return switch (compare.target()) {
      case VALUE ->
          kvs.isEmpty()
              || refutes(kvs.stream().map(KeyValue::value).toList(), claim, compare.bytes());
      case VERSION -> refutes(column(kvs, KeyValue::version), claim, compare.number());
      case CREATE -> refutes(column(kvs, KeyValue::createRevision), claim, compare.number());
      case MOD -> refutes(column(kvs, KeyValue::modRevision), claim, compare.number());
      case LEASE -> refutes(column(kvs, KeyValue::lease), claim, compare.number());
      case UNKNOWN -> refutes(List.of(0L), claim, 0L);
    };
  }

  /** The values of a numeric field. A range without keys counts as one zero. */
  private static List<Long> column(List<KeyValue> kvs, ToLongFunction<KeyValue> field) {
    return kvs.isEmpty() ? List.of(0L) : kvs.stream().mapToLong(field).boxed().toList();
  }

  /** Whether any stored value is not in the claimed relation to the operand. */
  private static <T extends Comparable<T>> boolean refutes(
      List<T> stored, Compare.Result claim, T operand) {
    TreeSet<T> values = new TreeSet<>(stored);
    return switch (claim) {
      case EQUAL -> values.lower(operand) != null || values.higher(operand) != null;
      case NOT_EQUAL -> values.contains(operand);
      case GREATER -> values.floor(operand) != null;
      case LESS -> values.ceiling(operand) != null;
      case UNKNOWN -> false;
    };
  }

  // ---- ranges, step by step as etcd does them

  private static RangeResult range(
      RangeRequest range, SortedMap<Bytes, KeyValue> state, ResponseHeader header) {
    List<KeyValue> kvs =
        new ArrayList<>(
            state.values().stream().filter(kv -> range.range().contains(kv.key())).toList());
    long count = kvs.size();
    if (range.countOnly()) {
      return new RangeResult(header, List.of(), false, count);
    }
    long limit = Math.max(0, range.limit());
    boolean fetchesAll = range.order() != SortOrder.NONE || range.isFiltered() || limit == 0;
    if (!fetchesAll && kvs.size() > limit + 1) {
      kvs = new ArrayList<>(kvs.subList(0, (int) limit + 1));
    }
    if (range.maxModRevision() != 0) {
      kvs.removeIf(kv -> kv.modRevision() > range.maxModRevision());
    }
    if (range.minModRevision() != 0) {
      kvs.removeIf(kv -> kv.modRevision() < range.minModRevision());
    }
    if (range.maxCreateRevision() != 0) {
      kvs.removeIf(kv -> kv.createRevision() > range.maxCreateRevision());
    }
    if (range.minCreateRevision() != 0) {
      kvs.removeIf(kv -> kv.createRevision() < range.minCreateRevision());
    }
    Comparator<KeyValue> byTarget = byTarget(range.target());
    kvs.sort(range.order() == SortOrder.DESCEND ? Collections.reverseOrder(byTarget) : byTarget);
    boolean more = limit > 0 && kvs.size() > limit;
    if (more) {
      kvs = kvs.subList(0, (int) limit);
    }
    List<Bytes> encoded = new ArrayList<>();
    for (KeyValue kv : kvs) {
      KeyValue shown = kv;
      if (range.keysOnly()) {
        shown =
            new KeyValue(
                kv.key(),
                kv.createRevision(),
                kv.modRevision(),
                kv.version(),
                Bytes.EMPTY,
                range.target() == SortTarget.VALUE ? kv.lease() : 0);
      }
      encoded.add(KeyValueFormat.encode(shown));
    }
    return new RangeResult(header, encoded, more, count);
  }

  private static Comparator<KeyValue> byTarget(SortTarget target) {
    return switch (target) {
      case KEY -> Comparator.comparing(KeyValue::key);
      case VERSION -> Comparator.comparingLong(KeyValue::version);
      case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
      case MOD -> Comparator.comparingLong(KeyValue::modRevision);
      case VALUE -> Comparator.comparing(KeyValue::value);
      case UNKNOWN -> throw new AssertionError("refused before");
    };
  }

  // ---- a literal implementation of the rule on duplicate keys

  private record Touched(Set<Bytes> puts, List<KeyRange> deletes) {}

  /** Whether a list of operations puts a key twice, as etcd sees it. */
  static boolean putsTwice(List<Operation> operations) {
    return touched(operations) == null;
  }

  private static @Nullable Touched touched(List<Operation> operations) {
    List<KeyRange> deletes = new ArrayList<>();
    Set<Bytes> puts = new HashSet<>();
    for (Operation operation : operations) {
      if (operation instanceof DeleteRequest delete) {
        deletes.add(delete.range());
      }
    }
    for (Operation operation : operations) {
      if (operation instanceof TxnRequest txn) {
        Touched success = touched(txn.success());
        Touched failure = touched(txn.failure());
        if (success == null || failure == null) {
          return null;
        }
        Set<Bytes> either = new HashSet<>(success.puts);
        either.addAll(failure.puts);
        for (Bytes key : either) {
          if (puts.contains(key) || covers(deletes, key)) {
            return null;
          }
        }
        puts.addAll(either);
        deletes.addAll(success.deletes);
        deletes.addAll(failure.deletes);
      }
    }
    for (Operation operation : operations) {
      if (operation instanceof PutRequest put
          && (!puts.add(put.key()) || covers(deletes, put.key()))) {
        return null;
      }
    }
    return new Touched(puts, deletes);
  }

  private static boolean covers(List<KeyRange> deletes, Bytes key) {
    return deletes.stream().anyMatch(range -> !range.isOpenEnded() && range.contains(key));
  }
}
