// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.cairn.client.CairnClient;
import io.cairn.client.Contender;
import io.cairn.client.Contender.Vacancy;
import io.cairn.client.Entry;
import io.cairn.client.Keys;
import io.cairn.client.Listing;
import io.cairn.client.Lock;
import io.cairn.client.Op;
import io.cairn.client.OutcomeUnknownException;
import io.cairn.client.Query;
import io.cairn.spi.environment.ThreadSafe;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A queue whose items return when their worker dies. An item has one claim at a time, and is
 * delivered until a worker {@linkplain Job#complete completes} it. Compactions do not affect it.
 *
 * <p>An item's key is {@code name/} and the producer's time, and items are delivered in key order.
 * That is so in {@code Queue} of etcd's Go client too, which can therefore add items. It must not
 * take any, because it ignores claims. Those are below {@code name.claims/}, and idle workers wait
 * below {@code name.waiters/}.
 */
@ThreadSafe
public final class WorkQueue {
  private static final SecureRandom RANDOM = new SecureRandom();

  /** Keeps the items of this process in order, even if the clock goes back. */
  private static final AtomicLong LAST_NANOS = new AtomicLong();

  private final CairnClient cairn;
  private final String name;
  private final Duration ttl;
  private final Contender waiter;
  private final byte[] itemPrefix;
  private final byte[] claimPrefix;

  /** Items begin with a digit, so a queue such as {@code name/dead} is separate. */
  private final byte[] itemsBegin;

  private final byte[] itemsEnd;

  /** The work for one item. */
  @FunctionalInterface
  public interface Handler {
    /** Processes the item. The thread is interrupted if the claim is lost. */
    void handle(Job job) throws Exception;
  }

  private WorkQueue(CairnClient cairn, String name, Duration ttl) {
    this.cairn = cairn;
    this.name = name;
    this.ttl = ttl;
    this.waiter = cairn.contender(name + ".waiters").withTtl(ttl);
    this.itemPrefix = (name + "/").getBytes(UTF_8);
    this.claimPrefix = (name + ".claims/").getBytes(UTF_8);
    this.itemsBegin = (name + "/0").getBytes(UTF_8);
    this.itemsEnd = (name + "/:").getBytes(UTF_8); // ':' follows '9'.
  }

  /** Returns the queue with that name. */
  public static WorkQueue of(CairnClient cairn, String name) {
    return new WorkQueue(cairn, Names.require(name, "queue"), CairnClient.DEFAULT_TTL);
  }

  /** Returns a copy whose jobs stay claimed for {@code ttl} after this process has died. */
  public WorkQueue withTtl(Duration ttl) {
    return new WorkQueue(cairn, name, ttl);
  }

  /** Adds an item. After an {@link OutcomeUnknownException}, a repetition may add it twice. */
  public void add(String value) {
    cairn.put(newKey(), value);
  }

  /** Adds a binary item. */
  public void add(byte[] value) {
    cairn.put(newKey(), value);
  }

  /** Returns an operation that adds one item, for a transaction in the same namespace. */
  public Op adding(String value) {
    return cairn.bind(Op.put(newKey(), value));
  }

  /** Returns an operation that adds one binary item. */
  public Op adding(byte[] value) {
    return cairn.bind(Op.put(newKey(), value));
  }

  /** Counts the items that are not completed, including those that are claimed. */
  public long size() {
    return cairn.count(Keys.between(itemsBegin, itemsEnd));
  }

  /** Waits for an item, and claims it. The wait continues through outages. */
  public Job take() {
    return take(waiter);
  }

  /** Waits at most {@code timeout} for an item. A free item is claimed even with zero. */
  public Optional<Job> poll(Duration timeout) {
    Search search = new Search();
    return search.by(waiter).tryAcquire(timeout).map(search::job);
  }

  /**
   * Starts a thread that passes one job at a time to {@code handler}. Unless the handler has closed
   * the job, it is completed when the handler returns. If the handler throws, the job is
   * {@linkplain Job#postpone postponed}, so that one bad item does not block the others.
   */
  public Worker consume(Handler handler) {
    return Worker.start(
        "a worker of the queue '" + name + "'",
        ttl,
        onQueued -> new Delivery(take(waiter.whenQueued(onQueued)), handler));
  }

  private Job take(Contender contender) {
    Search search = new Search();
    return search.job(search.by(contender).acquire());
  }

  private String newKey() {
    long now = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    long nanos = LAST_NANOS.updateAndGet(last -> Math.max(last + 1, now));
    return name + "/" + nanos + "-" + Long.toHexString(RANDOM.nextLong());
  }

  /** Finds the first item without a claim. */
  private Optional<Entry> findFree() {
    Query claims = Query.of(Keys.prefix(claimPrefix)).keysOnly();
    Listing lastClaim = cairn.list(claims.descending().limit(1));
    long revision = lastClaim.revision();
    byte[] from = itemsBegin;
    if (lastClaim.total() > 0) {
      // The claims are usually on the first items. Counts show that, without listing the claims.
      byte[] last = itemOf(lastClaim.first().orElseThrow());
      from = Arrays.copyOf(last, last.length + 1);
      Query passed = Query.of(Keys.between(itemsBegin, from)).keysOnly().at(revision);
      if (cairn.list(passed.limit(1)).total() != lastClaim.total()) {
        Set<ByteBuffer> claimed = new HashSet<>();
        cairn.list(claims.at(revision)).forEach(each -> claimed.add(ByteBuffer.wrap(itemOf(each))));
        from =
            cairn.list(passed).stream()
                .map(Entry::keyBytes)
                .filter(key -> !claimed.contains(ByteBuffer.wrap(key)))
                .findFirst()
                .orElse(from);
      }
    }
    return cairn.list(Query.of(Keys.between(from, itemsEnd)).limit(1).at(revision)).first();
  }

  private byte[] itemOf(Entry claim) {
    return replace(claimPrefix, itemPrefix, claim.keyBytes());
  }

  private static byte[] replace(byte[] oldPrefix, byte[] newPrefix, byte[] key) {
    int length = key.length - oldPrefix.length;
    return ByteBuffer.allocate(newPrefix.length + length)
        .put(newPrefix)
        .put(key, oldPrefix.length, length)
        .array();
  }

  /** One thread's search for an item. The item that it has found last is the one that it claims. */
  private final class Search {
    private @Nullable Entry found;

    Contender by(Contender contender) {
      return contender.claiming(
          id -> findFree().map(this::vacancy),
          Keys.between(itemsBegin, itemsEnd),
          Keys.prefix(claimPrefix));
    }

    private Vacancy vacancy(Entry item) {
      found = item;
      return new Vacancy(
          Keys.key(replace(itemPrefix, claimPrefix, item.keyBytes())), item.isUnchanged());
    }

    Job job(Lock claim) {
      return new Job(WorkQueue.this, Objects.requireNonNull(found), claim);
    }
  }

  private record Delivery(Job job, Handler handler) implements Worker.Term {
    @Override
    public CompletableFuture<Void> lost() {
      return job.lost();
    }

    @Override
    public void run() throws Exception {
      handler.handle(job);
    }

    @Override
    public boolean finish(boolean hasFailed) {
      if (job.isHeld()) {
        var unused = hasFailed ? job.postpone() : job.complete();
      }
      return !hasFailed;
    }

    @Override
    public void release() {
      job.close();
    }
  }
}
