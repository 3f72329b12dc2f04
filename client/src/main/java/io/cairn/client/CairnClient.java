// SPDX-License-Identifier: Apache-2.0
package io.cairn.client;

import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.StoreService;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A client for the keys, transactions, watches, leases, locks and elections of a store. The store
 * is a cluster of Cairn or etcd, or runs in this JVM.
 *
 * <pre>{@code
 * CairnClient cairn = CairnClient.connect("http://db1:2379", "http://db2:2379", "http://db3:2379");
 * cairn.put("config/port", "80");
 * Optional<String> port = cairn.get("config/port").map(Entry::value);
 * try (Lock lock = cairn.lock("migration")) {
 *   cairn.when(lock.isStillHeld()).then(put("schema", "2")).commit();
 * }
 * }</pre>
 *
 * <p>Strings are stored as UTF-8, and arrays are copied. Reads are linearizable. The client of a
 * store in this JVM has all permissions, even while authentication is enabled.
 *
 * <p><b>Threads.</b> Any. <b>Blocking.</b> Methods block until the store responds, which suits
 * virtual threads; {@link #async} offers futures. <b>Failure.</b> Methods throw {@link
 * CairnException} if the store refuses a request or the thread is interrupted, and {@link
 * IllegalArgumentException} for an invalid argument, such as an empty key.
 */
@ThreadSafe
public final class CairnClient implements AutoCloseable {
  /** The default TTL of a lock or a leadership. */
  public static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

  private final Session session;

  CairnClient(Session session) {
    this.session = session;
  }

  /** Creates a client of {@code store}. Close the client before the store. */
  public static CairnClient of(StoreService store) {
    return new CairnClient(new Session(store));
  }

  /** {@linkplain ClientBuilder#connect Connects} to a cluster with the default settings. */
  public static CairnClient connect(String... endpoints) {
    return builder().endpoints(endpoints).connect();
  }

  /** Begins a connection with certificates, a login or other settings. */
  public static ClientBuilder builder() {
    return new ClientBuilder();
  }

  /** Reads a key. */
  public Optional<Entry> get(String key) {
    return session.get(Keys.key(key));
  }

  /** Reads a binary key. */
  public Optional<Entry> get(byte[] key) {
    return session.get(Keys.key(key));
  }

  /** Lists {@code keys} at the current revision. */
  public Listing list(Keys keys) {
    return list(Query.of(keys));
  }

  /** Lists {@code keys} as they were at {@code revision}, which must not have been compacted. */
  public Listing list(Keys keys, long revision) {
    return list(Query.of(keys).at(revision));
  }

  /** Lists keys with a limit, in another order, or without their values. */
  public Listing list(Query query) {
    return new Listing(session, query);
  }

  /** Counts {@code keys} without reading their values. */
  public long count(Keys keys) {
    return session.count(keys).count();
  }

  /** Sets a key and detaches it from any lease. Returns the revision of the write. */
  public long put(String key, String value) {
    return put(Op.put(key, value));
  }

  /** Sets a key to a binary value. Returns the revision of the write. */
  public long put(String key, byte[] value) {
    return put(Op.put(key, value));
  }

  /** Sets a binary key. Returns the revision of the write. */
  public long put(byte[] key, byte[] value) {
    return put(Op.put(key, value));
  }

  /**
   * Sets a key and attaches it to {@code lease}. The key is deleted when the lease expires or is
   * revoked. Returns the revision of the write.
   */
  public long put(String key, String value, Lease lease) {
    return put(Op.put(key, value).attachedTo(lease));
  }

  /**
   * Sets a key that is deleted after {@code ttl}, which is rounded up as for {@link #lease}.
   * Returns the revision of the write.
   */
  public long put(String key, String value, Duration ttl) {
    Op.Put put = Op.put(key, value);
    long lease = Lease.grant(session, ttl).id();
    try {
      return put(put.attachedTo(lease));
    } catch (CairnException e) {
      if (!(e instanceof OutcomeUnknownException)) {
        // A caller that repeats a refused put would pile up leases. If this fails, it expires.
        var revoked = session.send(store -> store.lease().revoke(Caller.LOCAL, lease));
        var unused = Session.awaitEnd(revoked, e.isRetryable() ? 0 : session.timeoutNanos());
      }
      throw e;
    }
  }

