// SPDX-License-Identifier: Apache-2.0
package io.cairn.endtoend.migration;

import static io.cairn.endtoend.migration.Store.delete;
import static io.cairn.endtoend.migration.Store.put;
import static io.cairn.spi.store.Caller.LOCAL;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.cairn.apiprotos.etcdserverpb.AlarmRequest;
import io.cairn.apiprotos.etcdserverpb.WatchRequest;
import io.cairn.apiprotos.etcdserverpb.WatchResponse;
import io.cairn.endtoend.Concurrent;
import io.cairn.endtoend.Eventually;
import io.cairn.endtoend.ServerProcess;
import io.cairn.endtoend.wrong.Fault;
import io.cairn.environment.FreePorts;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.store.Operation;
import io.cairn.spi.store.PutRequest;
import io.cairn.spi.store.TxnRequest;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The target stays equal to the source, or the command says why it cannot. */
@Concurrent
final class FollowIT {
  @AutoClose private Migrations test;
  private Store etcd;
  private Store cairn;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    test = new Migrations(directory);
    etcd = test.etcd();
    cairn = test.cairn();
    etcd.fill("first", 20);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  @Tag("soak")
  void reorderedDuplicatedAndLostRequestsChangeNothing(boolean towardsEtcd) throws Exception {
    Store source = towardsEtcd ? cairn : etcd;
    Store target = towardsEtcd ? test.etcd() : cairn;
    Random random = new Random(1);
    for (int i = 0; i < 200; i++) {
      String key = "k" + random.nextInt(3);
      switch (random.nextInt(6)) {
        case 0, 1 -> source.write(put(key, 0));
        case 2, 3 -> source.write(delete(key, ""));
        case 4 -> source.write(delete("k", "l"), put("other" + i, 0));
        default -> source.write(put("other" + i, 0));
      }
    }
    AtomicInteger transactions = new AtomicInteger();
    Fault network =
        Fault.answering((request, right) -> {
          if (!Store.isReplayed(request)) {
            return right.ask(request);
          }
          int number = transactions.incrementAndGet();
          var _ =
              new CompletableFuture<>()
                  .completeOnTimeout(true, random.nextInt(6), TimeUnit.MILLISECONDS)
                  .join();
          Message response = right.ask(request);
          if (number % 61 == 0) {
            throw Status.UNAVAILABLE.asRuntimeException();
          }
          // The command voids only those creations that got no response.
          return number % 7 == 0 && !request.toString().contains("value of k")
              ? right.ask(request)
              : response;
        });

    test.switchOver(source, test.behind(target, network)).succeeds();

    assertThat(target.state()).isEqualTo(source.state());
    assertThat((long) transactions.get())
        .as("requests were sent again")
        .isGreaterThan(source.revision());
  }

  @Test
  @Tag("soak")
  void refusedWriteIsReportedAndReplayedOnceItIsAllowed() throws Exception {
    AtomicBoolean isForbidden = new AtomicBoolean(true);
    Fault policy =
        Fault.answering((request, right) -> {
          if (isForbidden.get()
              && Store.isReplayed(request)
              && request.toString().contains("legacy")) {
            throw Status.INVALID_ARGUMENT.withDescription("a bad name").asRuntimeException();
          }
          return right.ask(request);
        });
    etcd.write(put("legacy", 0));

    Tool tool = test.follow(etcd, test.behind(cairn, policy), "--verify-interval=1s");

    assertThat(tool.await("--switch will be refused").output())
        .contains("revision " + etcd.revision(), "'legacy'", "a bad name", "plugin");
    isForbidden.set(false);
    tool.replays(cairn, etcd.revision());
  }

  /** Each transaction takes a log entry, even if it arrives early and fails its guard. */
  @Test
  @Tag("soak")
  void fewRequestsToCairnAreSentTwice() throws Exception {
    for (int i = 0; i < 500; i++) {
      int bytes = i * 7919 % (i % 50 == 0 ? 90_000 : 9000);
      etcd.write(PutRequest.of(Bytes.utf8("pod" + i), Bytes.of(new byte[bytes])));
    }

    test.switchOver(etcd, cairn).succeeds();

    long entries =
        cairn.service().maintenance().status(LOCAL).toCompletableFuture().join().raftIndex();
    assertThat(entries).isLessThan(etcd.revision() * 3 / 2);
  }

