// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.apply;

import io.cairn.kernel.cluster.AlarmRegistry;
import io.cairn.kernel.cluster.RevisionRaise;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.command.Command.AlarmCommand;
import io.cairn.kernel.command.Command.Auth;
import io.cairn.kernel.command.Command.ClusterVersion;
import io.cairn.kernel.command.Command.Compaction;
import io.cairn.kernel.command.Command.DeleteRange;
import io.cairn.kernel.command.Command.DowngradeInfo;
import io.cairn.kernel.command.Command.LeaseCheckpoint;
import io.cairn.kernel.command.Command.LeaseGrant;
import io.cairn.kernel.command.Command.LeaseRevoke;
import io.cairn.kernel.command.Command.MemberAttributes;
import io.cairn.kernel.command.Command.Put;
import io.cairn.kernel.command.Command.RaiseLevel;
import io.cairn.kernel.command.Command.Txn;
import io.cairn.kernel.lease.LeasePermissions;
import io.cairn.kernel.lease.LeaseRegistry;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Permissions;
import io.cairn.kernel.state.EngineFlusher;
import io.cairn.kernel.state.Tables;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.consensus.CommittedEntry;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.MaintenanceService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Executes or refuses each command. The outcome depends only on the entry and on the state that
 * earlier entries produced. Alarms are checked first, then permissions, then the conditions of the
 * operation.
 */
@OnLane("apply")
final class CommandExecution {
  private final KeySpace keys;
  private final ReplicatedState.Registries registries;
  private final LeasePermissions leasePermissions;
  private final MemberStatus memberStatus;

  CommandExecution(
      KeySpace keys, ReplicatedState.Registries registries, MemberStatus memberStatus) {
    this.keys = keys;
    this.registries = registries;
    this.leasePermissions = new LeasePermissions(registries.leases(), keys::allLeasedMatch);
    this.memberStatus = memberStatus;
  }

  /**
   * Executes {@code command} on the unpublished key space and the registries.
   *
   * @param entry the command's entry; its index and term are known to every member
   * @param mutations receives the rows to store in addition to the key space
   * @return the result
   * @throws StoreException if the command is refused, in which case nothing has changed
   */
  Object execute(
      Command<?> command, Identity identity, CommittedEntry entry, List<Mutation> mutations) {
    return switch (command) {
      case Put(PutRequest put) -> {
        refuseWhileCorrupt();
        refuseWhileNoSpace();
        refuseUnlessPermitted(identity, put);
        keys.check(put);
        yield keys.put(put, header(keys.revision() + 1));
      }
      case DeleteRange(var delete) -> {
        refuseWhileCorrupt();
        refuseUnlessPermitted(identity, delete);
        yield keys.delete(delete, this::header);
      }
      case Txn(TxnRequest txn) -> {
        refuseWhileCorrupt();
        if (puts(txn)) {
          refuseWhileNoSpace();
        }
        refuseUnlessPermitted(identity, txn);
        yield new TxnExecution(keys).run(txn, this::header);
      }
      case Compaction(var compaction) -> {
        refuseWhileCorrupt();
        // Skip the permission check for an anonymous compaction. Either the compaction is
        // automatic, or the client's permission was checked before the compaction was proposed.
        if (!identity.equals(Identity.ANONYMOUS)) {
          refuse(Permissions.rejectionToAdminister(registries.access().view(), identity));
        }
        keys.compact(compaction.revision());
        yield new HeaderResult(header(keys.revision()));
      }
      case LeaseGrant(long id, long ttlSeconds) -> {
        refuseWhileCorrupt();
        refuseWhileNoSpace();
        LeaseRegistry.Lease lease =
            registries.leases().grant(id, ttlSeconds, entry.index(), mutations);
        yield new LeaseService.Granted(header(keys.revision()), id, lease.ttlSeconds());
      }
      case LeaseRevoke(long id, long decidedInTerm, long grantIndex) -> {
        refuseWhileCorrupt();
        if (decidedInTerm != 0 && decidedInTerm != entry.term()) {
          throw new StoreException(new Reason.NotPrimaryLessor());
        }
        AccessView access = registries.access().view();
        if (decidedInTerm == 0 && access.enabled()) {
          refuse(leasePermissions.rejectionToWrite(access, identity, id));
        }
        LeaseRegistry.Lease lease = registries.leases().findLease(id);
        if (grantIndex != 0 && lease != null && lease.grantIndex() != grantIndex) {
          throw new StoreException(new Reason.LeaseNotFound());
        }
        registries.leases().revoke(id, mutations);
        keys.deleteLeased(id);
        yield new HeaderResult(header(keys.visibleRevision()));
      }
      case LeaseCheckpoint checkpoint -> {
        for (LeaseCheckpoint.Remaining left : checkpoint.leases()) {
          LeaseRegistry.Lease lease = registries.leases().findLease(left.id());
          if (lease != null && checkpoint.appliesTo(entry.term(), lease.grantIndex())) {
            registries.leases().checkpoint(left.id(), left.ttlSeconds(), mutations);
          }
        }
        yield new HeaderResult(header(keys.revision()));
      }
      case AlarmCommand(var action, var alarm) ->
          new MaintenanceService.Alarms(
              header(keys.revision()), registries.alarms().apply(action, alarm, mutations));
      case Auth(AuthRequest request) -> {
        if (!(request instanceof AuthRequest.Authenticate)) {
          refuse(Permissions.rejectionToAdminister(registries.access().view(), identity));
        }
        AuthResult result = registries.access().apply(entry.index(), request, mutations);
        yield result.withHeader(header(keys.revision()));
      }
      case Command.PluginLogin(var login) ->
          execute(new Auth(login.request()), identity, entry, mutations);
      case Command.ReplacePermissions replace -> {
        // Only the first grant can be refused, so the command is atomic.
        var _ = execute(new Auth(replace.grant()), identity, entry, mutations);
        var _ = registries.access().apply(entry.index(), replace.revocation(), mutations);
        AuthResult result = registries.access().apply(entry.index(), replace.grant(), mutations);
        yield result.withHeader(header(keys.revision()));
      }
      case Command.InitialUsers users -> {
        mutations.addAll(InitialUsersExecution.run(users, registries.access(), entry.index()));
        yield new HeaderResult(header(keys.revision()));
      }
      case MemberAttributes attributes -> {
        if (!registries.members().publish(attributes, mutations)) {
          throw new StoreException(new Reason.MemberNotFound());
        }
        yield new HeaderResult(header(keys.revision()));
      }
      case Command.ArchiveTimeline(long id) -> {
        mutations.add(EngineFlusher.number(Tables.ARCHIVE_TIMELINE, id));
        yield new HeaderResult(header(keys.revision()));
      }
      case Command.RaiseRevision(long target) -> {
        if (registries.members().awaitsRaise()) {
          registries.members().raised(mutations);
          keys.skipTo(RevisionRaise.after(keys.revision(), target));
          // The operator has chosen this history, and it must not continue the archive of another.
          var _ =
              registries.alarms().apply(Alarm.Action.DEACTIVATE, AlarmRegistry.DISPUTE, mutations);
          mutations.add(EngineFlusher.number(Tables.ARCHIVE_TIMELINE, 0));
        }
        yield new HeaderResult(header(keys.revision()));
      }
      case RaiseLevel(int level) -> {
        registries.members().raiseLevel(level, mutations);
        yield new HeaderResult(header(keys.revision()));
      }
      case ClusterVersion(var version) -> {
        registries.members().agreeOnVersion(version, mutations);
        yield new HeaderResult(header(keys.revision()));
      }
      case DowngradeInfo(var target) -> {
        registries.members().prepareDowngrade(target, mutations);
        yield new HeaderResult(header(keys.revision()));
      }
    };
  }

