// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.migration;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.kernel.request.StoreFutures;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;

/** Applications that write, delete, compact and hold locks. They remember what was acknowledged. */
final class Clients {
  static final Duration TTL = Duration.ofSeconds(25);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int LOCKS = 2;

  private interface Loop {
    void step() throws InterruptedException;
  }

  /** The holder relies on its lock until this time. */
  private record Hold(long lease, long untilNanos) {}

  private final World world;
  private final SimulatedHost host;
  private final List<Runnable> interrupts = new ArrayList<>();

  // A key whose last write has an unknown outcome is in neither of these, and is never used again.
  private final Map<Bytes, Bytes> present = new TreeMap<>();
  private final Set<Bytes> deleted = new TreeSet<>();

  private final Map<Bytes, Hold> holds = new TreeMap<>();
  private Cluster home;

  /** The member list as the writer has last seen it. It writes to whatever listens there. */
  private List<String> known;

  private long counter;
  private long acquisitions;

  Clients(World world, Cluster home) {
    this.world = world;
    this.home = home;
    known = home.urls();
    host = new SimulatedHost(world);
  }

  void start() {
    repeat(this::write);
    repeat(() -> {
      host.sleep(world.upTo(120_000));
      world.after(Duration.ZERO, this::refresh);
    });
    for (int i = 0; i < 2 * LOCKS; i++) {
      Bytes lock = Bytes.utf8("lock" + i % LOCKS);
      repeat(() -> contend(lock));
    }
  }

  /** Compacts what the store had a while ago, as an API server does. */
  void startCompacting() {
    repeat(() -> {
      long revision =
          attempt(home, Clients::readAll).map(all -> all.header().revision()).orElse(1L);
      host.sleep(world.upTo(40_000).plusSeconds(10));
      var _ =
          attempt(home, store -> store.kv().compact(LOCAL, new CompactRequest(revision, false)));
    });
  }

  /** Kills all clients. They do not release their locks. */
  void kill() {
    interrupts.forEach(Runnable::run);
    interrupts.clear();
    holds.clear();
  }

  void moveTo(Cluster cluster) {
    world.note("the clients move");
    home = cluster;
    known = cluster.urls();
  }

  /** Reads the member list through a known URL, as the Go client does with AutoSyncInterval. */
  void refresh() {
    var _ =
        findListener()
            .call(store -> store.cluster().list(LOCAL, false))
            .thenAccept(list ->
                known =
                    list.members().stream()
                        .flatMap(member -> member.clientUrls().stream())
                        .toList());
  }

  long acquisitions() {
    return acquisitions;
  }

  /** Compares the store with what was acknowledged. */
  void check(RangeResult all) {
    Map<Bytes, Bytes> found = new TreeMap<>();
    all.kvs().stream().map(KeyValueFormat::decode).forEach(kv -> found.put(kv.key(), kv.value()));
    present.forEach((key, value) ->
        world.require(
            value.equals(found.get(key)), "an acknowledged write is lost: " + key.toUtf8()));
    deleted.forEach(key ->
        world.require(!found.containsKey(key), "a deleted key has returned: " + key.toUtf8()));
  }

  static CompletionStage<RangeResult> readAll(StoreService store) {
    return store.kv().range(LOCAL, RangeRequest.of(KeyRange.ALL));
  }

  /** A client that reaches nobody is restarted with the configured URLs. */
  private Server findListener() {
    List<Server> listening =
        world.servers.stream()
            .filter(server -> server.runs() && known.contains(server.url()))
            .toList();
    return world.pick(listening.isEmpty() ? home.servers : listening);
  }

  private void write() throws InterruptedException {
    host.sleep(world.upTo(world.oneIn(3) ? 1_500 : 5));
    Bytes value = Bytes.utf8("k" + ++counter);
    boolean creates = present.size() <= world.dice.below(20);
    Bytes key = creates ? value : world.pick(List.copyOf(present.keySet()));
    boolean deletes = !creates && !world.oneIn(3);
    Operation change =
        deletes ? new DeleteRequest(KeyRange.single(key), false) : PutRequest.of(key, value);
    Bytes before = present.remove(key);
    var outcome =
        send(
            findListener(),
            store -> store.kv().txn(LOCAL, new TxnRequest(List.of(), List.of(change), List.of())));
    if (outcome.state() == Future.State.SUCCESS) {
      if (deletes) {
        deleted.add(key);
      } else {
        present.put(key, value);
      }
    } else if (before != null
        && outcome.isDone()
        && outcome.exceptionNow() instanceof StoreException refusal
        && (refusal.reason() instanceof Reason.CorruptCluster
            || refusal.reason() instanceof Reason.NoLeader)) {
      present.put(key, before);
    }
  }

  private void contend(Bytes lock) throws InterruptedException {
    host.sleep(world.upTo(6_000));
    long lease = ++counter;
    Cluster at = home;
    var hold = new Hold(lease, host.nanos() + TTL.toNanos());
    var isFree =
        new Compare(
            Compare.Result.EQUAL,
            Compare.Target.MOD,
            KeyRange.single(lock),
            new Compare.Operand.Numeric(Compare.Target.MOD, 0));
    var take =
        new TxnRequest(
            List.of(isFree),
            List.of(new PutRequest(lock, Bytes.EMPTY, lease, false, false, false)),
            List.of());
    if (attempt(at, store -> store.lease().grant(LOCAL, lease, TTL.toSeconds())).isPresent()
        && attempt(at, store -> store.kv().txn(LOCAL, take))
            .filter(TxnResult::succeeded)
            .isPresent()) {
      acquisitions++;
      keep(lock, hold, at);
    }
    if (!world.oneIn(5)) {
      var _ = attempt(home, store -> store.lease().revoke(LOCAL, lease));
    }
  }

  /** A holder keeps its connection for as long as that cluster runs. */
  private void keep(Bytes lock, Hold first, Cluster connected) throws InterruptedException {
    Hold hold = first;
    Cluster at = connected;
    Hold other = holds.put(lock, hold);
    world.require(
        other == null || other.untilNanos() <= host.nanos(),
        "a lock has two holders: " + lock.toUtf8());
    while (!world.oneIn(25) && host.nanos() < hold.untilNanos()) {
      at = at.servers.stream().anyMatch(Server::runs) ? at : home;
      var renewed = new Hold(first.lease(), host.nanos() + TTL.toNanos());
      if (attempt(at, store -> store.lease().keepAlive(LOCAL, first.lease()))
              .filter(lease -> lease.ttlSeconds() > 0)
              .isPresent()
          && holds.replace(lock, hold, renewed)) {
        hold = renewed;
      }
      host.sleep(world.upTo(3_000));
    }
    holds.remove(lock, hold);
  }

  private <T> Optional<T> attempt(Cluster at, Function<StoreService, CompletionStage<T>> request)
      throws InterruptedException {
    CompletableFuture<T> outcome = send(world.pick(at.servers), request);
    return outcome.state() == Future.State.SUCCESS
        ? Optional.of(outcome.resultNow())
        : Optional.empty();
  }

  private <T> CompletableFuture<T> send(
      Server at, Function<StoreService, CompletionStage<T>> request) throws InterruptedException {
    var outcome = new CompletableFuture<T>();
    world.after(Duration.ZERO, () -> StoreFutures.relay(at.call(request), outcome));
    var _ = host.await(outcome, TIMEOUT);
    return outcome;
  }

  private void repeat(Loop loop) {
    interrupts.add(
        host.start(() -> {
          try {
            while (true) {
              loop.step();
            }
          } catch (InterruptedException _) {
            // The client is killed.
          }
        }));
  }
}
