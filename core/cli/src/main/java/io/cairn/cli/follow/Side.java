// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/**
 * Blocking requests to the source, the target, or one of their members. A failed request throws
 * {@link StepFailure}.
 */
@ThreadSafe
final class Side implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(5);
  private static final int IN_FLIGHT_MAX = 128;
  private static final KeyRange ANY_KEY = KeyRange.single(Bytes.utf8("/"));

  private final Host host;
  private final String name;
  private final Access access;
  private final Access.Client client;
  private final long clusterId;

  /** The only member that may respond, or 0 for any. */
  private final long memberId;

  private Side(Host host, String name, Access access, List<String> urls, boolean isMember)
      throws ToolException, InterruptedException {
    this.host = host;
    this.name = name;
    this.access = access;
    try {
      client = access.connect(urls, TIMEOUT, isMember ? SCAN_TIMEOUT : TIMEOUT);
    } catch (StoreException e) {
      throw failure(e);
    } catch (ToolException e) {
      throw new ToolException("the " + name + ": " + e.getMessage(), e);
    }
    try {
      ResponseHeader header = identify();
      clusterId = header.clusterId();
      memberId = isMember ? header.memberId() : 0;
      if (clusterId == 0) {
        throw new ToolException(
            "the " + name + " has no cluster ID; if it is kine, use 'cairnutl snapshot from-kine'");
      }
    } catch (ToolException | InterruptedException | StepFailure e) {
      close();
      throw e;
    }
  }

  static Side connect(Host host, String name, Access access)
      throws ToolException, InterruptedException {
    return new Side(host, name, access, access.urls(), false);
  }

  /**
   * Connects to the one member at {@code url}, which may belong to another cluster. Only such a
   * connection can {@link #awaitScan}: a hashing etcd looks dead, so a client that could fail over
   * would stall each member in turn.
   */
  Side connectMember(String url) throws ToolException, InterruptedException {
    return new Side(host, name + " at " + url, access, List.of(url), true);
  }

  String name() {
    return name;
  }

  Access access() {
    return access;
  }

  long clusterId() {
    return clusterId;
  }

  long memberId() {
    return memberId;
  }

  StoreService store() {
    return client.store();
  }

  /** A read that fails once {@code revision} is compacted. */
  static RangeRequest readAt(long revision) {
    return RangeRequest.countOf(ANY_KEY).withRevision(revision);
  }

  long revision() throws InterruptedException {
    return header().revision();
  }

  /**
   * Waits for a response that needs no consensus. The requests sent before it have then left the
   * connection's queue.
   */
  void roundTrip() throws InterruptedException {
    var _ = await(store().kv().range(LOCAL, RangeRequest.countOf(ANY_KEY).withSerializable(true)));
  }

  MaintenanceService.Status status() throws InterruptedException {
    return await(store().maintenance().status(LOCAL));
  }

  List<Member> members() throws InterruptedException {
    var _ = header(); // etcd 3.4 lists the members from its local state.
    return await(store().cluster().list(LOCAL, true)).members();
  }

  /**
   * Tries a write that has no effect. The list of alarms proves less: etcd 3.4 forgets the effect
   * of a CORRUPT alarm when a NOSPACE alarm comes or goes, but still lists it.
   */
  boolean refusesWrites() throws InterruptedException {
    try {
      revoke(List.of(Mark.ABSENT.lease(0)));
      return false;
    } catch (StepFailure failure) {
      if (failure.reason() instanceof Reason.CorruptCluster) {
        return true;
      }
      throw failure;
    }
  }

  /** Compacts to at least {@code revision}. */
  void compact(long revision) throws InterruptedException {
    var _ =
        await(
            unless(
                Reason.Compacted.class,
                store().kv().compact(LOCAL, new CompactRequest(revision, false))));
  }

  long count(KeyRange keys, long revision) throws InterruptedException {
    return await(store().kv().range(LOCAL, RangeRequest.countOf(keys).withRevision(revision)))
        .count();
  }

  RangeResult sample(long revision, int limit) throws InterruptedException {
    return awaitScan(
        store()
            .kv()
            .range(LOCAL, RangeRequest.of(KeyRange.ALL).withLimit(limit).withRevision(revision)));
  }

  CompletionStage<Optional<KeyValue>> find(Bytes key, long revision) {
    return store()
        .kv()
        .range(LOCAL, RangeRequest.of(KeyRange.single(key)).withLimit(1).withRevision(revision))
        .thenApply(result -> result.kvs().stream().findFirst().map(KeyValueFormat::decode));
  }

  boolean isCompacted(long revision) throws InterruptedException {
    try {
      var _ = count(ANY_KEY, revision);
      return false;
    } catch (StepFailure failure) {
      if (failure.reason() instanceof Reason.Compacted) {
        return true;
      }
      throw failure;
    }
  }

  /** The leases of clients. */
  Set<Long> leases() throws InterruptedException {
    Set<Long> leases = allLeases();
    leases.removeIf(Mark::isReserved);
    return leases;
  }

  /** The leases of this command. */
  List<Long> marks() throws InterruptedException {
    return allLeases().stream().filter(Mark::isReserved).toList();
  }

  /** etcd lists the leases from its local state, so a linearizable read comes first. */
  private Set<Long> allLeases() throws InterruptedException {
    long current = header().memberId();
    LeaseService.Leases leases = await(store().lease().list(LOCAL));
    if (leases.header().memberId() != current) {
      throw new StepFailure(
          "the connection to the "
              + name
              + " has moved to another member; its URLs must not balance single requests");
    }
    return new HashSet<>(leases.ids());
  }

  List<TimeToLive> describe(Collection<Long> leases) throws InterruptedException {
    return each(leases, id -> store().lease().timeToLive(LOCAL, id, false));
  }

  List<TimeToLive> describeWithKeys(Collection<Long> leases) throws InterruptedException {
    return each(leases, id -> store().lease().timeToLive(LOCAL, id, true));
  }

  void grant(Map<Long, Long> ttlsById) throws InterruptedException {
    var _ =
        each(
            ttlsById.entrySet(),
            lease -> store().lease().grant(LOCAL, lease.getKey(), lease.getValue()));
  }

  void revoke(Collection<Long> leases) throws InterruptedException {
    var _ =
        each(leases, id -> unless(Reason.LeaseNotFound.class, store().lease().revoke(LOCAL, id)));
  }

  List<Alarm> alarms() throws InterruptedException {
    var listed =
        await(store().maintenance().alarm(LOCAL, Alarm.Action.GET, new Alarm(0, Alarm.Kind.NONE)));
    var _ = header(); // In etcd 3.4, the response above does not name its cluster.
    return listed.alarms();
  }

  void disarm(Collection<Alarm> alarms) throws InterruptedException {
    var _ =
        each(alarms, alarm -> store().maintenance().alarm(LOCAL, Alarm.Action.DEACTIVATE, alarm));
  }

  /** Sends one request per item, several at a time, and returns the results in order. */
  <T, R> List<R> each(Collection<T> items, Function<T, CompletionStage<R>> request)
      throws InterruptedException {
    List<R> results = new ArrayList<>();
    for (List<T> batch : items.stream().gather(Gatherers.<T>windowFixed(IN_FLIGHT_MAX)).toList()) {
      results.addAll(awaitAll(batch.stream().map(request).toList()));
    }
    return results;
  }

  /**
   * Waits for all requests even if one fails, so that none is in flight when the step is repeated.
   */
  <T> List<T> awaitAll(List<CompletionStage<T>> requests) throws InterruptedException {
    var futures = requests.stream().map(CompletionStage::toCompletableFuture).toList();
    return await(
        CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
            .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList()));
  }

  <T> T await(CompletionStage<T> request) throws InterruptedException {
    // The client of a whole cluster times out by itself, and says why.
    return await(request.toCompletableFuture(), TIMEOUT.plusSeconds(1));
  }

  private <T> T await(CompletableFuture<T> request, Duration timeout) throws InterruptedException {
    if (!host.await(request, timeout)) {
      throw new StepFailure("the " + name + " does not respond");
    }
    if (!request.isCompletedExceptionally()) {
      return request.resultNow();
    }
    if (request.exceptionNow() instanceof StoreException refusal) {
      throw failure(refusal);
    }
    throw new IllegalStateException(
        "a request to the " + name + " has failed unexpectedly", request.exceptionNow());
  }

  /** Waits for a request that reads the whole store. */
  <T> T awaitScan(CompletionStage<T> request) throws InterruptedException {
    return await(request.toCompletableFuture(), SCAN_TIMEOUT);
  }

  /** Returns why a stage has failed, or null if no store has refused it. */
  static @Nullable Reason reason(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    return cause instanceof StoreException refusal ? refusal.reason() : null;
  }

  /** Completes with false, instead of failing, if the request is refused as {@code expected}. */
  static CompletionStage<Boolean> unless(
      Class<? extends Reason> expected, CompletionStage<?> request) {
    return request
        .thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            expected.isInstance(reason(failure))
                ? CompletableFuture.completedFuture(false)
                : CompletableFuture.failedFuture(failure));
  }

  StepFailure failure(StoreException refusal) {
    return new StepFailure("the " + name + ": " + refusal.getMessage(), refusal.reason());
  }

  @Override
  public void close() {
    client.close().run();
  }

  /** Returns the header of a linearizable read, whichever cluster responds. */
  ResponseHeader identify() throws InterruptedException {
    return await(store().kv().range(LOCAL, readAt(0))).header();
  }

  /** Refuses a response of another cluster or member. */
  void requireOwn(ResponseHeader header) {
    if (header.clusterId() != clusterId) {
      throw StepFailure.permanent(
          "the URLs of the %s lead to two clusters, %x and %x"
              .formatted(name, clusterId, header.clusterId()));
    }
    if (memberId != 0 && header.memberId() != memberId) {
      throw new StepFailure(
          "the " + name + " is served by several members; give the URL of each member");
    }
  }

  private ResponseHeader header() throws InterruptedException {
    ResponseHeader header = identify();
    requireOwn(header);
    return header;
  }
}
