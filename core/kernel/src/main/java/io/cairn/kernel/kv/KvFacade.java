// SPDX-License-Identifier: Apache-2.0
package io.cairn.kernel.kv;

import io.cairn.internal.coordination.Withdrawal;
import io.cairn.kernel.admission.WriteAdmission;
import io.cairn.kernel.apply.Compactor;
import io.cairn.kernel.command.Command;
import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.kernel.inspection.IndexScans;
import io.cairn.kernel.metrics.OperationKind;
import io.cairn.kernel.metrics.RequestMetrics;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.request.Callers;
import io.cairn.kernel.request.MemberStatus;
import io.cairn.kernel.request.Permissions;
import io.cairn.kernel.request.Proposer;
import io.cairn.kernel.request.ReadBarrier;
import io.cairn.kernel.request.ServiceContext;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.kernel.request.WaitingRequests;
import io.cairn.kernel.state.ReadLanes;
import io.cairn.kernel.state.RecordReader;
import io.cairn.kernel.state.RevisionPins;
import io.cairn.kernel.state.StateView;
import io.cairn.spi.auth.Identity;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.AnswerRoom;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.DeleteRequest;
import io.cairn.spi.store.DeleteResult;
import io.cairn.spi.store.Footprint;
import io.cairn.spi.store.HeaderResult;
import io.cairn.spi.store.KeyRange;
import io.cairn.spi.store.KvService;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.PutResult;
import io.cairn.spi.store.RangeAnswer;
import io.cairn.spi.store.RangeRequest;
import io.cairn.spi.store.RangeRequest.SortTarget;
import io.cairn.spi.store.RangeResult;
import io.cairn.spi.store.RangeStream;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.TxnRequest;
import io.cairn.spi.store.TxnResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** The key-value service. */
@ThreadSafe
public final class KvFacade implements KvService {
  private final KernelOptions options;
  private final MemberStatus memberStatus;
  private final Proposer proposer;
  private final ReadBarrier barrier;
  private final Callers callers;
  private final WriteAdmission admission;
  private final Compactor compactor;
  private final RequestMetrics metrics;
  private final ReadExecutor reads;
  private final IndexScans scans;
  private final Withdrawals withdrawals;

  /** Creates the service. */
  public KvFacade(
      ServiceContext context,
      WriteAdmission admission,
      RecordReader records,
      ReadLanes readLanes,
      RevisionPins pins,
      Compactor compactor,
      IndexScans scans,
      RequestMetrics metrics) {
    this.options = context.options();
    this.memberStatus = context.memberStatus();
    this.proposer = context.proposer();
    this.barrier = context.barrier();
    this.callers = context.callers();
    this.admission = admission;
    this.compactor = compactor;
    this.metrics = metrics;
    this.scans = scans;
    this.withdrawals = new Withdrawals(context);
    this.reads =
        new ReadExecutor(context.statePublisher(), records, readLanes, pins, context.log());
  }

  @Override
  public CompletableFuture<RangeResult> range(Caller caller, RangeRequest request) {
    return range(caller, request, () -> reads.run(caller, reading(request)));
  }

  @Override
  public CompletableFuture<? extends RangeAnswer> rangeOfAnyLength(
      Caller caller, RangeRequest request) {
    return LongRange.suits(request) && !caller.call().room().equals(AnswerRoom.UNBOUNDED)
        ? range(caller, request, () -> readLongRange(caller, request))
        : range(caller, request);
  }

  private <R> CompletableFuture<R> range(
      Caller caller, RangeRequest request, Supplier<CompletableFuture<R>> read) {
    long begun = metrics.begun();
    return metrics.ending(OperationKind.RANGE, begun, checkedRange(caller, request, read));
  }

