// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import io.cairn.client.CairnClient;
import io.cairn.kernel.lease.LeaseRegistry.Lease;
import io.cairn.spi.consensus.Leadership;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.environment.TimeSource;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.StoreService;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A store for one test. It runs the real server code entirely in memory, and leaves nothing behind
 * when it is closed.
 *
 * <ul>
 *   <li><b>Connect</b> by {@link #endpoint} with any etcd client, by {@link #newClient} through
 *       Java, or by {@link #put} and {@link #get} to set up and check data.
 *   <li><b>Advance time</b> with {@link #advance}. Leases expire only through this method, unless
 *       {@link CairnStore#realTime} is set.
 *   <li><b>Inject faults</b> with {@link #restart}, {@link #loseLeader}, {@link #partition}, {@link
 *       #slowDisk} and {@link #cutWatches}. Each of these methods waits until the store serves
 *       requests again, unless the fault prevents that. {@link #heal} undoes all faults.
 *   <li><b>Fail one client</b> with {@link #expire}, {@link #cutOff} and {@link #loseResponse},
 *       while the others go on.
 *   <li><b>Inspect</b> the store's requests and responses with {@link #seen}.
 * </ul>
 *
 * <p>Members are numbered from 1. <b>Threads.</b> Any.
 */
@ThreadSafe
public final class TestStore implements AutoCloseable {
  /**
   * The timeout for internal steps, in real time. On an idle machine, these steps take only
   * milliseconds.
   */
  private static final long TIMEOUT_NANOS = 60_000_000_000L;

  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final long TICK_NANOS = StoreMember.HEARTBEAT_MILLIS * NANOS_PER_MILLI;

  /** The leader checks for expired leases at least this often. */
  private static final long LEASE_PASS_NANOS = 500_000_000L;

  private static final long PAUSE_NANOS_MIN = 200_000;
  private static final long PAUSE_NANOS_MAX = 50_000_000;

  /** An id that no lease has. */
  private static final long NO_LEASE = Long.MIN_VALUE;

  private final Journal journal = new Journal();
  private final TestClock time = new TestClock();
  private final TestClock leaseTime = new TestClock();
  private final TestClock raftTime = new TestClock();
  private final LocalNetwork network = new LocalNetwork();

  /** Whether a lease was granted or renewed since the lease clock was last advanced. */
  private final AtomicBoolean leasesRestarted = new AtomicBoolean();

  private final ReadWriteLock calls = new ReentrantReadWriteLock();
  private final List<StoreMember> members;
  private final RecordingStore service =
      new RecordingStore(this::serving, journal, leasesRestarted, calls.readLock());

  /**
   * The services of the clients from {@link #newClient}. Each has its own, so it can fail alone.
   */
  private final List<RecordingStore> links = new CopyOnWriteArrayList<>();

  // Guarded by this. The clients are closed in reverse order of creation.
  private final Deque<AutoCloseable> clients = new ArrayDeque<>();

  private TestStore(int count, boolean leasesFollowTime, WantedPlugins plugins) {
    TimeSource leaseClock = leasesFollowTime ? leaseTime : leaseTime.frozen();
    StoreMember.World world =
        new StoreMember.World(
            time, leaseClock, leasesRestarted, calls, raftTime, network, journal, count, plugins);
    this.members =
        IntStream.rangeClosed(1, count).mapToObj(number -> new StoreMember(world, number)).toList();
  }

  /** Starts a single-member store without the JUnit extension. The caller must close it. */
  public static TestStore start() {
    return start(1);
  }

  /**
   * Starts a store of one, three or five members.
   *
   * @throws IllegalArgumentException for other numbers
   */
  public static TestStore start(int members) {
    return start(members, false, WantedPlugins.NONE);
  }

  static TestStore start(int members, boolean leasesFollowTime, WantedPlugins plugins) {
    if (members != 1 && members != 3 && members != 5) {
      throw new IllegalArgumentException(
          "expected a store of 1, 3 or 5 members, not '" + members + "'");
    }
    TestStore store = new TestStore(members, leasesFollowTime, plugins);
    try {
      store.startMembers();
    } catch (RuntimeException e) {
      store.stop();
      throw e;
    }
    return store;
  }

  private void startMembers() {
    members.forEach(StoreMember::start);
    awaitServing(members);
  }

  /**
   * Waits until a leader is elected and the given members are serving requests. Members that cannot
   * reach a majority are skipped.
   */
  private void awaitServing(List<StoreMember> started) {
    if (hasMajority()) {
      awaitLeader();
      started.stream()
          .filter(this::reachesMajority)
          .map(StoreMember::announced)
          .forEach(this::await);
    }
  }

  /** The URL for etcd clients, such as {@code http://127.0.0.1:37163}. */
  public URI endpoint() {
    return endpoint(1);
  }

  /** The client URL of one member. */
  public URI endpoint(int member) {
    InetSocketAddress address = member(member).address();
    return URI.create("http://127.0.0.1:" + address.getPort());
  }

  /** The client URLs of all members. */
  public List<URI> endpoints() {
    return members.stream().map(member -> endpoint(member.number())).toList();
  }

  /**
   * Creates a client that sends its requests to the leader. The client is closed with the store.
   */
  public CairnClient newClient() {
    return newClient(this::serving);
  }

  /**
   * Creates a client that sends all requests to one member, like an application that embeds that
   * member.
   */
  public CairnClient newClient(int member) {
    return newClient(member(member)::served);
  }

  private CairnClient newClient(Supplier<StoreService> target) {
    RecordingStore link = new RecordingStore(target, journal, leasesRestarted, calls.readLock());
    links.add(link);
    CairnClient client = CairnClient.of(link);
    closeFirst(client);
    return client;
  }

  /**
   * Returns the store service, which is the interface that transports use. Calls go to the leader,
   * if there is one. {@link Caller#LOCAL} has all permissions.
   */
  public StoreService service() {
    return service;
  }

  /** Returns one member's store service, which is the interface that transports use. */
  public StoreService service(int member) {
    return member(member).service();
  }

  /** Sets a key. */
  public void put(String key, String value) {
    var _ =
        await(service.kv().put(Caller.LOCAL, PutRequest.of(Bytes.utf8(key), Bytes.utf8(value))));
  }

  /** The value of a key, if the key exists. */
  public Optional<String> get(String key) {
    return Optional.ofNullable(read(KeyRange.single(Bytes.utf8(key))).get(key));
  }

  /** All keys that begin with {@code prefix}, in order, with their values. */
  public Map<String, String> getAll(String prefix) {
    return read(KeyRange.prefix(Bytes.utf8(prefix)));
  }

  private Map<String, String> read(KeyRange keys) {
    Map<String, String> found = new LinkedHashMap<>();
    for (Bytes encoded : await(service.kv().range(Caller.LOCAL, RangeRequest.of(keys))).kvs()) {
      KeyValue kv = KeyValueFormat.decode(encoded);
      found.put(kv.key().toUtf8(), kv.value().toUtf8());
    }
    return found;
  }

  /** Deletes a key if it exists. */
  public void delete(String key) {
    var _ =
        await(
            service
                .kv()
                .delete(Caller.LOCAL, new DeleteRequest(KeyRange.single(Bytes.utf8(key)), false)));
  }

  /**
   * Advances the store's time. When this returns, the leases that have expired as a result are
   * gone, and so are their keys. The members stay connected and keep their leader.
   *
   * <p>Clients renew leases in real time, so no lease is renewed meanwhile: a lease expires as if
   * its client had stopped.
   */
  public void advance(Duration duration) {
    if (duration.isNegative()) {
      throw new IllegalArgumentException("the duration must not be negative, but is " + duration);
    }
    journal.note("time advances by " + duration.toString().substring(2).toLowerCase(Locale.ROOT));
    // The store rounds each lease deadline up by as much as 1 ms, so that no lease expires early.
    // If deadlines have been set since the last call, advance the lease clock by an extra 1 ms to
    // compensate.
    boolean isRounded = leasesRestarted.getAndSet(false);
    leaseTime.advance(duration.toNanos() + (isRounded ? NANOS_PER_MILLI : 0));
    time.advance(duration.toNanos());
    StoreMember leader = findLeader();
    while (leader != null && expireLeases(leader)) {
      // Repeat, because one pass revokes only a limited number of leases.
    }
  }

  /** Makes the leader revoke expired leases; returns whether there were any. */
  private boolean expireLeases(StoreMember leader) {
    Set<Long> before = leases(leader);
    time.advance(LEASE_PASS_NANOS);
    Set<Long> after = before;
    int left;
    do {
      left = after.size();
      leader.await("lease");
      // This revocation acts as a barrier: it changes nothing, and is applied after all revocations
      // proposed so far.
      var _ = await(leader.kernel().lease().revoke(Caller.LOCAL, NO_LEASE).handle((_, _) -> true));
      after = leases(leader);
    } while (after.size() < left);
    Set<Long> expired = new TreeSet<>(before);
    expired.removeAll(after);
    expired.forEach(id -> journal.note("lease " + RequestText.lease(id) + " has expired"));
    return !expired.isEmpty();
  }

  private Set<Long> leases(StoreMember leader) {
    // The service would need a majority, which the test may have taken away.
    return new TreeSet<>(leader.kernel().leases().listLeases().stream().map(Lease::id).toList());
  }

  /** Returns the leader's member number, or 0 if there is no leader. */
  public int leader() {
    StoreMember leader = findLeader();
    return leader == null ? 0 : leader.number();
  }

  /**
   * Stops all members and starts them again with their stored data. Connections break, and clients
   * reconnect at the same endpoints.
   */
  public void restart() {
    journal.note("all members restart");
    members.forEach(StoreMember::stop);
    members.forEach(StoreMember::start);
    awaitServing(members);
  }

  /** Restarts one member while the others keep running. */
  public void restart(int member) {
    StoreMember restarted = member(member);
    journal.note(LocalMember.name(member) + " restarts");
    restarted.stop();
    restarted.start();
    awaitServing(List.of(restarted));
  }

  /**
   * Stops the leader as if its process had been killed, and returns when another member has become
   * the leader. {@link #heal} restarts the stopped member.
   *
   * @return the number of the former leader
   * @throws IllegalStateException if the others would not form a majority
   */
  public int loseLeader() {
    StoreMember leader = findLeader();
    if (leader == null || side(leader).size() <= quorum()) {
      throw new IllegalStateException(
          "no member can take over from the leader; this needs @CairnStore(members = 3), and all"
              + " members running and connected");
    }
    journal.note(LocalMember.name(leader.number()) + " (the leader) is killed");
    leader.stop();
    awaitLeader();
    return leader.number();
  }

  /**
   * Separates these members from all others: no message passes between the two sides, and clients
   * can reach both sides. Returns when the larger side has a leader. Replaces an earlier partition.
   */
  public void partition(int... side) {
    journal.note(
        "partitioned from the other members: "
            + Arrays.stream(side).mapToObj(LocalMember::name).collect(Collectors.joining(", ")));
    network.separate(
        Arrays.stream(side).mapToObj(number -> member(number).id()).collect(Collectors.toSet()));
    if (hasMajority()) {
      awaitLeader();
    }
  }

  /** Makes each sync on the disks of all members take this long. */
  public void slowDisk(Duration sync) {
    journal.note("each sync takes " + sync.toMillis() + " ms");
    members.forEach(member -> member.disk().slowDown(sync.toNanos()));
  }

  /** Interrupts all watches, as a broken connection does. Clients resume them. */
  public void cutWatches() {
    journal.note("all watches are interrupted");
    service.cutWatches();
    members.forEach(StoreMember::cutWatches);
    links.forEach(RecordingStore::cutWatches);
  }

  /**
   * Ends all leases that {@code client} has been granted, as if its process had paused for longer
   * than their TTLs. Their keys are gone when this returns. Other leases stay, and no time passes.
   *
   * <p>The client learns of the loss a moment later. If it is {@linkplain #cutOff cut off}, it goes
   * on believing that it holds its locks.
   *
   * @throws IllegalArgumentException unless the client is from {@link #newClient} or injected
   */
  public void expire(CairnClient client) {
    RecordingStore link = link(client, "loses its leases");
    for (long id : link.takeLeases()) {
      try {
        var _ = await(service.lease().revoke(Caller.LOCAL, id));
      } catch (StoreException e) {
        if (!(e.reason() instanceof Reason.LeaseNotFound)) {
          throw e;
        }
      }
    }
  }

  /**
   * Makes the requests of {@code client} fail at once, and its watches silent, until {@link
   * #reconnect}. Its leases stay until they {@linkplain #expire expire}.
   */
  public void cutOff(CairnClient client) {
    link(client, "is cut off").cutOff();
  }

  /** Ends the cut of {@code client}. Its watches resume. */
  public void reconnect(CairnClient client) {
    link(client, "is reconnected").reconnect();
  }

  /**
   * Executes the next put, deletion or writing transaction of {@code client}, and drops the
   * response, so that the outcome is unknown to the client.
   */
  public void loseResponse(CairnClient client) {
    link(client, "will lose a response").loseResponse(true);
  }

  private RecordingStore link(CairnClient client, String event) {
    int index = client.store() instanceof RecordingStore link ? links.indexOf(link) : -1;
    if (index < 0) {
      throw new IllegalArgumentException(
          "this store did not create the client; use newClient(), or a CairnClient parameter");
    }
    journal.note("client " + (index + 1) + " " + event);
    return links.get(index);
  }

  /** Undoes all faults: all members run, reach each other and all clients, and have fast disks. */
  public void heal() {
    journal.note("all faults are undone");
    members.forEach(member -> member.disk().slowDown(0));
    network.separate(Set.of());
    startMembers();
    for (RecordingStore link : links) {
      link.loseResponse(false);
      link.reconnect();
    }
  }

  /**
   * The most recent requests, responses, faults and warnings, oldest first. A failed test prints
   * them.
   */
  public List<String> seen() {
    return journal.lines();
  }

  /**
   * Registers {@code client} to be closed before the store, because closing the client afterwards
   * would block.
   */
  synchronized void closeFirst(AutoCloseable client) {
    clients.push(client);
  }

  /** The number of registered clients. */
  synchronized int clients() {
    return clients.size();
  }

  /** Closes a client now, if it is still open. */
  synchronized void close(AutoCloseable client) {
    if (clients.remove(client)) {
      closeNow(client);
    }
  }

  private void closeNow(AutoCloseable client) {
    try {
      client.close();
    } catch (Exception e) {
      journal.note("a client could not be closed: " + e);
    }
  }

  /**
   * Closes all clients and stops all members.
   *
   * @throws IllegalStateException if a member has failed, with the reason
   */
  @Override
  public void close() {
    closeClients();
    stop();
    for (StoreMember member : members) {
      Throwable failure = member.failure();
      if (failure != null) {
        throw new IllegalStateException(failure.getMessage(), failure);
      }
    }
  }

  private synchronized void closeClients() {
    while (!clients.isEmpty()) {
      closeNow(clients.pop());
    }
  }

  private void stop() {
    members.forEach(StoreMember::close);
    time.close();
    leaseTime.close();
    raftTime.close();
  }

  private StoreMember member(int number) {
    if (number < 1 || number > members.size()) {
      throw new IllegalArgumentException(
          "member " + number + " does not exist; members are numbered from 1 to " + members.size());
    }
    return members.get(number - 1);
  }

  /**
   * Returns the kernel that serves Java API calls: the leader's kernel, or any running member's
   * kernel if there is no leader.
   */
  private StoreService serving() {
    StoreMember leader = findLeader();
    return leader != null
        ? leader.served()
        : members.stream()
            .filter(StoreMember::isRunning)
            .findFirst()
            .orElseThrow(() -> new StoreException(new Reason.Stopped()))
            .served();
  }

  private int quorum() {
    return members.size() / 2 + 1;
  }

  private boolean hasMajority() {
    return members.stream().anyMatch(this::reachesMajority);
  }

  private boolean reachesMajority(StoreMember member) {
    return side(member).size() >= quorum();
  }

  /** The running members that {@code member} can reach, including itself. */
  private List<StoreMember> side(StoreMember member) {
    return members.stream()
        .filter(other -> other.isRunning() && network.passes(member.id(), other.id()))
        .toList();
  }

  /**
   * Returns the established leader, or null if there is none. A leader is established when it is
   * connected to a majority, and all connected members recognize it as leader.
   */
  private @Nullable StoreMember findLeader() {
    for (StoreMember member : members) {
      Leadership own = member.leadership();
      if (own.self()) {
        List<StoreMember> side = side(member);
        if (side.size() >= quorum() && side.stream().allMatch(other -> follows(other, own))) {
          return member;
        }
      }
    }
    return null;
  }

  private static boolean follows(StoreMember member, Leadership leadership) {
    Leadership known = member.leadership();
    return known.term() == leadership.term() && known.leader() == leadership.leader();
  }

  /**
   * Fast-forwards the Raft clock until there is a leader, so that no test waits for election
   * timeouts. Messages need real time to arrive, so this method sleeps after each tick, a little
   * longer each time.
   */
  private void awaitLeader() {
    leasesRestarted.set(true); // A new leader restarts the TTL of every lease.
    long until = System.nanoTime() + TIMEOUT_NANOS;
    for (long pause = PAUSE_NANOS_MIN; findLeader() == null; pause += pause / 8) {
      if (System.nanoTime() - until > 0) {
        throw new IllegalStateException(
            "no leader was elected within a minute; recent activity: " + seen());
      }
      if (Thread.currentThread().isInterrupted()) {
        throw interrupted();
      }
      raftTime.advance(TICK_NANOS);
      LockSupport.parkNanos(Math.min(pause, PAUSE_NANOS_MAX));
    }
  }

  /** Waits for a response. If the test times out, the wait is interrupted. */
  private <R> R await(CompletionStage<R> stage) {
    try {
      return stage.toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException refusal) {
        throw refusal;
      }
      throw new CompletionException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw interrupted();
    }
  }

  private static IllegalStateException interrupted() {
    return new IllegalStateException("the thread was interrupted while it waited for the store");
  }
}
