// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.remote;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AuthService;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.ClusterService;
import io.cairn.spi.store.FieldReader;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.WatchService;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The services of a cluster. The connection's credentials apply, whatever the {@code Caller} is.
 *
 * <p>A request that no member could take fails with {@code NoLeader}. A request that was sent and
 * has no response fails with {@code TimedOut}. Rule V9 holds, except for the reasons of {@link
 * #mayHideExecution}.
 */
@ThreadSafe
public final class RemoteStore implements StoreService, AutoCloseable {
  /** Unlike an ordinary member list, this one does not look for a voter. */
  static final Rpc GREETING = Rpc.read("Cluster/MemberList");

  static final Rpc INSPECT = Rpc.read("cairn.Inspection/Inspect");

  private final Connection connection;
  private final Renewer renewer;

  // A tool sets this before it starts a watch, whose threads read it.
  private volatile boolean watchesInBulk;

  /** Begins to connect. Requests wait for the connection. */
  public RemoteStore(Settings settings) {
    connection = new Connection(settings);
    renewer = new Renewer(connection);
  }

  /**
   * Returns a stage that completes when a member has accepted the connection and its credentials.
   */
  public CompletionStage<Boolean> greet(Duration timeout) {
    return connection
        .call(GREETING, RemoteCluster.listRequest(false), members -> true, timeout.toNanos())
        .exceptionallyCompose(failure ->
            failure instanceof StoreException refusal && concernsOnlyTheList(refusal.reason())
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean concernsOnlyTheList(Reason reason) {
    return reason instanceof Reason.PermissionDenied
        || reason instanceof Reason.NotSupportedForLearner
        || reason instanceof Reason.NotBuiltIn
        || reason instanceof Reason.Refused;
  }

  @Override
  public KvService kv() {
    return new RemoteKv(connection);
  }

  @Override
  public WatchService watch() {
    return (caller, wake) -> new RemoteWatch(connection, wake);
  }

  @Override
  public LeaseService lease() {
    return new RemoteLeases(connection, renewer);
  }

  @Override
  public ClusterService cluster() {
    return new RemoteCluster(connection);
  }

  @Override
  public MaintenanceService maintenance() {
    return new RemoteMaintenance(connection);
  }

  @Override
  public AuthService auth() {
    return new RemoteAuth(connection);
  }

  @Override
  public CompletionStage<Bytes> inspect(Caller caller, Bytes request) {
    var exchange =
        new UnaryExchange<Bytes>(
            connection, INSPECT, request, FieldReader::encoded, connection.timeoutNanos());
    exchange.start();
    return exchange.result();
  }

  /** Returns a service whose watchers share their streams with each other, and with no others. */
  public SharedWatches newSharedWatches() {
    return new SharedWatches(connection);
  }

  /**
   * Lets the client's watches read revisions that are larger than the heap. Their changes then lack
   * the previous entries, and part of a revision may be repeated after an interruption.
   */
  public void watchInBulk() {
    watchesInBulk = true;
  }

  public boolean watchesInBulk() {
    return watchesInBulk;
  }

  /** Opens the stream of renewals ahead of time, so that no renewal has to wait for a free one. */
  public void expectRenewals(long ttlSeconds) {
    connection.loop().execute(() -> renewer.stayOpen(ttlSeconds));
  }

  /**
   * Whether the member is an old etcd, whose watches can omit deletions at the compact revision.
   */
  public boolean omitsDeletions() {
    return connection.router().traits().omitsDeletions();
  }

  /** Says what is wrong with the endpoints, if no member is available. This blocks briefly. */
  public Optional<String> findOutage() {
    Router router = connection.router();
    return connection
        .loop()
        .ask(
            () -> router.link() == null ? Optional.of(router.problem()) : Optional.empty(),
            Optional.<String>empty());
  }

  /**
   * Reads a range, or fails with {@code AnswerTooLarge} before it downloads more than {@code
   * bytesMax}.
   */
  public CompletionStage<RangeResult> range(RangeRequest request, int bytesMax) {
    return new RemoteKv(connection).range(request, bytesMax);
  }

  /** Explains an error of the JVM that has kept the client from loading. */
  public static String explain(LinkageError error) {
    return Diagnosis.ofClassPath(error);
  }

  /**
   * Whether a member can report {@code reason} for a write that it has executed, although a local
   * store cannot. A transport can run out of memory for the response, and etcd applies the write
   * that exceeds its quota.
   */
  public static boolean mayHideExecution(Reason reason) {
    return reason instanceof Reason.ResponsesExhausted
        || reason instanceof Reason.ClientMemoryExhausted
        || reason instanceof Reason.NoSpace;
  }

  /** Whether no branch of a transaction writes. */
  public static boolean isReadOnly(TxnRequest txn) {
    return Stream.concat(txn.success().stream(), txn.failure().stream())
        .allMatch(each ->
            each instanceof RangeRequest
                || (each instanceof TxnRequest nested && isReadOnly(nested)));
  }

  /** Fails all requests, and returns when the connection's thread has exited. */
  @Override
  public void close() {
    connection.close(renewer::close);
  }

  @Override
  public boolean isServing() {
    return true;
  }
}
