// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.kernel.state.StoredRows;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The replicated registry of lease IDs and TTLs, stored in {@link Tables#LEASES}. The registry does
 * not list the keys of a lease. Instead, every stored key-value names its lease, and the key index
 * tracks these attachments ({@link AttachedKeys}).
 *
 * <p><b>Threads.</b> Only the apply lane changes the registry. Any thread may read, without a lock.
 */
@ThreadSafe
public final class LeaseRegistry {

  /** The largest time to live that etcd grants. */
  public static final long TTL_SECONDS_MAX = 9_000_000_000L;

  /**
   * A lease.
   *
   * @param id its id, never 0
   * @param ttlSeconds the granted TTL
   * @param remainingSeconds the remaining time according to the last checkpoint; 0 if there was
   *     none since the last renewal
   * @param grantIndex the log entry that granted the lease. The index distinguishes the lease from
   *     other leases with the same id
   */
  public record Lease(long id, long ttlSeconds, long remainingSeconds, long grantIndex) {}

  /**
   * A user with permission to write all keys of a lease, as of auth revision {@code
   * accessRevision}.
   */
  record Writer(String user, long accessRevision) {}

  /** Called on the apply lane for each change, before the change is published. */
  public interface Listener {
    /** Called when a lease was granted. */
    void granted(Lease lease);

    /**
     * Called when a lease has been revoked. The log entry that revokes the lease also deletes the
     * attached keys.
     */
    void revoked(long id);

    /** Called when a checkpoint records a lease's remaining time or restores its full TTL. */
    void checkpointed(Lease lease);
  }

  private static final class Entry {
    // Both fields are written by the apply lane, and read by any thread.
    private volatile Lease lease;
    private volatile @Nullable Writer writer;

    private Entry(Lease lease) {
      this.lease = lease;
    }
  }

  private final List<Listener> listeners = new CopyOnWriteArrayList<>();
  private final PendingRevocations revocations = new PendingRevocations();
  // The map is immutable, so a reader sees the leases of one moment. The apply lane replaces it,
  // and copies only the path to the changed lease.
  private volatile TreePMap<Long, Entry> leases = TreePMap.empty();

  /** Adds a listener. Call it before the first entry is applied. */
  public void listen(Listener listener) {
    listeners.add(listener);
  }

  /** The revocations that this registry does not show yet. */
  public PendingRevocations revocations() {
    return revocations;
  }

  /** Loads all leases from an engine. Call it once, at start. */
  public void load(StorageView view) {
    try (Cursor cursor = view.scan(Tables.LEASES, Bytes.EMPTY, Bytes.EMPTY)) {
      while (cursor.next()) {
        Lease lease =
            StoredRows.decode(
                Tables.LEASES, () -> LeaseRecord.decode(cursor.key(), cursor.value()));
        leases = leases.plus(lease.id(), new Entry(lease));
      }
    }
  }

  /**
   * Replaces all leases with those in {@code other}, which must not be used afterwards. This method
   * runs on the apply lane, and never on the leader. No deadlines need updating: a follower tracks
   * none, and a member computes them afresh on becoming the leader.
   */
  public void replaceWith(LeaseRegistry other) {
    leases = other.leases;
  }

  /** The number of leases. */
  public int count() {
    return leases.size();
  }

  /** Whether a lease with that id exists. */
  public boolean exists(long id) {
    return leases.containsKey(id);
  }

  /** Returns the lease with the given ID, or null if it does not exist. */
  public @Nullable Lease findLease(long id) {
    Entry entry = leases.get(id);
    return entry == null ? null : entry.lease;
  }

  /** Whether {@code writer} is the user that {@link #noteWriter} last stored for the lease. */
  boolean isWriter(long id, Writer writer) {
    Entry entry = leases.get(id);
    return entry != null && writer.equals(entry.writer);
  }

  /**
   * Remembers that {@code writer} may write all keys of a lease; null means that no such user is
   * known. This information stays valid until another user attaches a key. Runs on the apply lane.
   */
  void noteWriter(long id, @Nullable Writer writer) {
    Entry entry = leases.get(id);
    if (entry != null) {
      entry.writer = writer;
    }
  }

  /** Returns the leases that existed at one moment, in ascending order of ID. */
  public List<Lease> listLeases() {
    return leases.values().stream().map(entry -> entry.lease).toList();
  }

  /**
   * Grants a lease. Runs on the apply lane.
   *
   * @param ttlSeconds the TTL; the proposer has already enforced the minimum
   * @param index the entry that is being applied
   * @throws StoreException if the TTL is too large or the id is in use; in that case nothing is
   *     changed
   */
  public Lease grant(long id, long ttlSeconds, long index, List<Mutation> mutations) {
    if (ttlSeconds > TTL_SECONDS_MAX) {
      throw new StoreException(new Reason.LeaseTtlTooLarge());
    }
    Lease lease = new Lease(id, ttlSeconds, 0, index);
    if (exists(id)) {
      throw new StoreException(new Reason.LeaseExists());
    }
    leases = leases.plus(id, new Entry(lease));
    mutations.add(LeaseRecord.put(lease));
    for (Listener listener : listeners) {
      listener.granted(lease);
    }
    return lease;
  }

  /**
   * Revokes a lease; the caller deletes its keys. Runs on the apply lane.
   *
   * @throws StoreException if the lease does not exist
   */
  public void revoke(long id, List<Mutation> mutations) {
    if (!exists(id)) {
      throw new StoreException(new Reason.LeaseNotFound());
    }
    leases = leases.minus(id);
    mutations.add(LeaseRecord.delete(id));
    for (Listener listener : listeners) {
      listener.revoked(id);
    }
  }

  /**
   * Records the remaining time of a lease; 0 restores its full TTL. Ignored if the lease does not
   * exist, because it may have been revoked while the checkpoint was in flight. Runs on the apply
   * lane.
   */
  public void checkpoint(long id, long remainingSeconds, List<Mutation> mutations) {
    Entry entry = leases.get(id);
    if (entry == null) {
      return;
    }
    Lease lease = entry.lease;
    Lease noted = new Lease(id, lease.ttlSeconds(), remainingSeconds, lease.grantIndex());
    entry.lease = noted;
    mutations.add(LeaseRecord.put(noted));
    for (Listener listener : listeners) {
      listener.checkpointed(noted);
    }
  }
}
