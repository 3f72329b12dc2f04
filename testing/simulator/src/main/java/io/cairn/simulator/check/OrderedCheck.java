// SPDX-License-Identifier: Apache-2.0
package io.cairn.simulator.check;

import io.cairn.kernel.command.Command;
import io.cairn.kernel.request.Permissions;
import io.cairn.simulator.history.Call;
import io.cairn.simulator.history.LogEntry;
import io.cairn.simulator.history.Operation;
import io.cairn.simulator.history.Outcome;
import io.cairn.simulator.history.Users;
import io.cairn.spi.auth.AccessView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.OnLane;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.LeaseService;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.ResponseHeader;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Checks a history in linear time. Once the log is known, every write has one correct response and
 * every read has only a few possible responses.
 *
 * <p>The log is replayed through the model. A successful write must be in the log once, and its
 * response must equal the model's. A refused write must be absent from the log, or be refused by
 * the model for the same reason. A write with an unknown outcome is in the log at most once.
 *
 * <p>Real-time order is checked next. If one operation returns before another is called, the second
 * has a later entry and an equal or higher revision. A linearizable read must reflect every
 * revision that any client had seen before the read was called. The revision that the read reports
 * must already exist when the read returns.
 */
@OnLane("owner")
public final class OrderedCheck {
  private final List<LogEntry> log;
  private final List<Operation> operations;

  /** The operations that got a response, ordered by return time. */
  private final List<Operation> byReturn;

  private final StoreModel model;
  private final List<Violation> violations = new ArrayList<>();

  // These two maps hold each operation's expected response and log index. Neither map is iterated,
  // so their order does not matter.
  private final Map<Long, Object> modelResults = new HashMap<>();
  private final Map<Long, Long> indexes = new HashMap<>();

  /**
   * These two timelines record the store's revision and compact revision over time. Each value is
   * recorded at the earliest time that any member reached it.
   */
  private final Timeline revisions = new Timeline();

  private final Timeline floors = new Timeline();

  /**
   * These two timelines record the highest revision and the highest compact revision that any
   * client had seen at each point in time.
   */
  private final Timeline returned = new Timeline();

  private final Timeline compacted = new Timeline();

  /**
   * The list holds the successive states of users and roles. The timeline records when each state
   * was current.
   */
  private final List<AccessState> accessStates = new ArrayList<>();

  private final Timeline access = new Timeline();

  /**
   * The users and roles at one point in time. {@code product} is their state in the production
   * code, and {@code model} is their state in the model.
   */
  private record AccessState(AccessView product, Rights model) {}

  private OrderedCheck(long clusterId, List<LogEntry> log, List<Operation> operations) {
    this.log = log;
    this.operations = operations;
    this.byReturn = new ArrayList<>(operations.stream().filter(Operation::isOk).toList());
    byReturn.sort(Comparator.comparingLong(Operation::returnedNanos));
    this.model = new StoreModel(clusterId);
  }

  /**
   * The result of the check.
   *
   * @param model the store after the whole log
   * @param violations the violations; empty if the history is correct
   */
  public record Found(StoreModel model, List<Violation> violations) {}

  /** Checks the operations against the whole log of the cluster, from its first entry. */
  public static Found run(long clusterId, List<LogEntry> log, List<Operation> operations) {
    OrderedCheck check = new OrderedCheck(clusterId, log, operations);
    check.replay();
    check.noteReturns();
    check.compareResponses();
    check.compareTimes();
    return new Found(check.model, check.violations);
  }

  private void violated(String promise, String what) {
    violations.add(new Violation(promise, what));
  }

  private void replay() {
    long last = 0;
    long latest = 0;
    accessStates.add(new AccessState(model.access(), model.rights()));
    for (LogEntry entry : log) {
      if (entry.index() != last + 1) {
        violated("I7", "entry " + entry.index() + " follows entry " + last);
      }
      last = entry.index();
      long before = model.revision();
      Command<?> command = entry.command();
      Object result =
          command == null
              ? null
              : model.apply(command, entry.identity(), entry.index(), entry.term());
      if (model.revision() > before + 1) {
        violated("I8", "entry " + entry.index() + " raised the revision by more than one");
      }
      // Keep the times monotonic. Members apply entries in order, but the time at which an entry
      // was first applied may be recorded slightly late.
      latest = Math.max(latest, entry.appliedNanos());
      revisions.set(latest, model.revision());
      floors.set(latest, model.compactRevision());
      if (command instanceof Command.Auth) {
        accessStates.add(new AccessState(model.access(), model.rights()));
        access.set(latest, accessStates.size() - 1L);
      }
      if (entry.operation() != 0) {
        Long other = indexes.putIfAbsent(entry.operation(), entry.index());
        if (other != null) {
          violated(
              "I10",
              "operation "
                  + entry.operation()
                  + " is in entries "
                  + other
                  + " and "
                  + entry.index());
        }
        if (result != null) {
          modelResults.putIfAbsent(entry.operation(), result);
        }
      }
    }
  }

