// SPDX-License-Identifier: Apache-2.0
package io.cairn.junit;

import static io.cairn.junit.Requests.KEY;
import static io.cairn.junit.Requests.VALUE;
import static io.cairn.junit.Requests.assertReadsHistory;
import static io.cairn.junit.Requests.assertReadsItsWrites;
import static io.cairn.junit.Requests.get;
import static io.cairn.junit.Requests.put;
import static io.cairn.junit.Requests.unless;
import static io.cairn.junit.Watching.assertDelivers;
import static io.cairn.races.Threads.awaitIdle;
import static io.cairn.races.Threads.join;
import static io.cairn.races.Threads.together;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.archive.archiver.ArchiveOptions;
import io.cairn.archive.archiver.Archiver;
import io.cairn.archive.format.ArchiveKeys;
import io.cairn.kernel.Kernel;
import io.cairn.races.RaceTest;
import io.cairn.races.Threads;
import io.cairn.spi.metrics.MetricSink;
import io.cairn.spi.metrics.MetricSource;
import io.cairn.spi.store.AuthRequest;
import io.cairn.spi.store.AuthResult;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.CompactRequest;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.Reason;
import io.cairn.spi.store.StoreException;
import io.cairn.spi.store.WatchMessage;
import io.cairn.virtualtime.VirtualObjectStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Clients race with the lanes of a sole member, which serves reads without asking its raft lane.
 */
final class MemberRaces {
  /** A start costs more than a race, so a schedule repeats the races that have a narrow window. */
  private static final int ROUNDS = 20;

  @RaceTest(
      schedules = 6,
      lanes = {"raft", "flush", "wal-segments"})
  void writesAreReadAndWatched(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();

    together(
        () -> assertReadsItsWrites(store, store),
        () -> assertReadsItsWrites(store, store),
        () -> assertDelivers(store, 2, 7),
        () -> threads.advance(100));
    members.stop();
  }

  @RaceTest(
      schedules = 6,
      lanes = {"watch-catch-up"})
  void watchersCatchUpWhileWritesContinue(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();
    long last = put(store, 12);

    together(
        () -> put(store, 3),
        () -> assertDelivers(store, 2, last + 3),
        () -> assertDelivers(store, 3, last + 3));
    members.stop();
  }

  @RaceTest(schedules = 6)
  void progressIsNotOlderThanTheWatcher(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();

    for (int i = 0; i < ROUNDS; i++) {
      together(
          () -> store.kv().put(LOCAL, PutRequest.of(VALUE, VALUE)),
          () -> {
            try (Watching watch = new Watching(store, LOCAL, 0)) {
              long created = watch.next().header().revision();
              watch.stream().requestProgress();
              if (watch.stream().next() instanceof WatchMessage.Progress progress) {
                assertThat(progress.header().revision()).isGreaterThanOrEqualTo(created);
              }
            }
          });
    }
    members.stop();
  }

  @RaceTest(
      schedules = 6,
      lanes = {"background", "flush"})
  void visibleRevisionCanBeHashed(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();
    Semaphore published = new Semaphore(0);
    store.published().listen((_, _) -> published.release());

    for (int i = 0; i < 5; i++) {
      together(
          () -> put(store, 1),
          () -> {
            published.acquire();
            long visible = get(store).header().revision();
            assertThat(join(store.maintenance().hashKv(LOCAL, visible)).hashRevision())
                .isEqualTo(visible);
          });
    }
    members.stop();
  }

  @RaceTest(schedules = 6)
  void leaseThatIsReportedAsGoneHasNoKeys(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();

    for (int i = 0; i < ROUNDS; i++) {
      long lease = leaseKey(store);
      together(
          () -> join(store.lease().revoke(LOCAL, lease)),
          () -> {
            if (join(store.lease().timeToLive(LOCAL, lease, false)).ttlSeconds() < 0) {
              assertThat(get(store).kvs()).isEmpty();
            }
          });
    }
    members.stop();
  }

  @RaceTest(
      schedules = 6,
      lanes = {"lease"})
  void leaseThatIsRenewedAtItsDeadlineKeepsItsKeys(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();

    for (int i = 0; i < 5; i++) {
      long lease = leaseKey(store);
      threads.advance(4_400);
      boolean[] isRenewed = {false};
      together(
          () -> threads.advance(1_200),
          () ->
              isRenewed[0] = threads.await(store.lease().keepAlive(LOCAL, lease)).ttlSeconds() > 0);
      threads.advance(1_000);
      awaitIdle();
      assertThat(get(store).kvs()).hasSize(isRenewed[0] ? 1 : 0);
    }
    members.stop();
  }

