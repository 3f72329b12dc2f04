// SPDX-License-Identifier: Apache-2.0
package io.cairn.server.inspection;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.inspection.Changes;
import io.cairn.kernel.inspection.FootprintReader;
import io.cairn.kernel.inspection.RevisionClock;
import io.cairn.kernel.request.StoreFutures;
import io.cairn.operations.inspection.InspectionJson;
import io.cairn.operations.inspection.Load;
import io.cairn.operations.inspection.Question;
import io.cairn.spi.auth.Access;
import io.cairn.spi.environment.Lane;
import io.cairn.spi.environment.ThreadSafe;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.Member;
import io.cairn.spi.store.RangeUsage;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreService;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Responds to the questions of {@code cairnutl} and the console, with the help of the other
 * members.
 */
@ThreadSafe
final class Inspector {
  /** A response takes up to half a megabyte while it is built. */
  private static final int QUESTIONS_MAX = 32;

  private static final int LEASES_MAX = 10_000;

  /** A watcher lags if it has not been sent an event of this age. */
  private static final long LAG_MILLIS = 1000;

  private final StoreService store;
  private final Kernel kernel;
  private final RevisionClock clock;
  private final Meter meter;
  private final Lane lane;
  private final UndoRuns undos;

  // Administrators have their own share, so that a flood cannot hide its source.
  private final AtomicInteger ofUsers = new AtomicInteger();
  private final AtomicInteger ofAdministrators = new AtomicInteger();

  Inspector(
      StoreService store,
      Kernel kernel,
      RevisionClock clock,
      Meter meter,
      Lane lane,
      UndoRuns undos) {
    this.store = store;
    this.kernel = kernel;
    this.clock = clock;
    this.meter = meter;
    this.lane = lane;
    this.undos = undos;
  }

  CompletionStage<Bytes> respond(Caller caller, Bytes request) {
    return kernel
        .callers()
        .known(
            caller,
            identity -> {
              boolean isAdministrator =
                  kernel
                          .callers()
                          .rejectionNow(
                              identity, (view, who) -> view.check(who, new Access.Administer()))
                      == null;
              AtomicInteger inProgress = isAdministrator ? ofAdministrators : ofUsers;
              CompletableFuture<Bytes> response =
                  inProgress.incrementAndGet() > QUESTIONS_MAX
                      ? StoreFutures.refused(new Reason.TooManyRequests())
                      : onLane(request, question -> answer(caller, identity.user(), question));
              var _ = response.whenComplete((_, _) -> inProgress.decrementAndGet());
              return response;
            });
  }

  /** Reports what this member alone has observed. The asking member has checked the permission. */
  CompletionStage<Bytes> respondToPeer(Bytes request) {
    return onLane(
        request,
        question ->
            switch (question) {
              case Question.Top top -> CompletableFuture.completedFuture(ownLoad(top.seconds()));
              case Question.Revision(long age) ->
                  CompletableFuture.completedFuture(clock.revisionAt(age));
              case Question.Ages(var revisions) ->
                  CompletableFuture.completedFuture(
                      revisions.stream().mapToLong(clock::ageMillis).toArray());
              case Question.Usage _,
                  Question.History _,
                  Question.Age _,
                  Question.Times _,
                  Question.Undo _,
                  Question.UndoRun _,
                  Question.Undos _,
                  Question.OwnLeases _ ->
                  StoreFutures.refused(new Reason.PermissionDenied());
            });
  }

  private CompletableFuture<Bytes> onLane(
      Bytes request, Function<Question, CompletionStage<?>> answer) {
    CompletableFuture<Bytes> response = new CompletableFuture<>();
    lane.execute(() ->
        StoreFutures.run(
            response,
            () ->
                StoreFutures.relay(
                    answer
                        .apply(InspectionJson.question(request))
                        .thenApply(InspectionJson::encode),
                    response)));
    return response;
  }

  private CompletionStage<?> answer(Caller caller, String user, Question question) {
    return switch (question) {
      case Question.Usage usage -> store.kv().usage(caller, usage.request());
      case Question.History history -> changes(caller, history);
      case Question.Age(long revision) ->
          CompletableFuture.completedFuture(clock.ageMillis(revision));
      case Question.Undo undo -> undos.start(caller, user, undo, meter.now());
      case Question.Undos _ -> CompletableFuture.completedFuture(undos.list(user, meter.now()));
      case Question.OwnLeases _ -> ownLeases(caller);
      case Question.UndoRun(String run) ->
          CompletableFuture.completedFuture(undos.stateOf(user, run));
      case Question.Ages(var revisions) -> agesOf(revisions);
      case Question.Times _ -> CompletableFuture.completedFuture(clock.times());
      // A member that was catching up at the time knows too low a revision.
      case Question.Revision _ ->
          askAll(
              question,
              Long.class,
              (known, _) -> known.stream().reduce(RevisionClock.UNKNOWN, Math::max));
      case Question.Top top ->
          kernel
              .callers()
              .administer(
                  caller,
                  _ -> askAll(top, Load.class, (loads, silent) -> merge(top, loads, silent)));
    };
  }