  private void compareResponses() {
    for (Operation operation : operations) {
      comparePermission(operation);
      switch (operation.outcome()) {
        case Outcome.Ok(Object response) -> {
          if (operation.call().isRead()) {
            compareRead(operation, response);
          } else if (!(operation.call() instanceof Call.KeepAlive)) {
            compareWrite(operation, response);
          }
        }
        case Outcome.No(Reason reason) -> compareRefusal(operation, reason);
        case Outcome.Unknown
                _ -> {} // The operation may be in the log or not; duplicates were checked above.
      }
    }
  }

  /**
   * Checks that the production code and the model make the same permission decision. The log replay
   * cannot detect a wrong decision, because the replay itself uses the production code to check
   * permissions.
   */
  private void comparePermission(Operation operation) {
    io.cairn.spi.store.Operation request =
        switch (operation.call()) {
          case Call.Range(var range) -> range;
          case Call.Put(var put) -> put;
          case Call.Delete(var delete) -> delete;
          case Call.Txn(var txn) -> txn;
          case Call.Compact _, Call.Grant _, Call.Revoke _, Call.KeepAlive _ -> null;
        };
    AccessState state = accessStates.get((int) access.at(operation.calledNanos(), 0));
    String user = Users.of(operation.client());
    if (request != null) {
      Reason refusal =
          Permissions.rejectionFor(state.product(), new Identity(user, Long.MAX_VALUE), request);
      if ((refusal == null) != state.model().permits(user, request)) {
        violated(
            "P2",
            "%s is wrongly %s for %s by %s"
                .formatted(request, refusal == null ? "permitted" : "denied", user, state.model()));
      }
    }
  }

  private void compareWrite(Operation operation, Object response) {
    Object expected = modelResults.get(operation.number());
    if (expected == null) {
      violated("G3", "succeeded but is not in the log: " + operation);
    } else if (!sameResponse(operation, expected, response)) {
      violated("A", "expected " + expected + " for " + operation);
    }
  }

  private void compareRefusal(Operation operation, Reason reason) {
    Object expected = modelResults.get(operation.number());
    if (expected == null) {
      if (operation.call().isRead()) {
        compareRefusedRead(operation, reason);
      }
      return; // The operation was refused before it entered the log.
    }
    if (!expected.equals(reason)) {
      violated("G5", "refused, although the log says " + expected + ": " + operation);
    }
  }

  private void compareRefusedRead(Operation operation, Reason reason) {
    if (!(operation.call() instanceof Call.Range(RangeRequest range))) {
      return;
    }
    long compactRevision = floors.at(operation.returnedNanos(), -1);
    if (reason instanceof Reason.Compacted
        && (range.revision() <= 0 || range.revision() >= compactRevision)) {
      violated(
          "A",
          "refused as compacted, but the compact revision is only "
              + compactRevision
              + ": "
              + operation);
    }
    if (reason instanceof Reason.FutureRevision
        && !range.serializable()
        && range.revision() <= revisions.at(operation.calledNanos(), 1)
        && range.revision() <= before(returned, operation, 0)) {
      violated(
          "I9",
          "refused as a future revision, but a client had already seen that revision: "
              + operation);
    }
  }

  private void compareRead(Operation operation, Object response) {
    long shown = revisionOf(operation);
    long highest = revisions.at(operation.returnedNanos(), 1);
    if (shown > highest) {
      violated(
          "G6",
          "revision "
              + shown
              + " did not exist yet; the highest was "
              + highest
              + ": "
              + operation);
      return;
    }
    Object expected =
        switch (operation.call()) {
          case Call.Range(RangeRequest range) -> model.readAt(shown, range);
          case Call.Txn(var txn) -> model.readAt(shown, txn);
          case Call.Put _,
              Call.Delete _,
              Call.Compact _,
              Call.Grant _,
              Call.Revoke _,
              Call.KeepAlive _ ->
              throw new IllegalArgumentException("not a read");
        };
    if (!sameResponse(operation, expected, response)) {
      violated(
          operation.call().isSerializable() ? "G2" : "A",
          "expected " + expected + " for " + operation);
    }
    if (!operation.call().isSerializable()) {
      switch (operation.call()) {
        case Call.Range(RangeRequest range) -> checkPermission(operation, range);
        case Call.Txn(TxnRequest txn) -> checkPermission(operation, txn);
        default -> {
          // The refusal was checked above.
        }
      }
    }
    if (operation.call() instanceof Call.Range(RangeRequest range)
        && !range.serializable()
        && range.revision() > 0
        && range.revision() < before(compacted, operation, -1)) {
      violated("A", "read a revision that was already compacted: " + operation);
    }
  }

