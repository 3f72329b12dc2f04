// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.load;

import io.cairn.simulator.history.Call;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.environment.Rng;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortOrder;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.TxnRequest;
import java.util.ArrayList;
import java.util.List;

/** Generates random calls. Fields vary independently, and no value is written twice. */
@OnLane("simulation")
public final class RandomCalls {

  /** The ids have different signs and encoded lengths. */
  private static final List<Long> LEASE_IDS =
      List.of(1L, 2L, 1L << 32 | 1, -4L, 128L, Long.MAX_VALUE);

  private static final int LEASES = LEASE_IDS.size();

  /**
   * The number of frequently used leases. The other leases are renewed or revoked only every few
   * seconds, which gives them time to accumulate keys, to be checkpointed and to expire.
   */
  private static final int BUSY_LEASES = 4;

  /**
   * If a client pauses at least this long between calls, it chooses among all leases uniformly.
   * Faster clients prefer the frequently used leases.
   */
  private static final int QUIET_MICROS = 250_000;

  /** A value of this length spans several disk sectors, so that writes can be torn. */
  private static final int LONG_VALUE = 1500;

  /** In runs with large values, one in this many values has the maximum length. */
  private static final int VALUES_PER_LONGEST = 300;

  private static final List<Compare.Target> TARGETS =
      List.of(
          Compare.Target.VERSION,
          Compare.Target.CREATE,
          Compare.Target.MOD,
          Compare.Target.VALUE,
          Compare.Target.LEASE);

  private static final List<Compare.Result> RESULTS =
      List.of(
          Compare.Result.EQUAL,
          Compare.Result.GREATER,
          Compare.Result.LESS,
          Compare.Result.NOT_EQUAL);

  private final Rng rng;
  private final Mix mix;
  private final int client;
  private final int longestValueBytes;
  private long tokens;

  /**
   * Creates the generator for one client.
   *
   * @param longestValueBytes the length of the occasional large values; 0 if all values are small
   */
  public RandomCalls(Rng rng, Mix mix, int client, int longestValueBytes) {
    this.rng = rng;
    this.mix = mix;
    this.client = client;
    this.longestValueBytes = longestValueBytes;
  }

  /** Generates the next call. */
  public Call next(long newestRevision) {
    List<Mix.Kind> kinds = new ArrayList<>(mix.kinds());
    // Make puts and reads more frequent than other calls.
    kinds.add(Mix.Kind.PUT);
    kinds.add(Mix.Kind.RANGE);
    return switch (kinds.get(rng.below(kinds.size()))) {
      case RANGE -> new Call.Range(range(newestRevision, false));
      case PUT -> new Call.Put(put());
      case DELETE -> new Call.Delete(delete());
      case TXN -> new Call.Txn(txn(newestRevision, 0, new ArrayList<>()));
      case COMPACT ->
          oneIn(4)
              ? new Call.Compact(
                  new CompactRequest(
                      Math.max(1, newestRevision - rng.below(oneIn(2) ? 2 : 30))
                          + (oneIn(20) ? 50 : 0),
                      oneIn(2)))
              : new Call.Put(put());
      case LEASE -> lease();
    };
  }

  private boolean oneIn(int n) {
    return rng.below(n) == 0;
  }

  private Bytes key() {
    return RandomKeys.key(rng, mix.keys());
  }

  private Bytes wideKey() {
    return RandomKeys.wideKey(rng);
  }

  private Bytes value() {
    String token = client + "-" + tokens++;
    if (longestValueBytes > 0 && oneIn(VALUES_PER_LONGEST)) {
      return Bytes.utf8(token + "-".repeat(longestValueBytes - token.length()));
    }
    return Bytes.utf8(oneIn(8) ? token + "-".repeat(rng.below(LONG_VALUE)) : token);
  }

  private long leaseId() {
    return LEASE_IDS.get(rng.below(LEASES));
  }

  private long busyLeaseId() {
    return rng.below(QUIET_MICROS) < mix.thinkMicros()
        ? leaseId()
        : LEASE_IDS.get(rng.below(BUSY_LEASES));
  }

  private KeyRange keyRange() {
    return switch (rng.below(12)) {
      case 0 -> KeyRange.prefix(Bytes.utf8("k"));
      case 1 -> new KeyRange(oneIn(2) ? Bytes.utf8("w") : wideKey(), wideKey());
      case 2 -> RandomKeys.range(rng);
      case 3 -> new KeyRange(key(), key());
      default -> KeyRange.single(key());
    };
  }

  private PutRequest put() {
    boolean keepValue = oneIn(20);
    boolean keepLease = oneIn(20);
    long lease = mix.kinds().contains(Mix.Kind.LEASE) && !keepLease && oneIn(5) ? leaseId() : 0;
    return new PutRequest(
        key(), keepValue ? Bytes.EMPTY : value(), lease, oneIn(3), keepValue, keepLease);
  }

  private DeleteRequest delete() {
    return new DeleteRequest(keyRange(), oneIn(2));
  }

