// SPDX-License-Identifier: Apache-2.0
package io.cairn.client.recipes;

import io.cairn.client.CairnClient;
import io.cairn.client.Contender;
import io.cairn.client.Keys;
import io.cairn.client.Lock;
import io.cairn.spi.environment.ThreadSafe;
import java.time.Duration;
import java.util.Optional;

/**
 * A lock for one writer or any number of readers. All are served in order of arrival, so readers
 * cannot starve a writer. It is not reentrant, and a reader cannot become a writer.
 *
 * <p>The keys are those of {@code RWMutex} in etcd's Go client. Each acquisition is a {@link Lock},
 * with the same guarantees when an outcome is unknown, a lease is lost or history is compacted.
 */
@ThreadSafe
public final class SharedReadWriteLock {
  private final Contender reader;
  private final Contender writer;

  private SharedReadWriteLock(Contender reader, Contender writer) {
    this.reader = reader;
    this.writer = writer;
  }

  /** Returns the lock with that name, which owns all keys below {@code name/}. */
  public static SharedReadWriteLock of(CairnClient cairn, String name) {
    String prefix = Names.require(name, "lock") + "/";
    return new SharedReadWriteLock(
        cairn.contender(prefix + "read").after(Keys.prefix(prefix + "write/")),
        cairn.contender(prefix + "write").after(Keys.prefix(prefix)));
  }

  /** Returns a copy whose locks stay held for {@code ttl} after this process has died. */
  public SharedReadWriteLock withTtl(Duration ttl) {
    return new SharedReadWriteLock(reader.withTtl(ttl), writer.withTtl(ttl));
  }

  /** Waits until all earlier writers are gone. */
  public Lock readLock() {
    return reader.acquire();
  }

  /** Waits at most {@code timeout} for earlier writers. */
  public Optional<Lock> tryReadLock(Duration timeout) {
    return reader.tryAcquire(timeout);
  }

  /** Waits until all earlier readers and writers are gone. */
  public Lock writeLock() {
    return writer.acquire();
  }

  /** Waits at most {@code timeout} for earlier readers and writers. */
  public Optional<Lock> tryWriteLock(Duration timeout) {
    return writer.tryAcquire(timeout);
  }
}