  /**
   * Checks that a read was permitted at some moment between its call and its response. A user must
   * never see data that was written after the user's permission was revoked.
   */
  private void checkPermission(Operation operation, io.cairn.spi.store.Operation read) {
    long last = access.at(operation.returnedNanos(), 0);
    for (long at = access.at(operation.calledNanos(), 0); at <= last; at++) {
      if (accessStates.get((int) at).model().permits(Users.of(operation.client()), read)) {
        return;
      }
    }
    violated("P1", "served without permission: " + operation);
  }

  /**
   * Builds two timelines from the responses: the highest revision that clients have seen, and the
   * highest compact revision that has been acknowledged.
   */
  private void noteReturns() {
    long revision = 0;
    long compactRevision = -1;
    for (Operation operation : byReturn) {
      revision = Math.max(revision, revisionOf(operation));
      returned.set(operation.returnedNanos(), revision);
      if (operation.call() instanceof Call.Compact(var compact)) {
        compactRevision = Math.max(compactRevision, compact.revision());
        compacted.set(operation.returnedNanos(), compactRevision);
      }
    }
  }

  /** Returns the value that {@code history} had just before the operation was called. */
  private static long before(Timeline history, Operation operation, long otherwise) {
    return history.at(operation.calledNanos() - 1, otherwise);
  }

  private void compareTimes() {
    List<Operation> byCall = new ArrayList<>(operations);
    byCall.sort(Comparator.comparingLong(Operation::calledNanos));
    int next = 0;
    long revision = 0;
    long index = 0;
    @Nullable Operation highest = null;
    @Nullable Operation last = null;
    for (Operation operation : byCall) {
      for (;
          next < byReturn.size() && byReturn.get(next).returnedNanos() < operation.calledNanos();
          next++) {
        Operation returned = byReturn.get(next);
        if (revisionOf(returned) > revision && !(returned.call() instanceof Call.KeepAlive)) {
          revision = revisionOf(returned);
          highest = returned;
        }
        long at = indexes.getOrDefault(returned.number(), 0L);
        if (at > index) {
          index = at;
          last = returned;
        }
      }
      if (!operation.isOk()) {
        continue;
      }
      long own = indexes.getOrDefault(operation.number(), Long.MAX_VALUE);
      if (own < index) {
        violated(
            "G1", operation + " is in the log before " + last + ", which had already returned");
      }
      boolean linearizable =
          !operation.call().isSerializable() && !(operation.call() instanceof Call.KeepAlive);
      if (linearizable && revisionOf(operation) < revision) {
        violated(
            "I9",
            operation + " shows a revision below " + highest + ", which a client had already seen");
      }
    }
  }

  /** The revision in the response header. */
  static long revisionOf(Operation operation) {
    return operation.outcome() instanceof Outcome.Ok(Object response)
        ? header(response).revision()
        : 0;
  }

  private static ResponseHeader header(Object response) {
    return switch (response) {
      case RangeResult result -> result.header();
      case PutResult result -> result.header();
      case DeleteResult result -> result.header();
      case TxnResult result -> result.header();
      case HeaderResult result -> result.header();
      case LeaseService.Granted result -> result.header();
      case LeaseService.KeptAlive result -> result.header();
      default -> throw new IllegalArgumentException("not a response: " + response);
    };
  }

  /** Compares two responses, ignoring the member and the term, which the model cannot know. */
  private static boolean sameResponse(Operation operation, Object expected, Object response) {
    if (expected instanceof Reason) {
      return false;
    }
    ResponseHeader modelled = header(expected);
    ResponseHeader found = header(response);
    if (modelled.clusterId() != found.clusterId()
        || modelled.revision() != found.revision()
        || found.memberId() != operation.member()) {
      return false;
    }
    return Objects.equals(withHeader(expected, found), response);
  }

  private static Object withHeader(Object response, ResponseHeader header) {
    return switch (response) {
      case RangeResult r -> new RangeResult(header, r.kvs(), r.more(), r.count());
      case PutResult r -> new PutResult(header, r.prevKv());
      case DeleteResult r -> new DeleteResult(header, r.deleted(), r.prevKvs());
      case TxnResult r -> new TxnResult(header, r.succeeded(), r.results());
      case HeaderResult _ -> new HeaderResult(header);
      case LeaseService.Granted r -> new LeaseService.Granted(header, r.id(), r.ttlSeconds());
      default -> throw new IllegalArgumentException("not a response: " + response);
    };
  }
}
