// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.authrbac.state.IssuedTokens;
import io.cairn.authrbac.state.Logout;
import io.cairn.authrbac.state.RbacAccess;
import io.cairn.internal.InvariantViolation;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.Permissions;
import io.cairn.simulator.history.Watching;
import io.cairn.spi.auth.Access;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.auth.UserRecord;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.storage.Mutation;
import io.cairn.spi.store.Alarm;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Compare;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KeyValue;
import io.cairn.spi.store.KeyValueFormat;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.OperationResult;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A minimal model of the store that keeps every version of every key. It applies the commands of
 * the log, and computes their responses and the result of a read at any revision. It assumes that
 * requests have passed stateless validation.
 *
 * <p>Some rules are easy to overlook. Comparisons, including those of nested transactions, see the
 * state before the outer transaction. Reads inside a transaction see its earlier writes. A
 * comparison on the value of an absent key evaluates to false. A deletion that matches nothing does
 * not raise the revision. An empty store is at revision 1.
 */
@OnLane("owner")
public final class StoreModel {
  private final long clusterId;
  private final KeyHistories keys = new KeyHistories();
  private final NavigableMap<Long, List<Watching.Event>> events = new TreeMap<>();

  /** Maps each key to its events, grouped by revision. */
  private final Map<Bytes, NavigableMap<Long, List<Watching.Event>>> eventsByKey =
      new HashMap<>(); // This map is never iterated, so its order does not matter.

  private final NavigableMap<Long, Long> leases = new TreeMap<>();

  /**
   * The expected access control state, maintained by the production code. Every member must have
   * the same state, even after recovery or a snapshot. {@link OrderedCheck} also checks the
   * production code's decisions against an independent model, {@link #rights}.
   */
  private final RbacAccess access = new RbacAccess(new ForgottenTokens(), Long.MAX_VALUE);

  private final Map<Bytes, Bytes> accessRows = new TreeMap<>();
  private Rights rights = Rights.NONE;

  /** The members with a NOSPACE alarm. */
  private final Set<Long> noSpace = new TreeSet<>();

  /** Maps each lease ID to the index of the entry that most recently granted it. */
  // This map is never iterated, so its order does not matter.
  private final Map<Long, Long> grants = new HashMap<>();

  private long revision = 1;
  private long compactRevision = -1;

  // The events of the entry that is being applied. They belong to the next revision.
  private List<Watching.Event> changes = new ArrayList<>();

  /** Creates a model of an empty store with the given cluster ID. */
  public StoreModel(long clusterId) {
    this.clusterId = clusterId;
  }

  /** The newest revision. */
  public long revision() {
    return revision;
  }

  /** The compact revision, -1 before the first compaction. */
  public long compactRevision() {
    return compactRevision;
  }

  /** Returns an immutable view of the current users and roles. */
  public AccessView access() {
    return access.view();
  }

  /** Returns the model of users' permissions, which is independent of the production code. */
  public Rights rights() {
    return rights;
  }

  /** The stored rows of users and roles. */
  Map<Bytes, Bytes> accessRows() {
    return Collections.unmodifiableMap(accessRows);
  }

  /** Returns a map from each lease ID to its TTL. */
  Map<Long, Long> leases() {
    return Collections.unmodifiableMap(leases);
  }

  /**
   * Returns events by revision, in the order in which a watcher sees them. The result includes
   * every revision that changes a key in the range, and may include other revisions.
   */
  NavigableMap<Long, List<Watching.Event>> eventsNear(KeyRange range) {
    return range.isSingle()
        ? eventsByKey.getOrDefault(range.key(), Collections.emptyNavigableMap())
        : events;
  }

  /** Returns a response header. The term is omitted, because the model cannot know it. */
  private ResponseHeader header(long at) {
    return new ResponseHeader(clusterId, 0, at, 0);
  }

