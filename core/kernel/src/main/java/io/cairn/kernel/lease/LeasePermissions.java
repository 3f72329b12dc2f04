// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.lease;

import io.cairn.internal.Scale;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.Reason;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Checks the permissions of a user on all keys of a lease. A user that can revoke a lease, or keep
 * it alive, controls the lifetime of its keys.
 *
 * <p>A lease may have very many keys, so checking all of them at each put would be slow. The
 * registry therefore caches the last user that was allowed to write all the keys. As long as only
 * that user attaches keys, the existing keys are not checked again.
 */
@ThreadSafe
public final class LeasePermissions {
  /**
   * The maximum number of keys to check on a shared thread, where a long check would delay other
   * clients.
   */
  static final int SHORT_KEYS = 256;

  private final LeaseRegistry leases;
  private final AttachedKeys attached;

  /**
   * Creates a permission checker for the leases in {@code registry}. It uses {@code attached} to
   * find the keys of a lease.
   */
  public LeasePermissions(LeaseRegistry registry, AttachedKeys attached) {
    this.leases = registry;
    this.attached = attached;
  }

  /**
   * Checks that {@code identity} may write every key of the lease. Returns the reason for refusal,
   * or null.
   */
  public @Nullable Reason rejectionToWrite(AccessView access, Identity identity, long lease) {
    return isWriter(access, identity, lease)
        ? null
        : rejectionFor(access, identity, keysOf(lease), Access.Write::new);
  }

  private boolean isWriter(AccessView access, Identity identity, long lease) {
    LeaseRegistry.Writer writer = new LeaseRegistry.Writer(identity.user(), access.revision());
    return identity.roles().isEmpty()
        && identity.revision() >= access.revision()
        && leases.isWriter(lease, writer);
  }

  /**
   * Whether a quick check proves that {@code identity} may write every key of the lease. The check
   * visits at most {@link #SHORT_KEYS} keys.
   */
  boolean isSurelyWriter(AccessView access, Identity identity, long lease) {
    if (isWriter(access, identity, lease)) {
      return true;
    }
    int[] left = {Scale.count(SHORT_KEYS)};
    Predicate<Predicate<Bytes>> few =
        test -> attached.allMatch(lease, key -> left[0]-- > 0 && test.test(key));
    return rejectionFor(access, identity, few, Access.Write::new) == null && left[0] >= 0;
  }

  /**
   * Performs the same check as {@link #rejectionToWrite}. The apply lane calls this method before
   * {@code identity} attaches another key to the lease. The permission to write that key is checked
   * separately.
   */
  public @Nullable Reason rejectionToAttach(AccessView access, Identity identity, long lease) {
    Reason refusal = rejectionToWrite(access, identity, lease);
    if (refusal == null) {
      // Cache the fact that this user may write all keys of the lease. If the caller's roles come
      // from its credential, the user name does not determine the permissions, so clear the cache
      // instead. The old entry cannot stay, because its user may not be allowed to write the new
      // key.
      leases.noteWriter(
          lease,
          identity.roles().isEmpty()
              ? new LeaseRegistry.Writer(identity.user(), access.revision())
              : null);
    }
    return refusal;
  }

  /**
   * Checks that {@code identity} may read every key of the lease. Returns the reason for refusal,
   * or null.
   */
  @Nullable Reason rejectionToRead(AccessView access, Identity identity, long lease) {
    return rejectionFor(access, identity, keysOf(lease), Access.Read::new);
  }

  boolean hasKeys(long lease) {
    return !attached.allMatch(lease, _ -> false);
  }

  private Predicate<Predicate<Bytes>> keysOf(long lease) {
    return test -> attached.allMatch(lease, test);
  }

  /**
   * Checks that {@code identity} may read all of {@code keys}. Returns the reason for refusal, or
   * null.
   */
  static @Nullable Reason rejectionToRead(AccessView access, Identity identity, List<Bytes> keys) {
    return rejectionFor(access, identity, test -> keys.stream().allMatch(test), Access.Read::new);
  }

  /**
   * Checks that {@code identity} has the {@code wanted} access to every key. Returns the reason for
   * refusal, or null.
   *
   * @param keys a function that applies a given predicate to the keys, like {@code allMatch}. It is
   *     called only if the keys must be checked individually
   */
  private static @Nullable Reason rejectionFor(
      AccessView access,
      Identity identity,
      Predicate<Predicate<Bytes>> keys,
      Function<KeyRange, Access> wanted) {
    // As in etcd, an administrator's credential is accepted even if it is older than the last
    // change of users or roles.
    if (!access.enabled()
        || access.check(identity, new Access.Administer()) == null
        || access.check(identity, wanted.apply(KeyRange.ALL)) == null) {
      return null;
    }
    @Nullable Reason[] refusal = {null};
    var _ =
        keys.test(key -> {
          refusal[0] = access.check(identity, wanted.apply(KeyRange.single(key)));
          return refusal[0] == null;
        });
    return refusal[0];
  }
}