  private RangeRequest range(long newestRevision, boolean inTxn) {
    boolean plain = !oneIn(3);
    long revision = oneIn(plain ? 12 : 4) ? revision(newestRevision) : 0;
    SortOrder order =
        plain
            ? SortOrder.NONE
            : new SortOrder[] {SortOrder.NONE, SortOrder.ASCEND, SortOrder.DESCEND}[rng.below(3)];
    SortTarget target =
        plain
            ? SortTarget.KEY
            : new SortTarget[] {
                  SortTarget.KEY,
                  SortTarget.VERSION,
                  SortTarget.CREATE,
                  SortTarget.MOD,
                  SortTarget.VALUE
                }
                [rng.below(5)];
    return RangeRequest.of(keyRange())
        .withLimit(plain ? 0 : rng.below(oneIn(4) ? 100 : 5))
        .withRevision(revision)
        .withOrder(order, target)
        .withSerializable(!inTxn && oneIn(5))
        .withKeysOnly(!plain && oneIn(4))
        .withCountOnly(!plain && oneIn(4))
        .withModRevisions(filter(plain, newestRevision), filter(plain, newestRevision))
        .withCreateRevisions(filter(plain, newestRevision), filter(plain, newestRevision));
  }

  private long filter(boolean plain, long newestRevision) {
    return plain || !oneIn(6) ? 0 : revision(newestRevision);
  }

  /** Returns a recent revision, or sometimes a very old or a future one. */
  private long revision(long newest) {
    return Math.max(1, newest + 2 - rng.below(oneIn(4) ? (int) newest + 1 : 40));
  }

  private TxnRequest txn(long newestRevision, int depth, List<Operation> writes) {
    List<Compare> compares = new ArrayList<>();
    for (int i = rng.below(3); i > 0; i--) {
      compares.add(compare(newestRevision));
    }
    // The branches exclude each other, so they may write the same keys.
    List<Operation> otherWrites = new ArrayList<>(writes);
    var txn =
        new TxnRequest(
            compares,
            operations(newestRevision, depth, writes),
            operations(newestRevision, depth, otherWrites));
    otherWrites.removeAll(writes);
    writes.addAll(otherWrites);
    return txn;
  }

  private Compare compare(long newestRevision) {
    Compare.Target target = TARGETS.get(rng.below(TARGETS.size()));
    Compare.Result result = RESULTS.get(rng.below(RESULTS.size()));
    KeyRange range = oneIn(4) ? keyRange() : KeyRange.single(key());
    if (target == Compare.Target.VALUE) {
      String guess = rng.below(6) + "-" + rng.below((int) tokens + 2);
      return new Compare(result, target, range, new Compare.Operand.Value(Bytes.utf8(guess)));
    }
    long number =
        target == Compare.Target.VERSION
            ? rng.below(4)
            : target == Compare.Target.LEASE
                ? (oneIn(4) ? 0 : leaseId())
                : Math.max(0, newestRevision - rng.below(20));
    return new Compare(result, target, range, new Compare.Operand.Numeric(target, number));
  }

  /**
   * Generates random operations for a transaction. No key is put twice, or both put and deleted,
   * because the store would refuse the transaction.
   */
  private List<Operation> operations(long newestRevision, int depth, List<Operation> writes) {
    List<Operation> operations = new ArrayList<>();
    for (int i = rng.below(depth == 0 && oneIn(10) ? 12 : 4); i > 0; i--) {
      int what = rng.below(10);
      if (what < 6) {
        Operation write = what < 5 ? put() : delete();
        if (writes.stream().noneMatch(other -> hits(write, other) || hits(other, write))) {
          writes.add(write);
          operations.add(write);
          if (oneIn(4)) {
            operations.add(readOf(write, oneIn(2) ? 0 : newestRevision));
          }
        }
      } else {
        operations.add(
            what == 9 && depth < 2
                ? txn(newestRevision, depth + 1, writes)
                : range(newestRevision, true));
      }
    }
    return operations;
  }

  /** Reads what the same transaction has written, or the state just before it. */
  private RangeRequest readOf(Operation write, long revision) {
    KeyRange keys =
        write instanceof DeleteRequest delete && oneIn(2)
            ? delete.range()
            : KeyRange.prefix(Bytes.utf8("k"));
    return RangeRequest.of(keys).withRevision(revision).withKeysOnly(true).withCountOnly(oneIn(4));
  }

  private static boolean hits(Operation write, Operation other) {
    return other instanceof PutRequest put
        && (write instanceof DeleteRequest delete
            ? delete.range().contains(put.key())
            : ((PutRequest) write).key().equals(put.key()));
  }

  private Call lease() {
    return switch (rng.below(8)) {
      case 0, 1 -> new Call.Grant(leaseId(), 1L + rng.below(mix.leaseSeconds()));
      case 2 -> new Call.Revoke(busyLeaseId());
      case 3, 4 -> {
        // Choose a key that is rarely overwritten, so that it stays attached to its lease.
        long quiet = LEASE_IDS.get(BUSY_LEASES + rng.below(LEASES - BUSY_LEASES));
        yield new Call.Put(new PutRequest(wideKey(), value(), quiet, false, false, false));
      }
      default -> new Call.KeepAlive(busyLeaseId());
    };
  }
}
