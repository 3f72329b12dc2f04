// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.command;

import io.cairn.internal.AccountLogin;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.List;

/**
 * A replicated command, which every member applies. The proposer has already decided everything
 * that is random or depends on the clock, so that the result depends only on the entry and the
 * state.
 *
 * @param <R> the type of the result
 */
public sealed interface Command<R> {

  /** Sets a key. */
  record Put(PutRequest request) implements Command<PutResult> {}

  /** Deletes a range. */
  record DeleteRange(DeleteRequest request) implements Command<DeleteResult> {}

  /** Executes a transaction. */
  record Txn(TxnRequest request) implements Command<TxnResult> {}

  /** Raises the compact revision. */
  record Compaction(CompactRequest request) implements Command<HeaderResult> {}

  /**
   * Grants a lease.
   *
   * @param id the lease ID, which has already been chosen and is never 0
   */
  record LeaseGrant(long id, long ttlSeconds) implements Command<LeaseService.Granted> {}

  /**
   * Revokes a lease and deletes its keys.
   *
   * @param decidedInTerm the term in which a leader decided that the lease had expired. The command
   *     has no effect in any other term, because a new leader restarts the TTL of all leases. 0 for
   *     a client's request
   * @param grantIndex the log index at which the expired lease was granted. It distinguishes that
   *     lease from a later lease with the same id. 0 for a client's request, which revokes
   *     whichever lease has the id
   */
  record LeaseRevoke(long id, long decidedInTerm, long grantIndex)
      implements Command<HeaderResult> {
    /** Creates the command for a revocation that a client has requested. */
    public static LeaseRevoke asked(long id) {
      return new LeaseRevoke(id, 0, 0);
    }
  }

  /**
   * Records the remaining TTL of leases, so that a new leader does not reset the leases to their
   * full TTL.
   *
   * @param decidedInTerm the term in which a leader measured the TTLs. The command has no effect in
   *     any other term, because a later leader may have renewed the leases. 0 if the command has no
   *     conditions
   * @param newestGrant the log index at which the newest of these leases was granted. If a later
   *     lease reuses an id, the command does not affect that lease
   */
  record LeaseCheckpoint(List<Remaining> leases, long decidedInTerm, long newestGrant)
      implements Command<HeaderResult> {
    /** Copies the list, and checks that the checkpoint has both conditions or none. */
    public LeaseCheckpoint {
      if (decidedInTerm == 0 && newestGrant != 0) {
        throw new IllegalArgumentException("a checkpoint with conditions needs a term");
      }
      leases = List.copyOf(leases);
    }

    /** Creates a checkpoint without conditions. */
    public LeaseCheckpoint(List<Remaining> leases) {
      this(leases, 0, 0);
    }

    /**
     * Whether this checkpoint affects a lease. {@code term} is the term in which the checkpoint is
     * applied, and {@code grantIndex} is the log index at which the lease was granted.
     */
    public boolean appliesTo(long term, long grantIndex) {
      return decidedInTerm == 0 || (decidedInTerm == term && grantIndex <= newestGrant);
    }

    /** The remaining TTL of one lease. */
    public record Remaining(long id, long ttlSeconds) {}
  }

  /** Sets the id of the cluster's timeline in an archive. */
  record ArchiveTimeline(long id) implements Command<HeaderResult> {}

  /** Lists, raises or clears alarms. */
  record AlarmCommand(Alarm.Action action, Alarm alarm)
      implements Command<MaintenanceService.Alarms> {}

  /**
   * Publishes the name, the client URLs and the version of a started member.
   *
   * @param version the version of etcd's API that the member's release implements, with the {@link
   *     VersionLabels} of the member
   * @param featureLevel the newest {@link FeatureLevel} that the member supports
   */
  record MemberAttributes(
      long memberId, String name, List<String> clientUrls, String version, int featureLevel)
      implements Command<HeaderResult> {
    /** Copies the list. */
    public MemberAttributes {
      clientUrls = List.copyOf(clientUrls);
    }
  }

  /** Raises the {@link FeatureLevel} of the cluster to a level that all members support. */
  record RaiseLevel(int level) implements Command<HeaderResult> {}

  /**
   * Skips revisions and compacts the history, if a restore or a takeover has demanded that. It
   * needs no feature, because only a release that knows it can have made the demand.
   */
  record RaiseRevision(long target) implements Command<HeaderResult> {}

  /**
   * Changes users and roles, or issues a token.
   *
   * @param request the request, with a hash or fingerprint in place of a password
   */
  record Auth(AuthRequest request) implements Command<AuthResult> {}

  /**
   * Makes all of the changes or none. The command is refused if users or roles have ever been
   * changed, so it takes effect at most once in the life of a store.
   *
   * @param changes the requests, with hashes in place of passwords
   */
  record InitialUsers(List<AuthRequest> changes) implements Command<HeaderResult> {
    /** Copies the list. */
    public InitialUsers {
      changes = List.copyOf(changes);
    }

    /** Whether access control is still that of a new store. Each change raises its revision. */
    public static boolean appliesTo(AccessView access) {
      return !access.enabled() && access.revision() <= 1;
    }
  }

  /** Issues a token for an account that is kept outside the store. */
  record PluginLogin(AccountLogin login) implements Command<AuthResult> {}

  /**
   * Grants a permission in place of all that the role has for its range. A role from etcd may have
   * several. {@link Auth} replaces only the first, and must do the same in every release.
   */
  record ReplacePermissions(String role, AuthRequest.Permission permission)
      implements Command<AuthResult> {

    public AuthRequest grant() {
      return new AuthRequest.RoleGrantPermission(role, permission);
    }

    public AuthRequest revocation() {
      return new AuthRequest.RoleRevokePermission(role, permission.range());
    }
  }

  /** Records the version that the cluster has agreed on. */
  record ClusterVersion(String version) implements Command<HeaderResult> {}

  /**
   * Records a downgrade of the cluster.
   *
   * @param target the older version, empty to cancel the downgrade
   */
  record DowngradeInfo(String target) implements Command<HeaderResult> {}
}
