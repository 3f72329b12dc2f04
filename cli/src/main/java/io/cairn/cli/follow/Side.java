// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.store.Caller.LOCAL;

import io.cairn.cli.command.ConnectionOptions;
import io.cairn.cli.command.ToolException;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.LeaseService.TimeToLive;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.jspecify.annotations.Nullable;

/** Blocking requests to the source or the target. A failed request throws {@link StepFailure}. */
@ThreadSafe
final class Side implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CHECK_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration SCAN_TIMEOUT = Duration.ofMinutes(5);
  private static final int IN_FLIGHT_MAX = 128;
  private static final KeyRange ANY_KEY = KeyRange.single(Bytes.utf8("/"));

  private final String name;
  private final ConnectionOptions options;
  private final CairnClient client;
  private final long clusterId;

  /** The URLs that have never responded. */
  private final List<String> unchecked;

  private @Nullable CairnClient scanner;
  private int scannersOpened;

  private Side(String name, ConnectionOptions options, CairnClient client)
      throws ToolException, InterruptedException {
    this.name = name;
    this.options = options;
    this.client = client;
    unchecked = new CopyOnWriteArrayList<>(options.urls().size() > 1 ? options.urls() : List.of());
    clusterId = header(client.store()).clusterId();
    if (clusterId == 0) {
      throw new ToolException(
          "the " + name + " has no cluster ID; if it is kine, use 'cairnutl snapshot from-kine'");
    }
  }

  static Side connect(String name, ConnectionOptions options)
      throws ToolException, InterruptedException {
    CairnClient client = open(name, options, options.urls(), TIMEOUT);
    try {
      return new Side(name, options, client);
    } catch (ToolException | InterruptedException | StepFailure e) {
      client.close();
      throw e;
    }
  }

  long clusterId() {
    return clusterId;
  }

  String etcdctl(String command) {
    return options.etcdctl(command);
  }

  StoreService store() {
    return client.store();
  }

  /**
   * Returns a connection to one member, for requests that scan the whole store. The member has
   * applied all completed writes. A hashing etcd looks dead, so a client that could fail over would
   * stall each member in turn.
   */
  synchronized StoreService scans() throws ToolException, InterruptedException {
    if (scanner == null) {
      List<String> urls =
          options.urls().stream().sorted(Comparator.comparing(unchecked::contains)).toList();
      scanner =
          open(name, options, List.of(urls.get(scannersOpened++ % urls.size())), SCAN_TIMEOUT);
    }
    try {
      var _ = requireCluster(header(scanner.store()));
      return scanner.store();
    } catch (StepFailure failure) {
      scanner.close();
      scanner = null;
      throw failure;
    }
  }

  /**
   * Refuses a URL of another cluster before a fail-over can choose it. A member that is down is
   * left for the next call.
   */
  void checkUrls() throws ToolException, InterruptedException {
    for (String url : List.copyOf(unchecked)) {
      try (CairnClient member = open(name, options, List.of(url), CHECK_TIMEOUT)) {
        var _ = requireCluster(header(member.store()));
        unchecked.remove(url);
      } catch (StepFailure failure) {
        if (failure.isPermanent()) {
          throw failure;
        }
      }
    }
  }

  long revision() throws InterruptedException {
    return header().revision();
  }

  /**
   * Waits for a response that needs no consensus. The requests sent before it have then left the
   * connection's queue.
   */
  void roundTrip() throws InterruptedException {
    var _ = await(store().kv().range(LOCAL, range(ANY_KEY, 0, 0, true)));
  }

  long logIndex() throws InterruptedException {
    return await(store().maintenance().status(LOCAL)).raftIndex();
  }

  long count(KeyRange keys, long revision) throws InterruptedException {
    return await(store().kv().range(LOCAL, range(keys, revision, 0))).count();
  }

  RangeResult sample(long revision, int limit) throws ToolException, InterruptedException {
    return await(scans().kv().range(LOCAL, range(KeyRange.ALL, revision, limit)));
  }

  CompletionStage<Optional<KeyValue>> find(Bytes key, long revision) {
    return store()
        .kv()
        .range(LOCAL, range(KeyRange.single(key), revision, 1))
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

  /**
   * Lists the leases. A member lists them from its local state, so a linearizable read comes first.
   */
  Set<Long> leases() throws InterruptedException {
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
    var _ = each(leases, id -> store().lease().revoke(LOCAL, id));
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
    try {
      return request.toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException refusal) {
        throw failure(refusal);
      }
      if (e.getCause() instanceof TimeoutException) {
        throw new StepFailure("a member of the " + name + " does not respond");
      }
      throw new IllegalStateException("a request to the " + name + " has failed unexpectedly", e);
    }
  }

  StepFailure failure(StoreException refusal) {
    return new StepFailure("the " + name + ": " + refusal.getMessage(), refusal.reason());
  }

  @Override
  public synchronized void close() {
    client.close();
    if (scanner != null) {
      scanner.close();
    }
  }

  private ResponseHeader header() throws InterruptedException {
    return requireCluster(header(store()));
  }

  private ResponseHeader header(StoreService store) throws InterruptedException {
    // The limit matters only for the scanner, whose own timeout is long.
    var read = store.kv().range(LOCAL, range(ANY_KEY, 0, 0)).toCompletableFuture();
    return await(read.orTimeout(TIMEOUT.toSeconds() + 1, TimeUnit.SECONDS)).header();
  }

  private ResponseHeader requireCluster(ResponseHeader header) {
    if (header.clusterId() != clusterId) {
      throw StepFailure.permanent(
          "the URLs of the %s lead to two clusters, %x and %x"
              .formatted(name, clusterId, header.clusterId()));
    }
    return header;
  }

  /** Creates a linearizable read. With a limit of 0, it only counts. */
  private static RangeRequest range(KeyRange keys, long revision, int limit) {
    return range(keys, revision, limit, false);
  }

  private static RangeRequest range(KeyRange keys, long revision, int limit, boolean serializable) {
    return new RangeRequest(
        keys,
        limit,
        revision,
        RangeRequest.SortOrder.NONE,
        RangeRequest.SortTarget.KEY,
        serializable,
        false,
        limit == 0,
        0,
        0,
        0,
        0);
  }

  private static CairnClient open(
      String name, ConnectionOptions options, List<String> urls, Duration timeout)
      throws ToolException, InterruptedException {
    try {
      return options.connect(urls, Collections.min(List.of(timeout, TIMEOUT)), timeout);
    } catch (CairnException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException();
      }
      String message = "the " + name + ": " + e.getMessage();
      if (e.isRetryable()) {
        throw new StepFailure(message);
      }
      throw new ToolException(message, e);
    }
  }
}