  @SuppressWarnings(
      "ReferenceEquality") // The member's own caller object is recognised by identity.
  private <R> CompletableFuture<R> checkedRange(
      Caller caller, RangeRequest request, Supplier<CompletableFuture<R>> read) {
    try {
      // Even a learner serves reads that come from its own process, because the readiness check
      // uses such reads.
      Reason refusal =
          request.serializable() || caller == Caller.LOCAL
              ? memberStatus.rejectionWithoutLeader(caller)
              : memberStatus.rejectionOfRead(caller);
      if (refusal == null) {
        refusal = RequestChecks.validate(request);
      }
      return refusal != null
          ? StoreFutures.refused(refusal)
          : read(caller, request, request.serializable(), identity -> read.get());
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  @Override
  public CompletableFuture<RangeStream> rangeStream(Caller caller, RangeRequest request) {
    try {
      Reason refusal = memberStatus.rejectionOfRead(caller);
      if (refusal == null) {
        refusal = RequestChecks.validateStream(request);
      }
      return refusal != null
          ? StoreFutures.refused(refusal)
          : read(
              caller,
              request,
              request.serializable(),
              identity -> openStream(caller, identity, request));
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  @Override
  public CompletableFuture<RangeUsage> usage(Caller caller, RangeUsage.Request request) {
    RangeRequest range = RangeRequest.of(request.range());
    ReadExecutor.Read<RangeUsage> usage =
        (view, records) -> UsageReader.read(request, view, records);
    try {
      Reason refusal = RequestChecks.validate(range);
      return refusal != null
          ? StoreFutures.refused(refusal)
          : read(caller, range, true, identity -> reads.run(caller, usage));
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  @Override
  public CompletableFuture<Footprint> usage(Caller caller, Footprint.Request request) {
    return scan(caller, request.range(), true, view -> FootprintReader.read(view.keys(), request));
  }

  /** Runs a pass over the key index, if {@code caller} may read {@code keys}. */
  public <R> CompletableFuture<R> scan(
      Caller caller, KeyRange keys, boolean serializable, Function<StateView, R> scan) {
    RangeRequest range = RangeRequest.of(keys);
    try {
      Reason refusal = RequestChecks.validate(range);
      return refusal != null
          ? StoreFutures.refused(refusal)
          : read(caller, range, serializable, _ -> scans.run(caller.call(), scan));
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  @Override
  public CompletableFuture<PutResult> put(Caller caller, PutRequest request) {
    try {
      Reason refusal = memberStatus.rejectionFor(caller);
      return refusal != null
          ? StoreFutures.refused(refusal)
          : admission.admit(caller, request, () -> runPut(caller, request));
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  private CompletableFuture<PutResult> runPut(Caller caller, PutRequest request) {
    Reason refusal = RequestChecks.validate(request);
    return refusal != null
        ? StoreFutures.refused(refusal)
        : propose(caller, new Command.Put(request));
  }

  @Override
  public CompletableFuture<DeleteResult> delete(Caller caller, DeleteRequest request) {
    try {
      Reason refusal = memberStatus.rejectionFor(caller);
      if (refusal == null) {
        refusal = RequestChecks.validate(request);
      }
      return refusal != null
          ? StoreFutures.refused(refusal)
          : propose(caller, new Command.DeleteRange(request));
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  @Override
  public int txnElementsMax() {
    // A transaction has three lists (comparisons, success branch and failure branch), and the
    // configured limit applies to each.
    return Math.clamp(3L * options.maxTxnOps(), TXN_ELEMENTS_MAX, Integer.MAX_VALUE);
  }

  @Override
  public CompletableFuture<TxnResult> txn(Caller caller, TxnRequest request) {
    return caller.call() instanceof Withdrawal
        ? withdrawals.repeat(() -> admitTxn(caller, request))
        : admitTxn(caller, request);
  }

  private CompletableFuture<TxnResult> admitTxn(Caller caller, TxnRequest request) {
    try {
      Reason refusal =
          memberStatus.isLearner() && RequestChecks.isReadOnly(request)
              ? memberStatus.rejectionOfRead(caller)
              : memberStatus.rejectionFor(caller);
      return refusal != null
          ? StoreFutures.refused(refusal)
          : admission.admit(caller, request, () -> runTxn(caller, request));
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  private CompletableFuture<TxnResult> runTxn(Caller caller, TxnRequest request) {
    Reason refusal = RequestChecks.validate(request, options.maxTxnOps());
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    if (!RequestChecks.isReadOnly(request)) {
      return propose(caller, new Command.Txn(request));
    }
    long begun = metrics.begun();
    return metrics.ending(
        OperationKind.READ_ONLY_TXN,
        begun,
        read(
            caller,
            request,
            RequestChecks.isSerializable(request),
            identity -> readTxn(caller, request)));
  }

  @Override
  public CompletableFuture<HeaderResult> compact(Caller caller, CompactRequest request) {
    try {
      Reason refusal = memberStatus.rejectionFor(caller);
      if (refusal != null) {
        return StoreFutures.refused(refusal);
      }
      CompletableFuture<HeaderResult> compacted =
          callers.administer(
              caller,
              identity -> proposer.propose(new Command.Compaction(request), identity, caller));
      return request.physical() ? whenFreed(compacted, request.revision()) : compacted;
    } catch (RuntimeException | Error failure) {
      return failed(failure);
    }
  }

  /**
   * Delays the response to a compaction request until the compacted records are freed. If the
   * revision was already compacted, the error response waits until the compactor is idle.
   */
  private CompletableFuture<HeaderResult> whenFreed(
      CompletableFuture<HeaderResult> compacted, long revision) {
    CompletableFuture<HeaderResult> future = new CompletableFuture<>();
    var _ =
        compacted.whenComplete((result, failure) -> {
          CompletableFuture<Void> freed =
              failure == null
                  ? compactor.whenCompacted(revision)
                  : StoreFutures.unwrapped(failure).reason() instanceof Reason.Compacted
                      ? compactor.whenIdle()
                      : CompletableFuture.completedFuture(null);
          var _ = freed.thenRun(() -> StoreFutures.relay(compacted, future));
        });
    return future;
  }

  private <R> CompletableFuture<R> propose(Caller caller, Command<R> command) {
    AnswerRoom room = caller.call().room();
    return callers.view().enabled()
        ? callers.identify(caller, identity -> proposer.propose(command, identity, room, caller))
        : proposer.propose(command, Identity.ANONYMOUS, room, caller);
  }

  /**
   * Executes a read with the permissions of {@code caller}. A linearizable read first waits until
   * all committed entries have been applied.
   */
  private <R> CompletableFuture<R> read(
      Caller caller,
      Operation operation,
      boolean serializable,
      Function<Identity, CompletableFuture<R>> read) {
    Reason refusal = memberStatus.rejectionOfKeys();
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    return serializable || barrier.tryPass() != null
        ? callers.read(caller, permission(operation), read)
        : StoreFutures.then(
            barrier.pass(caller),
            _ -> redirectable(caller, callers.read(caller, permission(operation), read)));
  }

  /** Lets a read that hangs in the engine move to another member. */
  private <R> CompletableFuture<R> redirectable(Caller caller, CompletableFuture<R> read) {
    if (caller.call().triesOtherMembers()) {
      memberStatus.waiting().add(WaitingRequests.Kind.READ, caller, read);
    }
    return read;
  }

  /**
   * Returns the permission check for a read. The check also fails if users or roles have changed
   * since the credential was issued. As in etcd, this applies even to a transaction without any
   * keys.
   */
  private static Callers.Rejection permission(Operation operation) {
    return (access, identity) -> {
      Reason refusal = Permissions.rejectionFor(access, identity, operation);
      boolean isOutdated = identity.revision() != 0 && identity.revision() < access.revision();
      return refusal == null && isOutdated ? new Reason.AuthRevisionOld() : refusal;
    };
  }

  private ReadExecutor.Read<RangeResult> reading(RangeRequest request) {
    return (view, records) ->
        LocalRanges.read(request, view, records, memberStatus.header(view.state().revision()));
  }

  private CompletableFuture<RangeAnswer> readLongRange(Caller caller, RangeRequest request) {
    CompletableFuture<RangeAnswer> inMemory = reads.tryShort(reading(request)::run);
    return inMemory != null ? inMemory : new LongRange(reads, caller, request, memberStatus).read();
  }

  private CompletableFuture<RangeStream> openStream(
      Caller caller, Identity identity, RangeRequest request) {
    CompletableFuture<RangeStream> parts =
        request.target() == SortTarget.KEY || request.countOnly()
            ? CompletableFuture.completedFuture(
                new RangePages(reads, caller, request, memberStatus, options.maxRequestBytes()))
            : StoreFutures.then(
                reads.run(caller, reading(request)),
                range -> CompletableFuture.completedFuture(new SortedRangePages(range)));
    return StoreFutures.then(
        parts,
        stream ->
            CompletableFuture.completedFuture(
                new PermittedStream(
                    stream, () -> callers.rejectionNow(identity, permission(request)))));
  }

  private CompletableFuture<TxnResult> readTxn(Caller caller, TxnRequest request) {
    return reads.run(
        caller,
        (view, records) ->
            new ReadOnlyTxn(request, view, records)
                .run(memberStatus.header(view.state().revision())));
  }

  private <R> CompletableFuture<R> failed(Throwable failure) {
    return CompletableFuture.failedFuture(
        failure instanceof StoreException refusal ? refusal : reads.report(failure));
  }
}