  @Test
  @Tag("soak")
  void revisionsWithManyEventsAreReplayed() throws Exception {
    etcd.grant(7, 600);
    for (int first = 10_000; first < 20_000; first += 1000) {
      etcd.write(
          nested(
              IntStream.range(first, first + 1000)
                  .mapToObj(i -> put(Integer.toString(i), i % 2 * 7L))));
    }
    etcd.revoke(7);
    etcd.write(
        delete("10500", "10501"), delete("10000", "11001"), put("11001", 0), delete("11002", "2"));

    test.switchOver(etcd, cairn).succeeds();

    assertThat(cairn.state()).isEqualTo(etcd.state());
  }

  @Test
  @Tag("soak")
  void revisionInFragmentsIsOneTransaction() throws Exception {
    etcd.write(put("a", 0), put("b", 0), put("c", 0));
    Fault fragments =
        new Fault() {
          @Override
          public List<Message> responses(Message response) {
            if (!(response instanceof WatchResponse watch) || watch.getEventsCount() == 0) {
              return List.of(response);
            }
            return IntStream.range(0, watch.getEventsCount())
                .<Message>mapToObj(i ->
                    watch.toBuilder()
                        .clearEvents()
                        .addEvents(watch.getEvents(i))
                        .setFragment(i + 1 < watch.getEventsCount())
                        .build())
                .toList();
          }
        };

    test.switchOver(test.behind(etcd, fragments), cairn).succeeds();

    assertThat(cairn.state()).isEqualTo(etcd.state());
  }

  /**
   * etcd needs quadratic time to split many small events, but large values must fit into the heap.
   */
  @Test
  @Tag("soak")
  void fragmentsAreRequestedOnlyForLargeValues() throws Exception {
    List<Boolean> fragments = new CopyOnWriteArrayList<>();
    Fault recorder =
        new Fault() {
          @Override
          public Message asked(Message request) {
            if (request instanceof WatchRequest watch && watch.hasCreateRequest()) {
              fragments.add(watch.getCreateRequest().getFragment());
            }
            return request;
          }
        };
    Tool follower = test.follow(test.behind(etcd, recorder), cairn).replays(cairn, 21);
    assertThat(fragments).containsOnly(false);

    for (int i = 0; i < 5; i++) {
      etcd.write(PutRequest.of(Bytes.utf8("large"), Bytes.of(new byte[1 << 20])));
      follower.replays(cairn, etcd.revision());
    }

    assertThat(fragments).contains(true);
  }

  @Test
  @Tag("soak")
  void clientsOfTheTargetAreNoticedWhileTheSourceIsDead() throws Exception {
    ServerProcess process = test.etcdProcess();
    Tool follower = test.follow(test.connect(process), cairn, "--to-is-copy").await("lag-ms");
    process.kill();

    cairn.write(put("lock", 0));
    follower.await("lease revoke 636169726e");
    cairn.revoke(0x636169726eL);

    assertThat(follower.fails())
        .contains("revision 2", "stopped renewing")
        .doesNotContain("restore");
  }

  @Test
  @Tag("soak")
  void revisionThatChangesAKeyTwiceIsRefused() throws Exception {
    etcd.write(put("z", 0), delete("y", "\0"));

    assertRefused("revision 22", "twice");
  }

  @Test
  void leasesKeepTheirIdsAndTtls() throws Exception {
    etcd.grant(1, 100);
    etcd.grant(2, 200);
    etcd.grant(3, 300);
    etcd.write(put("kept", 1), put("gone", 2), put("reused", 3));
    etcd.revoke(2);
    Tool follower = test.follow(etcd, cairn);
    follower.replays(cairn, etcd.revision());
    follower.close();
    etcd.revoke(3);
    etcd.grant(3, 333);
    etcd.grant(4, 400);

    test.switchOver(etcd, cairn).succeeds();

    assertThat(cairn.leases()).isEqualTo(Map.of(1L, 100L, 3L, 333L, 4L, 400L));
    assertThat(cairn.state()).isEqualTo(etcd.state());
  }

  @Test
  @Tag("soak")
  void leasesOfTheTargetOutlastAnOutageOfTheSource() throws Exception {
    ServerProcess process = test.etcdProcess();
    Store source = test.connect(process);
    source.fill("first", 20);
    Tool follower = test.follow(source, cairn).await("lag-ms");
    source.grant(1, 4);
    source.write(put("lock", 1));
    follower.replays(cairn, 22);

    process.kill();
    etcd.grant(1, 5);
    Eventually.holds("the expiry of a longer lease", Tool.TIMEOUT, () -> etcd.leases().isEmpty());
    assertThat(cairn.revision()).isEqualTo(22);
    process.restart();
    source.write(put("lock", 0));

    follower.replays(cairn, source.revision());
    assertThat(cairn.hash().hash()).as("%s", follower.output()).isEqualTo(source.hash().hash());
  }