  private long put(Op.Put put) {
    PutRequest request = session.namespace().qualify(put.request());
    return session
        .write(() -> "put " + put.keys(), store -> store.kv().put(Caller.LOCAL, request))
        .header()
        .revision();
  }

  /** Deletes a key, and returns whether it existed. */
  public boolean delete(String key) {
    return delete(Keys.key(key)) > 0;
  }

  /** Deletes {@code keys} atomically, and returns how many existed. */
  public long delete(Keys keys) {
    DeleteRequest request = session.namespace().qualify(new DeleteRequest(keys.range(), false));
    return session
        .write(() -> "delete " + keys, store -> store.kv().delete(Caller.LOCAL, request))
        .deleted();
  }

  /**
   * Replaces the value of a key atomically, and returns the new value. The key keeps its lease.
   *
   * <p>If another client writes the key first, {@code function} is called again with the newer
   * value, so the function must be free of side effects. If the function throws, the key stays
   * unchanged. A write whose {@linkplain CairnException#isOutcomeUnknown outcome is unknown} is not
   * retried.
   *
   * @param function computes the new value from the old one, which is empty for a missing key
   * @throws IllegalStateException if the old value is not valid UTF-8
   */
  public String update(String key, Function<Optional<String>, String> function) {
    return update(Keys.key(key), old -> Utf8.encode(function.apply(old.map(Entry::exactValue))))
        .toUtf8();
  }

  /**
   * Works like {@link #update(String, Function)}, but passes {@code initial} to the function if the
   * key is missing.
   */
  public String update(String key, String initial, UnaryOperator<String> function) {
    return update(key, old -> function.apply(old.orElse(initial)));
  }

  private Bytes update(Key key, Function<Optional<Entry>, Bytes> function) {
    for (int attempt = 0; ; attempt++) {
      Optional<Entry> old = session.get(key);
      Bytes value = function.apply(old);
      Condition unchanged = old.map(Entry::isUnchanged).orElseGet(key::isAbsent);
      Op.Put put = new Op.Put(key, value, old.map(Entry::lease).orElse(0L));
      if (when(unchanged).then(put).commit().succeeded()) {
        return value;
      }
      Session.pause(attempt, () -> "update " + key);
    }
  }

  /** Works like {@link #update(String, Function)} for binary keys and values. */
  public byte[] updateBytes(Key key, Function<Optional<byte[]>, byte[]> function) {
    return update(key, old -> Bytes.of(function.apply(old.map(Entry::valueBytes)).clone()))
        .toByteArray();
  }

  /** Begins a transaction that tests whether all {@code conditions} hold. */
  public Transaction.When when(Condition... conditions) {
    return new Transaction.When(session, List.of(conditions));
  }

  /** Executes {@code operations} in one transaction without conditions. */
  public Transaction.Result atomically(Op... operations) {
    return when().then(operations).commit();
  }

  /** Discards the history before {@code revision}. */
  public void compact(long revision) {
    CompactRequest request = new CompactRequest(requirePositive(revision), false);
    var unused =
        session.write(
            () -> "compact at revision " + revision,
            store -> store.kv().compact(Caller.LOCAL, request));
  }

  /** Calls {@code listener} for each future change to {@code keys}, exactly once and in order. */
  public Watch watch(Keys keys, Consumer<Change> listener) {
    return Watch.start(session, session.watches(), keys, 0, Watch.Subscriber.of(listener));
  }

  /** Calls {@code listener} for each change of {@code keys} at or after {@code revision}. */
  public Watch watch(Keys keys, long revision, Consumer<Change> listener) {
    return Watch.start(
        session,
        session.backlogs(),
        keys,
        requirePositive(revision),
        Watch.Subscriber.of(listener));
  }

  /**
   * Waits until {@code key} is deleted, even if it is created again at once. Returns true
   * immediately if the key is missing, and false if {@code timeout} passes first. The wait
   * continues through outages and compactions.
   */
  public boolean awaitDeletion(String key, Duration timeout) {
    return KeyMonitor.awaitDeletion(session, Keys.key(key), timeout);
  }

  /** Loads {@code keys} into memory, and keeps that copy current until it is closed. */
  public Mirror mirror(Keys keys) {
    return mirror(keys, ignored -> {});
  }

