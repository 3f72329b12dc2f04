// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derives facts about a history's operations from their responses. The search uses these facts to
 * skip orderings of the operations that would contradict a later response:
 *
 * <ul>
 *   <li>the revision of an acknowledged change belongs to that change alone;
 *   <li>if an unacknowledged put wrote a unique value, a read of that value shows when the put took
 *       effect;
 *   <li>if a key-value was read at a revision, it was not overwritten or deleted before that
 *       revision. Its version is then known, and its key has existed since its create revision.
 * </ul>
 */
@OnLane("owner")
final class SearchPruning {
  private static final int HASHED_BYTES = 64;

  /** Identifies one write to a key by its modification revision. */
  private record Written(Bytes key, long modRevision) {}

  /** Identifies one lifetime of a key, from its creation to its deletion. */
  private record Created(Bytes key, long createRevision) {}

  private record Valued(Bytes key, Bytes value) {
    @Override
    public int hashCode() {
      return 31 * key.hashCode() + hashOf(value);
    }
  }

  private record Version(Bytes key, Bytes value, long version) {
    @Override
    public int hashCode() {
      return 31 * (31 * key.hashCode() + hashOf(value)) + Long.hashCode(version);
    }
  }

  /**
   * Hashes only the first bytes of the value. These bytes are enough to tell values apart, and
   * hashing a large value on every read would be slow.
   */
  private static int hashOf(Bytes value) {
    return value.slice(0, Math.min(value.length(), HASHED_BYTES)).hashCode();
  }

  /** The revisions of acknowledged changes. */
  private final BitSet taken = new BitSet();

  // The following maps are used only for lookups, so their order does not matter.
  private final Map<Written, Long> versions = new HashMap<>();
  private final Map<Valued, Long> firstSeenMods = new HashMap<>();
  private final Map<Written, Long> lastSeen = new HashMap<>();
  private final Map<Version, Long> lastSeenValues = new HashMap<>();
  private final Map<Created, NavigableMap<Long, Long>> versionsOf = new HashMap<>();
  private final Map<Created, Long> lastAlive = new HashMap<>();
  private final Set<Valued> put = new HashSet<>();
  private final Set<Valued> putAgain = new HashSet<>();

  /**
   * The keys that may have been written without a change of value. Such a write still gives the key
   * a new revision.
   */
  private final Set<Bytes> keptValues = new HashSet<>();

  private final Map<Long, Long> pinned = new HashMap<>();

  /**
   * The highest revision reported so far, as a function of time. The keys are the times at which
   * operations returned.
   */
  private final NavigableMap<Long, Long> known = new TreeMap<>();

  SearchPruning(List<Operation> history, List<Operation> judged) {
    for (Operation operation : history) {
      if (operation.outcome() instanceof Outcome.Ok(Object response) && changes(response)) {
        take(OrderedCheck.revisionOf(operation));
      }
    }
    for (Operation operation : judged) {
      if (operation.outcome() instanceof Outcome.Ok(Object response)) {
        see(operation, response);
      }
      notePuts(operation);
    }
    for (Operation operation : judged) {
      if (!operation.isOk()) {
        pin(operation);
      }
    }
    pinned.values().forEach(this::take);
    List<Operation> returned = new ArrayList<>(judged.stream().filter(Operation::isOk).toList());
    returned.sort(Comparator.comparingLong(Operation::returnedNanos));
    long highest = 0;
    for (Operation operation : returned) {
      highest = Math.max(highest, OrderedCheck.revisionOf(operation));
      known.put(operation.returnedNanos(), highest);
    }
  }

  /** Whether the response reports a change. */
  static boolean changes(@Nullable Object result) {
    return switch (result) {
      case PutResult _ -> true;
      case DeleteResult deleted -> deleted.deleted() > 0;
      case TxnResult txn -> txn.results().stream().anyMatch(SearchPruning::changes);
      case null, default -> false;
    };
  }

  private void take(long revision) {
    if (revision > 0 && revision < Integer.MAX_VALUE) {
      taken.set((int) revision);
    }
  }