  @Test
  void followerCopiesCompactionsComparesHashesAndOnlyReadsTheSource() throws Exception {
    List<String> requests = new CopyOnWriteArrayList<>();
    Fault recorder =
        new Fault() {
          @Override
          public Message answer(Message request, Right right) {
            return right.ask(asked(request));
          }

          @Override
          public Message asked(Message request) {
            requests.add(
                Store.isReplayed(request)
                    ? "write"
                    : request instanceof AlarmRequest alarm
                        ? alarm.getAction().name()
                        : name(request));
            return request;
          }
        };
    etcd.grant(1, 100);
    etcd.write(put("first1", 1));
    etcd.write(delete("first2", ""));
    Tool follower = test.follow(test.behind(etcd, recorder), cairn, "--verify-interval=50ms");
    follower.replays(cairn, 23);

    etcd.compact(23);

    follower.await(Integer.toUnsignedString(etcd.hash().hash()));
    assertThat(cairn.hash().compactRevision()).isEqualTo(23);
    assertThat(List.copyOf(requests))
        .allMatch(name ->
            name.matches(
                "GET|(Range|Txn|Watch|HashKV|LeaseTimeToLive|LeaseLeases|.*Status|.*List)Request"));
  }

  /** etcd 3.4 would accept a watch from the compact revision, and omit the deletion. */
  @Test
  @Tag("soak")
  void compactionAtTheFirstMissingRevisionIsRefused() throws Exception {
    followAndStop();
    etcd.write(delete("first9", ""), put("next", 0));
    etcd.compact(22);

    assertRefused("compacted", "revision 21");
    test.follow(etcd, cairn).await("INCOMPLETE").await("--rev 1\n");
    assertThat(cairn.isFenced()).isTrue();
    assertThat(cairn.revision()).isEqualTo(21);
  }

  @Test
  @Tag("soak")
  void compactionThatOvertakesTheWatchIsRefused() throws Exception {
    Fault compaction =
        new Fault() {
          @Override
          public Message asked(Message request) {
            etcd.compact(10);
            return request;
          }
        };

    assertThat(test.follow(test.behind(etcd, compaction), cairn).fails()).contains("compacted");
  }

  @Test
  @Tag("soak")
  void writesWithLostResponsesMayBeCompactedBeforeTheyAreReadBack() throws Exception {
    Fault lost =
        new Fault() {
          @Override
          public synchronized Message answer(Message request, Right right) {
            if (!Store.isReplayed(request)) {
              return right.ask(request);
            }
            if (cairn.revision() == 1) {
              cairn.fill("first", 20);
              etcd.compact(21);
              cairn.compact(21);
            }
            throw Status.UNAVAILABLE.asRuntimeException();
          }
        };

    test.switchOver(etcd, test.behind(cairn, lost)).succeeds();

    assertThat(cairn.state()).isEqualTo(etcd.state());
  }

  @Test
  @Tag("soak")
  void targetThatCompactsItselfIsRefused() throws Exception {
    followAndStop();
    cairn.compact(5);

    assertRefused("--auto-compaction-retention");
  }

  @Test
  void strayWriteStopsARunningFollower() throws Exception {
    Tool follower = test.follow(etcd, cairn);
    follower.replays(cairn, 21);

    cairn.write(put("stray", 0));

    assertThat(follower.fails()).contains("revision 22", "written to the target");
    assertThat(follower.output()).contains("only the target has: 1\n  22  PUT  stray\n");
    assertThat(cairn.isFenced()).isTrue();

    etcd.fill("later", 5);
    Tool again = test.follow(etcd, cairn);
    assertThat(again.fails()).contains("an earlier run has blocked");
    assertThat(again.output()).contains("only the target has: 1\n  22  PUT  stray\n");
    assertThat(cairn.isFenced()).isTrue();
  }

  @Test
  @Tag("soak")
  void strayWriteJustBeforeAReplayedOneIsFound() throws Exception {
    AtomicBoolean once = new AtomicBoolean();
    Fault stray =
        Fault.answering((request, right) -> {
          if (request.toString().contains("value of first5") && !once.getAndSet(true)) {
            cairn.write(put("stray", 0));
          }
          return right.ask(request);
        });

    Tool follower = test.follow(etcd, test.behind(cairn, stray));

    assertThat(follower.fails()).contains("written to the target");
    assertThat(follower.output()).contains("only the target has: 1\n", "PUT  stray");
    assertThat(cairn.isFenced()).isTrue();
  }

