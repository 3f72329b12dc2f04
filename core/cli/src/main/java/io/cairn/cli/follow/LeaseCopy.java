// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import static io.cairn.spi.environment.EventLog.field;

import io.cairn.operations.ToolException;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.LeaseService.TimeToLive;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Gives the target the source's leases, which have no events. */
@ThreadSafe
final class LeaseCopy {
  /**
   * The TTL for a lease that the source has dropped. The deletions of its keys are still to be
   * replayed.
   */
  private static final long PLACEHOLDER_TTL_SECONDS = 60;

  private final Side source;
  private final Side target;
  private final Claim claim;
  private final Position position;
  private final LeaseRenewer renewer;

  /**
   * Keeps the replay from attaching a key to a lease that is being revoked as empty. Guards {@link
   * #copied}.
   */
  private final Turns turns;

  private final Set<Long> copied = new HashSet<>();

  LeaseCopy(
      Host host, Side source, Side target, Claim claim, Position position, LeaseRenewer renewer) {
    turns = new Turns(host);
    this.source = source;
    this.target = target;
    this.claim = claim;
    this.position = position;
    this.renewer = renewer;
  }

  /** Runs {@code write} while the target has all leases that the revisions use. */
  void withLeasesOf(List<Revision> revisions, Retries.Action write)
      throws ToolException, InterruptedException {
    locked(() -> {
      Map<Long, Bytes> keys = new HashMap<>();
      revisions.stream()
          .flatMap(Revision::puts)
          .filter(put -> put.lease() != 0 && !copied.contains(put.lease()))
          .forEach(put -> keys.put(put.lease(), put.key()));
      List<TimeToLive> originals = source.describe(keys.keySet());
      originals.stream().filter(LeaseCopy::exists).forEach(lease -> keys.remove(lease.id()));
      for (Optional<KeyValue> current : source.each(keys.values(), key -> source.find(key, 0))) {
        if (current.isPresent() && keys.containsKey(current.get().lease())) {
          throw StepFailure.unappliedGrant(current.get().lease());
        }
      }
      copy(originals);
      write.run();
    });
  }

  /**
   * Revokes the leases that the source has dropped, once the deletions of their keys have been
   * replayed.
   */
  void revokeDropped() throws ToolException, InterruptedException {
    Set<Long> dropped = target.leases();
    dropped.removeAll(source.leases());
    position.await(source.revision());
    claim.check();
    locked(() -> revoke(withoutKeys(dropped)));
  }

  /** Copies all leases, including those without keys, and compares their TTLs. */
  void copyAll(EventLog log) throws ToolException, InterruptedException {
    List<TimeToLive> originals =
        source.describe(source.leases()).stream().filter(LeaseCopy::exists).toList();
    locked(() -> copy(originals));
    List<TimeToLive> copies = target.describe(ids(originals));
    for (int i = 0; i < copies.size(); i++) {
      long wanted = originals.get(i).grantedTtlSeconds();
      long actual = copies.get(i).grantedTtlSeconds();
      String id = Long.toHexString(copies.get(i).id());
      if (actual > wanted) {
        log.warn(
            "a lease has a longer TTL on the target",
            field("lease", id),
            field("source-ttl-s", wanted),
            field("target-ttl-s", actual));
      } else if (actual < wanted && exists(copies.get(i))) {
        throw Divergence.of(
            "lease %s was granted again with a TTL of %d s, but its keys on the target have a TTL of %d s"
                .formatted(id, wanted, actual));
      }
    }
  }

  /** Grants the leases that only the fenced source has, and returns all of its leases. */
  Set<Long> grantMissing() throws ToolException, InterruptedException {
    Set<Long> all = source.leases();
    Set<Long> missing = new HashSet<>(all);
    missing.removeAll(target.leases());
    List<TimeToLive> originals = source.describe(missing);
    for (TimeToLive original : originals) {
      if (!exists(original)) {
        throw StepFailure.unappliedGrant(original.id());
      }
    }
    locked(() -> copy(originals));
    return all;
  }

  /** Revokes leases. Other classes may call this only within {@link #withLeasesOf}. */
  void revoke(List<Long> leases) throws InterruptedException {
    leases.forEach(copied::remove);
    target.revoke(leases);
  }

  /**
   * Grants the missing leases. A client may have reused an ID with another TTL; such a lease is
   * replaced if it has no keys.
   */
  private void copy(List<TimeToLive> originals) throws InterruptedException {
    List<TimeToLive> copies = target.describe(ids(originals));
    Map<Long, Long> missing = new HashMap<>();
    Map<Long, Long> outdated = new HashMap<>();
    for (int i = 0; i < copies.size(); i++) {
      TimeToLive original = originals.get(i);
      if (!exists(copies.get(i))) {
        missing.put(
            original.id(),
            exists(original) ? original.grantedTtlSeconds() : PLACEHOLDER_TTL_SECONDS);
      } else if (exists(original)
          && original.grantedTtlSeconds() != copies.get(i).grantedTtlSeconds()) {
        outdated.put(original.id(), original.grantedTtlSeconds());
      }
    }
    List<Long> replaced = withoutKeys(outdated.keySet());
    revoke(replaced);
    outdated.keySet().retainAll(new HashSet<>(replaced));
    missing.putAll(outdated);
    missing.keySet().forEach(renewer::granted);
    target.grant(missing);
    originals.stream().filter(LeaseCopy::exists).forEach(lease -> copied.add(lease.id()));
  }

  private List<Long> withoutKeys(Collection<Long> leases) throws InterruptedException {
    return target.describeWithKeys(leases).stream()
        .filter(lease -> exists(lease) && lease.keys().isEmpty())
        .map(TimeToLive::id)
        .toList();
  }

  private void locked(Retries.Action action) throws ToolException, InterruptedException {
    turns.take(() -> {
      try {
        action.run();
      } catch (StepFailure failure) {
        copied.clear(); // A lease without keys may have expired on the target.
        throw failure;
      }
    });
  }

  private static List<Long> ids(List<TimeToLive> leases) {
    return leases.stream().map(TimeToLive::id).toList();
  }

  private static boolean exists(TimeToLive lease) {
    return lease.grantedTtlSeconds() > 0;
  }
}