  /**
   * Returns the lowest free revision above {@code revision}. A revision is free if no known change
   * was made at that revision. An operation that got no response may have taken effect at a free
   * revision.
   */
  long nextFree(long revision) {
    return revision + 1 < Integer.MAX_VALUE ? taken.nextClearBit((int) revision + 1) : revision + 1;
  }

  /** Returns the number of free revisions up to {@code revision}; see {@link #nextFree}. */
  long countFree(long revision) {
    return revision < Integer.MAX_VALUE
        ? revision - taken.get(0, (int) revision + 1).cardinality()
        : revision;
  }

  /**
   * Returns the highest revision that any response had reported before {@code operation} was
   * called. If the operation makes a change, that change has a higher revision.
   */
  long knownBefore(Operation operation) {
    Map.Entry<Long, Long> entry = known.lowerEntry(operation.calledNanos());
    return entry == null ? 0 : entry.getValue();
  }

  /**
   * For an operation that got no response, returns the revision at which it took effect. Returns 0
   * if that revision is unknown.
   */
  long pinned(Operation operation) {
    return pinned.getOrDefault(operation.number(), 0L);
  }

  /**
   * Returns the key's version after the write at {@code modRevision}, or 0 if no response shows
   * that version.
   */
  long versionAt(Bytes key, long modRevision) {
    return versions.getOrDefault(new Written(key, modRevision), 0L);
  }

  /**
   * Returns the key's version after its first known write above {@code revision}, or {@link
   * Long#MAX_VALUE} if there is none. A write is known if it appears in a response. Only writes
   * with the given create revision are considered.
   */
  long versionAfter(Bytes key, long createRevision, long revision) {
    NavigableMap<Long, Long> seen = versionsOf.get(new Created(key, createRevision));
    Map.Entry<Long, Long> later = seen == null ? null : seen.higherEntry(revision);
    return later == null ? Long.MAX_VALUE : later.getValue();
  }

  /**
   * Returns the last revision at which the key created at {@code createRevision} is known to have
   * existed.
   */
  long lastAlive(Bytes key, long createRevision) {
    return lastAlive.getOrDefault(new Created(key, createRevision), 0L);
  }

  /** The last revision at which the value written at {@code modRevision} certainly existed. */
  long lastSeen(Bytes key, long modRevision) {
    return lastSeen.getOrDefault(new Written(key, modRevision), 0L);
  }

  /**
   * Returns the last revision at which the key is known to have had this value and version. Use
   * this overload if the revision of the write is unknown.
   */
  long lastSeen(Bytes key, Bytes value, long version) {
    return putAgain.contains(new Valued(key, value))
        ? 0
        : lastSeenValues.getOrDefault(new Version(key, value, version), 0L);
  }

  private void see(Operation operation, Object response) {
    long revision = OrderedCheck.revisionOf(operation);
    long before = changes(response) ? revision - 1 : revision;
    switch (operation.call()) {
      case Call.Range(RangeRequest range) -> see(range, (RangeResult) response, before);
      case Call.Put _ -> see((PutResult) response, before);
      case Call.Delete _ -> see((DeleteResult) response, before);
      case Call.Txn(TxnRequest txn) -> see(txn, (TxnResult) response, before);
      case Call.Compact _, Call.Grant _, Call.Revoke _, Call.KeepAlive _ -> {}
    }
  }

  private void see(TxnRequest txn, TxnResult response, long revision) {
    var operations = response.succeeded() ? txn.success() : txn.failure();
    for (int i = 0; i < operations.size(); i++) {
      Object result = response.results().get(i);
      switch (operations.get(i)) {
        case RangeRequest range -> see(range, (RangeResult) result, revision);
        case TxnRequest nested -> see(nested, (TxnResult) result, revision);
        case PutRequest _ -> see((PutResult) result, revision);
        case io.cairn.spi.store.DeleteRequest _ -> see((DeleteResult) result, revision);
        case io.cairn.spi.store.Operation.Missing _ -> {}
      }
    }
  }

  private void see(RangeRequest range, RangeResult result, long revision) {
    if (range.revision() <= 0 && !range.keysOnly()) {
      result.kvs().forEach(kv -> see(kv, revision));
    }
  }