  private ResponseHeader header(long revision) {
    return memberStatus.header(revision);
  }

  private void refuseWhileCorrupt() {
    if (registries.alarms().isCorrupt()) {
      throw new StoreException(new Reason.CorruptCluster());
    }
  }

  private void refuseWhileNoSpace() {
    if (registries.alarms().isNoSpace()) {
      throw new StoreException(new Reason.NoSpace());
    }
  }

  private void refuseUnlessPermitted(Identity identity, Operation operation) {
    AccessView access = registries.access().view();
    if (access.enabled()) {
      refuse(Permissions.rejectionFor(access, identity, operation));
      refuseToAttach(access, identity, operation);
    }
  }

  /**
   * Checks whether the user may attach keys to the leases that {@code operation} names. The user
   * needs write permission on all keys that are already attached to such a lease, just as for
   * revoking the lease.
   */
  private void refuseToAttach(AccessView access, Identity identity, Operation operation) {
    switch (operation) {
      case PutRequest put -> {
        if (put.lease() != 0) {
          refuse(leasePermissions.rejectionToAttach(access, identity, put.lease()));
        }
      }
      case TxnRequest txn -> {
        txn.success().forEach(inner -> refuseToAttach(access, identity, inner));
        txn.failure().forEach(inner -> refuseToAttach(access, identity, inner));
      }
      case DeleteRequest _, RangeRequest _, Operation.Missing _ -> {
        // These operations attach no key.
      }
    }
  }

  private static void refuse(@Nullable Reason reason) {
    if (reason != null) {
      throw new StoreException(reason);
    }
  }

  /** Whether a transaction has a put in either branch, at any depth. */
  private static boolean puts(TxnRequest txn) {
    return puts(txn.success()) || puts(txn.failure());
  }

  private static boolean puts(List<Operation> operations) {
    for (Operation operation : operations) {
      if (operation instanceof PutRequest || (operation instanceof TxnRequest txn && puts(txn))) {
        return true;
      }
    }
    return false;
  }
}