  /**
   * Applies a command.
   *
   * @param identity the user who sent it
   * @param index the index of its entry
   * @param term the term of its entry
   * @return the result, or a {@link Reason}
   */
  public Object apply(Command<?> command, Identity identity, long index, long term) {
    if (!noSpace.isEmpty() && needsSpace(command)) {
      return new Reason.NoSpace();
    }
    Reason refusal = access.view().enabled() ? rejectionFor(command, identity) : null;
    return refusal != null ? refusal : execute(command, index, term);
  }

  private @Nullable Reason rejectionFor(Command<?> command, Identity identity) {
    return switch (command) {
      case Command.Put(PutRequest put) -> rejectionFor(put, identity);
      case Command.DeleteRange(DeleteRequest delete) -> rejectionFor(delete, identity);
      case Command.Txn(TxnRequest txn) -> rejectionFor(txn, identity);
      case Command.LeaseRevoke(long id, long decidedInTerm, long _) ->
          decidedInTerm == 0 ? rejectionToWriteKeysOf(id, identity) : null;
      // Allow an anonymous compaction, because automatic compaction runs without a user.
      case Command.Compaction _ ->
          identity.equals(Identity.ANONYMOUS)
              ? null
              : Permissions.rejectionToAdminister(access.view(), identity);
      case Command.Auth(AuthRequest request) ->
          request instanceof AuthRequest.Authenticate
              ? null
              : Permissions.rejectionToAdminister(access.view(), identity);
      case Command.LeaseGrant _,
          Command.LeaseCheckpoint _,
          Command.AlarmCommand _,
          Command.MemberAttributes _,
          Command.ClusterVersion _,
          Command.DowngradeInfo _,
          Command.ArchiveTimeline _,
          Command.PluginLogin _,
          Command.InitialUsers _,
          Command.ReplacePermissions _,
          Command.RaiseRevision _,
          Command.RaiseLevel _ ->
          null;
    };
  }

  private @Nullable Reason rejectionFor(Operation operation, Identity identity) {
    Reason refusal = Permissions.rejectionFor(access.view(), identity, operation);
    return refusal != null ? refusal : rejectionToAttach(operation, identity);
  }

  /**
   * A put that attaches a key to a lease needs permission to write all other keys attached to that
   * lease.
   */
  private @Nullable Reason rejectionToAttach(Operation operation, Identity identity) {
    return switch (operation) {
      case PutRequest put ->
          put.lease() == 0 ? null : rejectionToWriteKeysOf(put.lease(), identity);
      case TxnRequest txn ->
          Stream.concat(txn.success().stream(), txn.failure().stream())
              .map(inner -> rejectionToAttach(inner, identity))
              .filter(Objects::nonNull)
              .findFirst()
              .orElse(null);
      case DeleteRequest _, RangeRequest _, Operation.Missing _ -> null;
    };
  }

  private @Nullable Reason rejectionToWriteKeysOf(long lease, Identity identity) {
    for (KeyValue kv : keys.inRange(KeyRange.ALL, revision)) {
      Access write = new Access.Write(KeyRange.single(kv.key()));
      Reason refusal = kv.lease() == lease ? access.view().check(identity, write) : null;
      if (refusal != null) {
        return refusal;
      }
    }
    return null;
  }

  private static boolean needsSpace(Command<?> command) {
    return command instanceof Command.Put
        || command instanceof Command.LeaseGrant
        || (command instanceof Command.Txn(TxnRequest txn) && puts(txn));
  }

  private static boolean puts(Operation operation) {
    return operation instanceof PutRequest
        || (operation instanceof TxnRequest txn
            && (txn.success().stream().anyMatch(StoreModel::puts)
                || txn.failure().stream().anyMatch(StoreModel::puts)));
  }