  private CompletionStage<LeaseIds> ownLeases(Caller caller) {
    // The first request shows a query of leases to the interceptors.
    return store
        .lease()
        .timeToLive(caller, 0, false)
        .thenCompose(_ -> kernel.lease().listOwn(caller))
        .thenApply(leases -> LeaseIds.of(leases.ids()));
  }

  private CompletionStage<Changes> changes(Caller caller, Question.History history) {
    Reason refusal = kernel.memberStatus().rejectionWithoutLeader(caller);
    if (refusal != null) {
      return StoreFutures.refused(refusal);
    }
    long until = history.until() > 0 ? history.until() : Long.MAX_VALUE;
    // The first request shows the range to the interceptors and the audit log.
    return store
        .kv()
        .usage(caller, new RangeUsage.Request(history.range(), 0, 1))
        .thenCompose(_ ->
            kernel
                .kv()
                .scan(
                    caller,
                    history.range(),
                    false,
                    view ->
                        Changes.read(
                            view, history.range(), history.from(), until, history.limit(), clock)))
        .thenCompose(changes -> agesOf(changes.bounds()).thenApply(changes::withAges));
  }

  /** A member that has caught up knows only when it did so. */
  private CompletableFuture<long[]> agesOf(List<Long> revisions) {
    long askedNanos = meter.now();
    return askAll(
        new Question.Ages(revisions),
        long[].class,
        (known, silent) -> {
          long waited =
              silent.isEmpty() ? 0 : TimeUnit.NANOSECONDS.toMillis(meter.now() - askedNanos);
          return IntStream.range(0, revisions.size())
              .mapToLong(i ->
                  known.stream()
                      .mapToLong(ages -> ages[i])
                      .reduce(RevisionClock.UNKNOWN, Math::max))
              .map(age -> age == RevisionClock.UNKNOWN ? age : age + waited)
              .toArray();
        });
  }

  /** Asks every member, and combines the responses and the names of the silent members. */
  private <T> CompletableFuture<T> askAll(
      Question question, Class<T> type, BiFunction<List<T>, List<String>, T> combine) {
    Bytes request = InspectionJson.encode(question);
    List<T> responses = new ArrayList<>();
    List<String> silent = new ArrayList<>();
    CompletableFuture<?>[] asked =
        kernel.members().membership().members().stream()
            .map(member ->
                (member.id() == self()
                        ? respondToPeer(request).thenApply(Optional::of)
                        : kernel.peerInspection().ask(member.id(), request))
                    .thenAcceptAsync(
                        response ->
                            response.ifPresentOrElse(
                                content -> responses.add(InspectionJson.decode(content, type)),
                                () -> silent.add(nameOf(member))),
                        lane::execute)
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(asked).thenApply(_ -> combine.apply(responses, silent));
  }

  private Load ownLoad(int seconds) {
    LoadCounters.Period period = meter.counters().recent(Math.clamp(seconds, 1, Load.SECONDS_MAX));
    String name =
        kernel.members().membership().findMember(self()).map(Inspector::nameOf).orElse("");
    long newest = kernel.published().state().revision();
    List<Load.Lag> lags =
        kernel.watch().listWaiting(clock.revisionAt(LAG_MILLIS), Load.ROWS_MAX).stream()
            .map(watcher ->
                new Load.Lag(
                    name,
                    meter.userOf(watcher.caller()),
                    watcher.caller().call().remoteAddress(),
                    FootprintReader.truncated(watcher.key()),
                    newest - watcher.revision() + 1,
                    clock.ageMillis(watcher.revision())))
            .toList();
    Ranking rows = period.ranking();
    return new Load(
        TimeUnit.NANOSECONDS.toMillis(meter.now() - period.startNanos()),
        List.of(name),
        List.of(),
        rows.total(),
        rows.clients(),
        rows.connections(),
        rows.prefixes(),
        rows.keys(),
        lags);
  }

  private static Load merge(Question.Top top, List<Load> loads, List<String> silent) {
    int limit = Math.clamp(top.limit(), 1, Load.ROWS_MAX);
    Ranking rows =
        Ranking.merge(
            loads.stream()
                .map(load ->
                    new Ranking(
                        load.total(),
                        load.clients(),
                        load.connections(),
                        load.prefixes(),
                        load.keys()))
                .toList(),
            limit,
            top.order());
    return new Load(
        loads.stream().mapToLong(Load::millis).reduce(1, Math::max),
        loads.stream().flatMap(load -> load.members().stream()).sorted().toList(),
        silent.stream().sorted().toList(),
        rows.total(),
        rows.clients(),
        rows.connections(),
        rows.prefixes(),
        rows.keys(),
        loads.stream()
            .flatMap(load -> load.laggingWatchers().stream())
            .sorted(Comparator.comparingLong(Load.Lag::revisions).reversed())
            .limit(limit)
            .toList());
  }

  private long self() {
    return kernel.memberStatus().header(0).memberId();
  }

  private static String nameOf(Member member) {
    return member.name().isEmpty() ? Long.toHexString(member.id()) : member.name();
  }

  /** The leases that expire first, and whether there are no others. */
  private record LeaseIds(List<Long> ids, boolean all) {
    static LeaseIds of(List<Long> ids) {
      return new LeaseIds(ids.stream().limit(LEASES_MAX).toList(), ids.size() <= LEASES_MAX);
    }
  }
}