  /**
   * Mirrors {@code keys}. The listener is called first for each existing key, before this method
   * returns. It is then called for each later change. No change is missed between the two phases.
   */
  public Mirror mirror(Keys keys, Consumer<Change> listener) {
    // Do not use Watch.forEach for the initial listing, which runs on the caller's thread. The
    // caller may be the listener of another watch. Watch.forEach would then stop early if that
    // unrelated watch were closed.
    AtomicBoolean isInitial = new AtomicBoolean(true);
    return new Mirror(
        session,
        keys,
        (changes, entries) -> {
          if (isInitial.getAndSet(false)) {
            changes.forEach(listener);
          } else {
            Watch.forEach(changes, listener);
          }
        });
  }

  /**
   * Grants a lease, which is renewed automatically until the lease is closed.
   *
   * @param ttl how long the lease stays alive after this process has died. The TTL is rounded up to
   *     whole seconds. The store also enforces a minimum TTL, which is two seconds by default
   */
  public Lease lease(Duration ttl) {
    return Lease.keptAlive(session, ttl);
  }

  /**
   * Sets a key that exists while this process runs, and that returns after an outage.
   *
   * @param ttl how long the key stays after this process has died; see {@link #lease}
   */
  public Registration register(String key, String value, Duration ttl) {
    return register(key, value, ttl, isPresent -> {});
  }

  /** Registers a key, and tells {@code listener} whenever it goes away and returns. */
  public Registration register(
      String key, String value, Duration ttl, Registration.Listener listener) {
    return new Registration(session, Keys.key(key), Utf8.encode(value), ttl, listener);
  }

  /** Waits for a lock with the {@linkplain #DEFAULT_TTL default TTL}. */
  public Lock lock(String name) {
    return lock(name, DEFAULT_TTL);
  }

  /**
   * Waits for a lock. The wait continues through leader changes and outages.
   *
   * @param ttl how long the lock stays held after this process has died
   */
  public Lock lock(String name, Duration ttl) {
    return contender(name).withTtl(ttl).acquire();
  }

  /** Tries to acquire a lock with the {@linkplain #DEFAULT_TTL default TTL}. */
  public Optional<Lock> tryLock(String name, Duration timeout) {
    return tryLock(name, timeout, DEFAULT_TTL);
  }

  /**
   * Waits at most {@code timeout} for other holders to release a lock. A free lock is acquired even
   * with a timeout of zero.
   *
   * @param ttl how long the lock stays held after this process has died
   */
  public Optional<Lock> tryLock(String name, Duration timeout, Duration ttl) {
    return contender(name).withTtl(ttl).tryAcquire(timeout);
  }

  /** Returns a contender for the lock with that name, whose rules a recipe can change. */
  public Contender contender(String name) {
    return Contender.of(session, "acquire the lock", name, Bytes.EMPTY);
  }

  /** Returns the election with that name. An election does not have to be created first. */
  public Election election(String name) {
    return new Election(session, name);
  }

  /**
   * Returns a client that sees only the keys that begin with {@code prefix}, and sees them without
   * it. It shares this client's connection and threads. Closing it closes only what was opened
   * through it. {@link #compact} and {@link #store} still concern the whole store.
   */
  public CairnClient namespace(String prefix) {
    return new CairnClient(new Session(session, Utf8.encode(prefix)));
  }

  /**
   * Returns {@code operation} in a form that a transaction in another {@link #namespace} refuses. A
   * recipe does this with the operations that it hands out, whose keys its user does not see.
   */
  public Op bind(Op operation) {
    return operation.boundTo(session.namespace());
  }

  /** Returns a view of this client whose methods return futures. */
  public AsyncClient async() {
    return new AsyncClient(this);
  }

  /**
   * Returns etcd's services at a low level, including members, users, alarms and backups. Pass
   * {@link Caller#LOCAL} to them. Actions that depend on their stages must not block.
   *
   * <p>On a cluster, requests have this client's credentials, timeout and retries. They go to one
   * member that has a leader, so use a single endpoint to maintain a particular member. A watch
   * stream is a call of its own, and fails when the client leaves its member. Range streams and
   * range usage are not available.
   */
  public StoreService store() {
    return session.store();
  }

  /**
   * Closes all watches, leases, registrations, locks and leaderships of this client. The leases are
   * reported as lost, and calls in progress fail. A connection is closed, and the client's threads
   * exit. The store keeps running.
   */
  @Override
  public void close() {
    session.close();
  }

  static long requirePositive(long revision) {
    if (revision <= 0) {
      throw new IllegalArgumentException("a revision must be positive, but is " + revision);
    }
    return revision;
  }
}