  private Object execute(Command<?> command, long index, long term) {
    return switch (command) {
      case Command.Put(PutRequest put) ->
          entry(() -> {
            // Like the store, check the lease first.
            checkLease(put);
            checkPresence(put);
            return put(put, header(revision + 1));
          });
      case Command.DeleteRange(DeleteRequest delete) ->
          entry(() -> {
            DeleteResult result = delete(delete);
            return new DeleteResult(header(visible()), result.deleted(), result.prevKvs());
          });
      case Command.Txn(TxnRequest txn) -> entry(() -> txn(txn));
      case Command.Compaction compaction -> compact(compaction.request().revision());
      case Command.LeaseGrant(long id, long ttl) -> {
        if (leases.putIfAbsent(id, ttl) != null) {
          yield new Reason.LeaseExists();
        }
        grants.put(id, index);
        yield new LeaseService.Granted(header(revision), id, ttl);
      }
      case Command.LeaseRevoke(long id, long decidedInTerm, long grantIndex) -> {
        boolean another = grantIndex != 0 && grants.getOrDefault(id, 0L) != grantIndex;
        if (decidedInTerm != 0 && (decidedInTerm != term || another)) {
          yield new HeaderResult(header(revision));
        }
        yield revoke(id);
      }
      case Command.AlarmCommand(Alarm.Action action, Alarm alarm) -> {
        if (alarm.kind() == Alarm.Kind.NOSPACE && action == Alarm.Action.ACTIVATE) {
          noSpace.add(alarm.memberId());
        } else if (alarm.kind() == Alarm.Kind.NOSPACE && action == Alarm.Action.DEACTIVATE) {
          noSpace.remove(alarm.memberId());
        }
        yield new HeaderResult(header(revision));
      }
      case Command.LeaseCheckpoint _,
          Command.MemberAttributes _,
          Command.ClusterVersion _,
          Command.DowngradeInfo _,
          Command.ArchiveTimeline _,
          Command.RaiseLevel _ ->
          new HeaderResult(header(revision));
      case Command.RaiseRevision _ ->
          throw new IllegalArgumentException("only the operator replaces a history");
      case Command.InitialUsers(List<AuthRequest> changes) -> {
        if (!Command.InitialUsers.appliesTo(access.view())) {
          yield new Reason.UserExists();
        }
        changes.forEach(change -> execute(new Command.Auth(change), index, term));
        yield new HeaderResult(header(revision));
      }
      case Command.ReplacePermissions _ ->
          throw new IllegalStateException("no simulated role comes from etcd");
      case Command.PluginLogin(var login) ->
          execute(new Command.Auth(login.request()), index, term);
      case Command.Auth(AuthRequest request) -> {
        try {
          List<Mutation> rows = new ArrayList<>();
          Object result = access.apply(index, request, rows);
          for (Mutation row : rows) {
            switch (row) {
              case Mutation.Put put -> accessRows.put(put.key(), put.value());
              case Mutation.Delete delete -> accessRows.remove(delete.key());
              case Mutation.DeleteRange _ ->
                  throw new InvariantViolation(
                      "the table of users does not support range deletions");
            }
          }
          rights = rights.after(request);
          yield result;
        } catch (StoreException refusal) {
          yield refusal.reason();
        }
      }
    };
  }

  /**
   * Executes a read against the store at revision {@code now}.
   *
   * @return the result, or a {@link Reason}
   */
  public Object readAt(long now, RangeRequest range) {
    if (range.revision() > now) {
      return new Reason.FutureRevision();
    }
    return keys.range(range, range.revision() <= 0 ? now : range.revision(), header(now));
  }

  /** Executes a read-only transaction against the store at revision {@code now}. */
  public Object readAt(long now, TxnRequest txn) {
    boolean succeeded = holds(txn, now);
    List<OperationResult> results = new ArrayList<>();
    for (Operation operation : succeeded ? txn.success() : txn.failure()) {
      results.add(readInside(now, operation));
    }
    return new TxnResult(header(now), succeeded, results);
  }