  @Test
  @Tag("soak")
  void strayWriteDuringAnInterruptionIsFoundByItsHash() throws Exception {
    followAndStop();
    cairn.write(put("stray", 0));
    etcd.write(put("regular", 0));
    // The newest revisions are equal, which must not hide the one before.
    List.of(etcd, cairn).forEach(side -> side.write(put("heartbeat", 0)));

    assertRefused("hashes differ", "written to the target");
    test.follow(etcd, cairn)
        .await("22  PUT  stray\n")
        .await("heartbeat  (the source has changed it too)");
    assertThat(cairn.isFenced()).isTrue();
  }

  @Test
  @Tag("soak")
  void strayWriteDuringAnOutageBlocksTheTargetWhenTheSourceReturns() throws Exception {
    ServerProcess process = test.etcdProcess();
    Store source = test.connect(process);
    source.fill("first", 20);
    Tool follower = test.follow(source, cairn).replays(cairn, 21);

    process.kill();
    cairn.write(put("stray", 0));
    follower.await("lease revoke");
    assertThat(cairn.isFenced()).isFalse();
    process.restart();

    assertThat(follower.fails()).contains("revision 22");
    assertThat(cairn.isFenced()).isTrue();
  }

  @Test
  @Tag("soak")
  void swappedOptionsAreRefusedWhicheverSideIsAhead() throws Exception {
    List<Object> before = etcd.state();
    assertThat(test.switchOver(cairn, etcd).fails()).contains("swapped", "ahead");
    assertThat(test.switchOver(etcd, etcd).fails()).contains("same cluster");

    // The copy has deleted a key by itself, while the log of the idle original has grown.
    cairn.fill("first", 20);
    cairn.write(delete("first1", ""));
    IntStream.range(0, 20).forEach(_ -> assertThat(etcd.isFenced()).isFalse());
    assertThat(test.switchOver(cairn, etcd).fails()).contains("swapped", "--to-is-copy");

    assertThat(etcd.state()).isEqualTo(before);
  }

  @Test
  @Tag("soak")
  void formerTargetIsRefusedAsASource() throws Exception {
    followAndStop();

    assertThat(test.follow(cairn, etcd, "--to-is-copy").fails()).contains("swapped");
    assertThat(etcd.leases()).isEmpty();
  }

  @Test
  @Tag("soak")
  void unrelatedTargetIsNotChanged() throws Exception {
    etcd.compact(3);
    cairn.fill("unrelated", 3);

    assertRefused("not a copy");
    assertThat(cairn.hash().compactRevision()).isEqualTo(-1);
    assertThat(cairn.leases()).isEmpty();
  }

  @Test
  @Tag("soak")
  void urlOfTheSourceAmongThoseOfTheTargetIsRefusedOnceItResponds() throws Exception {
    AtomicBoolean isUp = new AtomicBoolean();
    Store misplaced =
        test.behind(
            etcd,
            Fault.answering((request, right) -> {
              if (!isUp.get()) {
                throw Status.UNAVAILABLE.asRuntimeException();
              }
              return right.ask(request);
            }));
    Tool follower =
        test.follow(etcd, cairn, "--to", cairn.url() + "," + misplaced.url()).await("lag-ms");

    isUp.set(true);

    assertThat(follower.fails()).contains("two clusters");
  }

  @Test
  @Tag("soak")
  void commandWaitsForTheTarget() throws Exception {
    int port = FreePorts.next();
    Tool tool = test.switchOver(etcd, new Store(port, cairn.service())).await("retrying");

    Store target = test.cairn("http", port);

    tool.succeeds();
    assertThat(target.state()).isEqualTo(etcd.state());
  }

  private void followAndStop() throws Exception {
    try (Tool follower = test.follow(etcd, cairn)) {
      follower.replays(cairn, etcd.revision());
    }
  }

  private void assertRefused(String... cause) throws Exception {
    List<Object> before = etcd.state();
    assertThat(test.switchOver(etcd, cairn).fails()).contains(cause);
    assertThat(etcd.state()).isEqualTo(before);
    assertThat(etcd.isFenced()).isFalse();
  }

  private static Operation[] nested(Stream<Operation> operations) {
    return operations
        .gather(Gatherers.<Operation>windowFixed(50))
        .map(part -> new TxnRequest(List.of(), part, List.of()))
        .toArray(Operation[]::new);
  }

  private static String name(Message message) {
    return message.getDescriptorForType().getName();
  }
}
