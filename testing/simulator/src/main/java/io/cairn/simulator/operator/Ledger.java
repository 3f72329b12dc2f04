// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.operator;

import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WatchMessage;
import io.cairn.spi.store.WatchRequest;
import io.cairn.spi.store.WatchStream;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A client that writes each key once, and remembers what the cluster owes it (V1 to V3). The state
 * at a revision is therefore the set of writes up to that revision, with their {@link SideEffects}.
 */
@OnLane("simulation")
final class Ledger {
  static final Bytes VALUE = Bytes.utf8("the right value");

  /** A write took effect between its call and the time at which the client knew of it. */
  record Write(long revision, long calledMillis, long knownMillis) {}

  /** All writes of one history up to {@code revision}, by key. */
  record Contents(long revision, Map<Bytes, Write> writes) {}

  private final Site site;
  private final Map<Bytes, Write> owed = new TreeMap<>();

  /** The times of the calls in the current history. */
  private final Map<Bytes, Long> called = new TreeMap<>();

  /** The key that each revision has written, in any history that clients remember. */
  private final NavigableMap<Long, Bytes> revisions = new TreeMap<>();

  private long keys;
  private boolean isSuspended = true;

  Ledger(Site site) {
    this.site = site;
  }

  void keepWriting() {
    if (!isSuspended) {
      long number = ++keys;
      Bytes key = Bytes.utf8("k" + number);
      var write =
          new TxnRequest(
              List.of(), List.of(PutRequest.of(key, VALUE), SideEffects.change(number)), List.of());
      called.put(key, site.wallMillis());
      var _ =
          site.pick(site.machines)
              .call(store ->
                  SideEffects.prepare(store, number)
                      .thenCompose(_ -> store.kv().txn(Caller.LOCAL, write)))
              .thenAccept(result -> learn(key, result.header().revision()));
    }
    site.queue.after(site.dice.below(300) * Site.MILLI, "client writes", this::keepWriting);
  }

  /** Keeps the client away while the operator replaces the history. */
  void suspend() {
    isSuspended = true;
  }

  void resume() {
    isSuspended = false;
  }

  /** Forgets everything, because an empty cluster gets new clients. */
  void clear() {
    owed.clear();
    called.clear();
    revisions.clear();
  }

  /** Checks a member's first response, without waiting for it. */
  void greet(Machine machine) {
    if (!isSuspended) {
      long known = newestRevision();
      var _ = machine.call(SideEffects::read).thenAccept(result -> check(machine, result, known));
    }
  }

  /** Checks that a member serves all acknowledged writes, and nothing foreign. */
  Contents audit(Machine machine) {
    long known = newestRevision();
    SideEffects.Served result = site.request(List.of(machine), SideEffects::read);
    return new Contents(result.keys().header().revision(), check(machine, result, known));
  }

  /** Expects exactly the writes of {@code contents} up to {@code revision}. */
  void turnBackTo(Contents contents, long revision) {
    called.clear();
    owed.clear();
    owed.putAll(contents.writes());
    owed.values().removeIf(write -> write.revision() > revision);
  }

  /**
   * Continues with the history that a member serves.
   *
   * @param keptRevision the operator has accepted the loss of the writes after this revision
   */
  void continueAt(Machine machine, long keptRevision) {
    SideEffects.Served result = site.request(List.of(machine), SideEffects::read);
    owed.keySet().retainAll(check(machine, result, keptRevision).keySet());
    called.clear();
    if (!revisions.isEmpty()) {
      requireCancelledWatcher(machine, revisions.lastKey());
    }
    resume();
  }

  private void requireCancelledWatcher(Machine machine, long seen) {
    site.await("a calm member", () -> !site.isStormy() && machine.isServing());
    try (WatchStream stream = machine.kernel().watch().open(Caller.LOCAL, () -> {})) {
      stream.create(
          new WatchRequest(
              Bytes.utf8("k"), Bytes.utf8("l"), seen + 1, false, false, false, false, 0, false));
      if (!site.within(
          5_000,
          () -> stream.next() instanceof WatchMessage.Canceled end && end.compactRevision() > 0)) {
        site.fail(
            "V3",
            "a watcher of a former history resumes after revision " + seen + " at " + machine);
      }
    }
  }

  private long newestRevision() {
    return owed.values().stream().mapToLong(Write::revision).max().orElse(0);
  }

  private Map<Bytes, Write> check(Machine machine, SideEffects.Served result, long owedRevision) {
    Map<Bytes, Write> served = new TreeMap<>();
    Map<Long, Long> numbers = new TreeMap<>();
    for (Bytes record : result.keys().kvs()) {
      KeyValue kv = KeyValueFormat.decode(record);
      if (kv.key().startsWith(SideEffects.SHARED)) {
        continue;
      }
      learn(kv.key(), kv.modRevision());
      Write write = owed.get(kv.key());
      if (write == null) {
        site.fail("V2", machine + " serves the key " + kv.key() + " of another history");
      } else if (write.revision() != kv.modRevision() || !kv.value().equals(VALUE)) {
        site.fail("V1", machine + " serves the altered record " + kv);
      } else {
        served.put(kv.key(), write);
        numbers.put(write.revision(), Long.valueOf(kv.key().toUtf8().substring(1)));
      }
    }
    owed.forEach((key, write) -> {
      if (write.revision() <= owedRevision && !served.containsKey(key)) {
        site.fail(
            "V1", "%s lacks the key %s of revision %d".formatted(machine, key, write.revision()));
      }
    });
    SideEffects.findDifference(result, List.copyOf(numbers.values()))
        .ifPresent(difference -> site.fail("V1", machine + " " + difference));
    return served;
  }

  private void learn(Bytes key, long revision) {
    Long calledMillis = called.remove(key);
    if (calledMillis != null) {
      owed.put(key, new Write(revision, calledMillis, site.wallMillis()));
      Bytes former = revisions.put(revision, key);
      if (former != null) {
        site.fail("V3", "revision %d has written both %s and %s".formatted(revision, former, key));
      }
    }
  }
}