  private OperationResult readInside(long now, Operation operation) {
    return switch (operation) {
      case RangeRequest range ->
          keys.range(
              range,
              range.revision() <= 0 ? now : range.revision(),
              ResponseHeader.ofRevision(now));
      case TxnRequest nested -> {
        TxnResult result = (TxnResult) readAt(now, nested);
        yield new TxnResult(ResponseHeader.ofRevision(0), result.succeeded(), result.results());
      }
      case PutRequest _, DeleteRequest _, Operation.Missing _ ->
          throw new IllegalArgumentException("not a read: " + operation);
    };
  }

  /** The key-value that a key had at a revision, or null. */
  public @Nullable KeyValue valueAt(Bytes key, long at) {
    return keys.valueAt(key, at);
  }

  private Object entry(Supplier<Object> change) {
    changes = new ArrayList<>();
    try {
      Object result = change.get();
      if (!changes.isEmpty()) {
        revision++;
        events.put(revision, changes);
        for (Watching.Event event : changes) {
          eventsByKey
              .computeIfAbsent(KeyValueFormat.key(event.keyValue()), _ -> new TreeMap<>())
              .put(revision, changes);
        }
      }
      return result;
    } catch (StoreException refusal) {
      return refusal.reason();
    }
  }

  private long visible() {
    return changes.isEmpty() ? revision : revision + 1;
  }

  private void set(Bytes key, @Nullable KeyValue value, boolean deletion) {
    KeyValue before = valueAt(key, revision + 1);
    keys.set(key, revision + 1, value);
    KeyValue told = value == null ? new KeyValue(key, 0, revision + 1, 0, Bytes.EMPTY, 0) : value;
    changes.add(
        new Watching.Event(
            deletion,
            KeyValueFormat.encode(told),
            before == null ? Bytes.EMPTY : KeyValueFormat.encode(before)));
  }

  private Object compact(long to) {
    if (to <= compactRevision) {
      return new Reason.Compacted(compactRevision);
    }
    if (to > revision) {
      return new Reason.FutureRevision();
    }
    compactRevision = to;
    return new HeaderResult(header(revision));
  }

  private Object revoke(long lease) {
    if (leases.remove(lease) == null) {
      return new Reason.LeaseNotFound();
    }
    return entry(() -> {
      for (KeyValue kv : keys.inRange(KeyRange.ALL, revision)) {
        if (kv.lease() == lease) {
          set(kv.key(), null, true);
        }
      }
      return new HeaderResult(header(visible()));
    });
  }

  private void checkLease(PutRequest put) {
    if (put.lease() != 0 && !leases.containsKey(put.lease())) {
      throw new StoreException(new Reason.LeaseNotFound());
    }
  }

  private void checkPresence(PutRequest put) {
    if ((put.ignoreLease() || put.ignoreValue()) && valueAt(put.key(), revision) == null) {
      throw new StoreException(new Reason.KeyNotFound());
    }
  }

  private PutResult put(PutRequest put, ResponseHeader header) {
    KeyValue before = valueAt(put.key(), revision + 1);
    long now = revision + 1;
    KeyValue after =
        new KeyValue(
            put.key(),
            before == null ? now : before.createRevision(),
            now,
            before == null ? 1 : before.version() + 1,
            put.ignoreValue() ? before == null ? Bytes.EMPTY : before.value() : put.value(),
            put.ignoreLease() ? before == null ? 0 : before.lease() : put.lease());
    set(put.key(), after, false);
    return new PutResult(
        header, put.prevKv() && before != null ? KeyValueFormat.encode(before) : null);
  }

  private DeleteResult delete(DeleteRequest delete) {
    List<Bytes> previous = new ArrayList<>();
    long deleted = 0;
    for (KeyValue before : keys.inRange(delete.range(), revision + 1)) {
      set(before.key(), null, true);
      deleted++;
      if (delete.prevKv()) {
        previous.add(KeyValueFormat.encode(before));
      }
    }
    return new DeleteResult(ResponseHeader.ofRevision(visible()), deleted, previous);
  }