  @RaceTest(
      schedules = 6,
      lanes = {"compaction", "index-image", "read-0", "read-1", "reclaim"})
  void historyIsReadWhileItIsFreed(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();
    long last = put(store, 12);

    together(
        () -> threads.await(store.kv().compact(LOCAL, new CompactRequest(last - 4, true))),
        () ->
            LongStream.rangeClosed(2, last)
                .forEach(revision -> assertReadsHistory(store, revision)),
        () -> assertDelivers(store, last - 3, last + 2),
        () -> put(store, 2),
        () -> join(store.maintenance().defragment(LOCAL)),
        () -> threads.advance(2_000));
    members.stop();
  }

  @RaceTest(
      schedules = 3,
      lanes = {"passwords", "watch"})
  void watchDoesNotSurviveAChangeOfThePassword(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();
    Stream.of(
            new AuthRequest.UserAdd("root", "secret", false),
            new AuthRequest.UserGrantRole("root", "root"),
            new AuthRequest.Enable())
        .forEach(request -> threads.await(store.auth().execute(LOCAL, request)));

    var login =
        (AuthResult.Token)
            join(store.auth().execute(LOCAL, new AuthRequest.Authenticate("root", "secret")));
    Caller root = new Caller(login.token(), null, false, false, Caller.Call.ENDLESS);
    together(
        () ->
            join(store.auth().execute(root, new AuthRequest.UserChangePassword("root", "secret"))),
        () -> {
          try (Watching watch = new Watching(store, root, 0)) {
            WatchMessage first = watch.next();
            assertThat(first instanceof WatchMessage.Created ? watch.next() : first)
                .isInstanceOfAny(WatchMessage.Canceled.class, WatchMessage.Refused.class);
          } catch (StoreException closed) {
            assertThat(closed.reason()).isInstanceOf(Reason.InvalidAuthToken.class);
          }
        });
    members.stop();
  }

  @RaceTest(
      schedules = 6,
      lanes = {"archive", "archive-base"})
  void archiveReachesTheLastWrite(Threads threads) throws IOException {
    var options =
        ArchiveOptions.forHeap(
            1 << 20,
            new VirtualObjectStore(),
            ArchiveKeys.NONE,
            new ArchiveOptions.Policy(0, 200, 500, false));
    List<Archiver> archivers = new ArrayList<>();
    Members members =
        Members.onRaft(
            threads,
            1,
            threads,
            kernel -> archivers.add(new Archiver(kernel.archiveSources(), options)));
    Kernel store = members.leader();
    Archiver archiver = archivers.getFirst();

    together(
        () -> put(store, 6),
        () -> leaseKey(store),
        () -> threads.advance(1_000),
        () -> threads.advance(1_000));

    threads.passTimeUntil(() -> metric(archiver.status(), "cairn_archive_revision") == 8);
    assertThat(metric(archiver.status(), "cairn_archive_gaps_total")).isZero();
    join(archiver.stop());
    members.stop();
  }

  @RaceTest(schedules = 6)
  void metricsAreCollectedDuringRequests(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();

    together(
        () -> leaseKey(store),
        () -> assertDelivers(store, 2, 2),
        () -> assertThat(metric(store, "etcd_server_has_leader")).isOne());
    members.stop();
  }

  @RaceTest(schedules = 6)
  void writeDuringAStopSucceedsOrIsRefused(Threads threads) throws IOException {
    Members members = Members.onRaft(threads, 1);
    Kernel store = members.leader();

    together(members::stop, () -> unless(Reason.Stopped.class, () -> put(store, 3)));
  }

  private static long leaseKey(Kernel store) {
    long lease = join(store.lease().grant(LOCAL, 0, 5)).id();
    join(store.kv().put(LOCAL, new PutRequest(KEY, VALUE, lease, false, false, false)));
    return lease;
  }

  private static double metric(MetricSource source, String wanted) {
    List<Double> found = new ArrayList<>();
    source.collect(
        new MetricSink() {
          @Override
          public Values counter(String name, String help) {
            return gauge(name, help);
          }

          @Override
          public Values gauge(String name, String help) {
            return name.equals(wanted) ? (value, _) -> found.add(value) : (_, _) -> {};
          }

          @Override
          public Distributions histogram(String name, String help) {
            return (_, _) -> {};
          }
        });
    return found.getFirst();
  }
}