  private void see(PutResult result, long revision) {
    Bytes previous = result.prevKv();
    if (previous != null) {
      see(previous, revision);
    }
  }

  private void see(DeleteResult result, long revision) {
    result.prevKvs().forEach(kv -> see(kv, revision));
  }

  private void see(Bytes encoded, long revision) {
    KeyValue kv = KeyValueFormat.decode(encoded);
    Written written = new Written(kv.key(), kv.modRevision());
    versions.put(written, kv.version());
    lastSeen.merge(written, revision, Math::max);
    Created created = new Created(kv.key(), kv.createRevision());
    versionsOf.computeIfAbsent(created, _ -> new TreeMap<>()).put(kv.modRevision(), kv.version());
    lastAlive.merge(created, revision, Math::max);
    firstSeenMods.merge(new Valued(kv.key(), kv.value()), kv.modRevision(), Math::min);
    lastSeenValues.merge(new Version(kv.key(), kv.value(), kv.version()), revision, Math::max);
  }

  private void notePuts(Operation operation) {
    switch (operation.call()) {
      case Call.Put(PutRequest request) -> notePut(request, operation.isOk());
      case Call.Txn(TxnRequest txn) -> notePuts(txn, operation.isOk());
      case Call.Range _,
          Call.Delete _,
          Call.Compact _,
          Call.Grant _,
          Call.Revoke _,
          Call.KeepAlive _ -> {}
    }
  }

  private void notePuts(TxnRequest txn, boolean completed) {
    for (List<io.cairn.spi.store.Operation> branch : List.of(txn.success(), txn.failure())) {
      for (io.cairn.spi.store.Operation operation : branch) {
        switch (operation) {
          case PutRequest request -> notePut(request, completed);
          case TxnRequest nested -> notePuts(nested, completed);
          case RangeRequest _,
              io.cairn.spi.store.DeleteRequest _,
              io.cairn.spi.store.Operation.Missing _ -> {}
        }
      }
    }
  }

  private void notePut(PutRequest request, boolean completed) {
    Valued valued = new Valued(request.key(), request.value());
    if (!request.ignoreValue()) {
      if (!put.add(valued)) {
        putAgain.add(valued);
      }
    } else if (!completed) {
      keptValues.add(request.key());
    }
  }

  private void pin(Operation operation) {
    long revision =
        switch (operation.call()) {
          case Call.Put(PutRequest put) -> seenOf(put);
          case Call.Txn(TxnRequest txn) -> seenOf(txn);
          case Call.Range _,
              Call.Delete _,
              Call.Compact _,
              Call.Grant _,
              Call.Revoke _,
              Call.KeepAlive _ ->
              0;
        };
    if (revision != 0) {
      pinned.put(operation.number(), revision);
    }
  }

  private long seenOf(TxnRequest txn) {
    long revision = 0;
    for (List<io.cairn.spi.store.Operation> branch : List.of(txn.success(), txn.failure())) {
      for (io.cairn.spi.store.Operation operation : branch) {
        revision = Math.max(revision, seenOf(operation));
      }
    }
    return revision;
  }

  private long seenOf(io.cairn.spi.store.Operation operation) {
    return switch (operation) {
      case PutRequest request -> {
        Valued valued = new Valued(request.key(), request.value());
        long seen = firstSeenMods.getOrDefault(valued, 0L);
        // Even a put that leaves the value unchanged gives the key a new modification revision. If
        // such a put is possible, the value does not identify a single revision.
        boolean certain =
            !request.ignoreValue()
                && !keptValues.contains(request.key())
                && !putAgain.contains(valued);
        yield certain && !isTaken(seen) ? seen : 0;
      }
      case TxnRequest nested -> seenOf(nested);
      case RangeRequest _,
          io.cairn.spi.store.DeleteRequest _,
          io.cairn.spi.store.Operation.Missing _ ->
          0;
    };
  }

  private boolean isTaken(long revision) {
    return revision >= Integer.MAX_VALUE || taken.get((int) revision);
  }
}