  private TxnResult txn(TxnRequest txn) {
    checkChosen(txn);
    boolean succeeded = holds(txn, revision);
    List<OperationResult> results = execute(succeeded ? txn.success() : txn.failure());
    return new TxnResult(header(visible()), succeeded, results);
  }

  private boolean holds(TxnRequest txn, long at) {
    for (Compare compare : txn.compares()) {
      List<KeyValue> inRange = keys.inRange(compare.range(), at);
      if (inRange.isEmpty()) {
        KeyValue nothing = new KeyValue(Bytes.EMPTY, 0, 0, 0, Bytes.EMPTY, 0);
        if (compare.target() == Compare.Target.VALUE || !holds(compare, nothing)) {
          return false;
        }
      }
      for (KeyValue kv : inRange) {
        if (!holds(compare, kv)) {
          return false;
        }
      }
    }
    return true;
  }

  private static boolean holds(Compare compare, KeyValue kv) {
    int relation =
        switch (compare.target()) {
          case VERSION -> Long.compare(kv.version(), compare.number());
          case CREATE -> Long.compare(kv.createRevision(), compare.number());
          case MOD -> Long.compare(kv.modRevision(), compare.number());
          case VALUE -> kv.value().compareTo(compare.bytes());
          case LEASE -> Long.compare(kv.lease(), compare.number());
          case UNKNOWN -> 0;
        };
    return switch (compare.result()) {
      case EQUAL -> relation == 0;
      case GREATER -> relation > 0;
      case LESS -> relation < 0;
      case NOT_EQUAL -> relation != 0;
      case UNKNOWN -> true;
    };
  }

  /**
   * Validates the operations in the transaction branches that will execute. As in etcd, they are
   * validated in order.
   */
  private void checkChosen(TxnRequest txn) {
    List<Operation> chosen = new ArrayList<>();
    collectChosen(txn, chosen);
    for (Operation operation : chosen) {
      if (operation instanceof PutRequest put) {
        checkLease(put);
        checkPresence(put);
      }
      if (operation instanceof RangeRequest range) {
        if (range.revision() > revision) {
          throw new StoreException(new Reason.FutureRevision());
        }
        if (range.revision() != 0 && range.revision() < compactRevision) {
          throw new StoreException(new Reason.Compacted(compactRevision));
        }
      }
    }
  }

  private void collectChosen(TxnRequest txn, List<Operation> chosen) {
    for (Operation operation : holds(txn, revision) ? txn.success() : txn.failure()) {
      if (operation instanceof TxnRequest nested) {
        collectChosen(nested, chosen);
      } else {
        chosen.add(operation);
      }
    }
  }

  private List<OperationResult> execute(List<Operation> operations) {
    List<OperationResult> results = new ArrayList<>();
    for (Operation operation : operations) {
      results.add(
          switch (operation) {
            case RangeRequest range ->
                keys.range(
                    range,
                    range.revision() <= 0 ? revision + 1 : range.revision(),
                    ResponseHeader.ofRevision(visible()));
            case PutRequest put -> put(put, ResponseHeader.ofRevision(revision + 1));
            case DeleteRequest delete -> delete(delete);
            case TxnRequest nested -> {
              boolean succeeded = holds(nested, revision);
              yield new TxnResult(
                  ResponseHeader.ofRevision(0),
                  succeeded,
                  execute(succeeded ? nested.success() : nested.failure()));
            }
            case Operation.Missing _ ->
                throw new IllegalArgumentException("the request should have been refused earlier");
          });
    }
    return results;
  }

  /** Discards tokens, which do not affect the content of the store. */
  private static final class ForgottenTokens implements IssuedTokens {
    @Override
    public void issued(String fingerprint, long index, UserRecord user) {}

    @Override
    public void ended(Logout logout) {}

    @Override
    public void clear() {}
  }
}
