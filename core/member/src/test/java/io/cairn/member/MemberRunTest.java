// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.internal.Probe;
import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.DamageMarks;
import io.cairn.kernel.directory.EngineDirectories;
import io.cairn.kernel.directory.Finding;
import io.cairn.kernel.directory.MemberDirectory;
import io.cairn.kernel.directory.Repair;
import io.cairn.kernel.directory.Repairs;
import io.cairn.kernel.options.KernelOptions;
import io.cairn.kernel.options.SpareMemory;
import io.cairn.spi.auth.AccessControl;
import io.cairn.spi.auth.AccessPlugin;
import io.cairn.spi.auth.Authenticator;
import io.cairn.spi.consensus.Consensus;
import io.cairn.spi.consensus.ConsensusException;
import io.cairn.spi.consensus.QuorumConsensus;
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.network.MemberNetwork;
import io.cairn.spi.storage.Cursor;
import io.cairn.spi.storage.StorageEngine;
import io.cairn.spi.storage.StorageException;
import io.cairn.spi.storage.StorageView;
import io.cairn.spi.store.Bytes;
import io.cairn.spi.tracing.RequestTracer;
import io.cairn.virtualtime.VirtualDisk;
import io.cairn.virtualtime.VirtualTime;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Starts a member with {@code --auto-rejoin} whose engine is marked as damaged. */
final class MemberRunTest {
  private final ConsensusException loss = ConsensusException.logLost("refused", null);
  private final VirtualTime time = new VirtualTime();
  private final VirtualDisk disk = new VirtualDisk();
  private final EventLog log = fake(EventLog.class, (_, _) -> true);
  private final Repairs repairs = new Repairs(disk, time, log, 1);
  private Predicate<ConsensusException> takesOver = _ -> false;
  private boolean isConnected;
  private EngineDirectories.Opener opener =
      _ -> {
        throw new AssertionError("a damaged engine is opened");
      };

  @BeforeEach
  void damageTheEngine() throws IOException {
    var _ = new MemberDirectory(disk, "data").create("fake", 1, 2, 3);
    new DamageMarks(disk).mark(Finding.damage("a flipped bit"));
  }

  @Test
  void installedSnapshotEndsTheRun() {
    assertThat(start(CompletableFuture::allOf))
        .isCompletedWithValueMatching(
            result -> result instanceof StartResult.Restart restart && !restart.rejoins());
    assertThat(repairs.findPending()).map(Repair::kind).contains(Repair.Kind.REBUILD);
  }

  @Test
  void memberRejoinsIfTheFetchFindsItsLogLost() {
    assertRejoins(start(() -> CompletableFuture.failedFuture(loss)));
  }

  @Test
  void memberRejoinsIfTheLossIsReportedDuringTheFetch() {
    CompletableFuture<StartResult> result = start(CompletableFuture::new);

    assertThat(takesOver.test(loss)).isTrue();

    assertRejoins(result);
  }

  /** Only the record tells the member that it has asked for its own removal. */
  @Test
  void interruptedRejoinKeepsItsRecord() throws IOException {
    repairs.begin(Finding.lostLog(2, "refused"));

    assertRejoins(
        start(() -> {
          throw loss;
        }));
    assertThat(repairs.findPending()).map(Repair::kind).contains(Repair.Kind.REJOIN);
  }

  @Test
  void noPeerIsConnectedBeyondTheLimitOfRepairs() throws IOException {
    repairs.begin(Finding.damage("earlier damage"));
    repairs.finish();

    assertThat(start(CompletableFuture::new))
        .isCompletedWithValueMatching(result ->
            result instanceof StartResult.Refused refused
                && refused.cause() instanceof Repairs.TooMany);
    assertThat(isConnected).isFalse();
  }

  @Test
  void markIsClearedOnlyIfAnUnreadableEngineBecomesReadable() throws IOException {
    disk.createDirectories("member/engine-1");
    disk.create("member/engine-1/data").close();
    new DamageMarks(disk).unmark();
    assertThat(
            waitWith(_ -> {
              throw new StorageException.Damaged("tag mismatch");
            }))
        .isCompletedWithValueMatching(StartResult.Restart.class::isInstance);
    assertThat(waitWith(_ -> readableEngine())).as("a record may be missing").isNotDone();
    assertThat(
            waitWith(_ -> {
              throw new StorageException.Damaged("tag mismatch");
            }))
        .isNotDone();

    assertThat(waitWith(_ -> readableEngine()))
        .isCompletedWithValueMatching(StartResult.Restart.class::isInstance);
    assertThat(new DamageMarks(disk).findCause()).isEmpty();
    assertThat(repairs.findPending()).isEmpty();
  }

  @Test
  void transientFailureDoesNotClearDamageThatARunningMemberFound() throws IOException {
    disk.createDirectories("member/engine-1");
    disk.create("member/engine-1/data").close();

    assertThat(
            waitWith(_ -> {
              throw new StorageException.Damaged("a read has failed");
            }))
        .isNotDone();

    assertThat(waitWith(_ -> readableEngine())).isNotDone();
    assertThat(new DamageMarks(disk).findCause()).contains(Finding.damage("a flipped bit"));
  }

  @Test
  void divergedEngineIsNotExamined() throws IOException {
    disk.createDirectories("member/engine-1");
    disk.create("member/engine-1/data").close();
    new DamageMarks(disk).mark(Finding.of(Finding.divergence(5)));

    assertThat(waitWith(opener)).isNotDone();
  }

  private CompletableFuture<StartResult> waitWith(EngineDirectories.Opener engines) {
    opener = engines;
    CompletableFuture<StartResult> result = start(CompletableFuture::new);
    time.passMillis(11_000);
    return result;
  }

  /** Returns an engine that has an applied index, and no other row. */
  private static StorageEngine readableEngine() {
    StorageView view =
        fake(
            StorageView.class,
            (method, arguments) -> {
              if (method.equals("get")) {
                ((StorageView.Found) arguments[2]).value(0, Bytes.utf8("12345678"));
              }
              return fake(Cursor.class, (_, _) -> false);
            });
    return fake(StorageEngine.class, (_, _) -> view);
  }

  private static void assertRejoins(CompletableFuture<StartResult> start) {
    assertThat(start)
        .isCompletedWithValueMatching(
            result -> result instanceof StartResult.Restart restart && restart.rejoins());
  }

  @SuppressWarnings({"unchecked", "FutureReturnValueIgnored"}) // Fakes are untyped.
  private CompletableFuture<StartResult> start(Supplier<CompletableFuture<Void>> fetch) {
    Consensus consensus =
        fake(
            QuorumConsensus.class,
            (method, arguments) -> {
              if (method.equals("whenLogIsLost")) {
                takesOver = (Predicate<ConsensusException>) arguments[0];
              }
              return method.equals("fetchSnapshot") ? fetch.get() : true;
            });
    List<String> own = List.of("https://a:2380");
    InitialCluster cluster =
        new InitialCluster("a", Map.of("a", own, "b", List.of("https://b:2380")), false, "", own);
    return MemberComponent.builder()
        .settings(
            new MemberSettings(
                cluster,
                new MemberSettings.Log(100, 1000, 7000, true, true, 1 << 20, 100, 0),
                MemberSettings.Start.ORDINARY,
                new MemberSettings.Upkeep(true, true, true, 0)))
        .environment(
            new Kernel.Environment(
                time,
                time,
                time.newRng(),
                log,
                Probe.NONE,
                RequestTracer.OFF,
                KernelOptions.Warnings.NONE,
                time,
                SpareMemory.NONE))
        .volume(() -> disk)
        .repairs(repairs)
        .network(
            fake(
                MemberNetwork.class,
                (method, _) -> {
                  isConnected |= method.equals("start");
                  return new CompletableFuture<>();
                }))
        .naming(Naming.LITERAL)
        .storage(new StorageSource("fake", true, opener))
        .consensus(new ConsensusSource(_ -> consensus, _ -> true, Optional.empty()))
        .access(new AccessPlugin.Parts(AccessControl.open(), Authenticator.ANONYMOUS))
        .host((self, _) -> KernelOptions.defaults(self.clusterId(), self.memberId()))
        .build()
        .member()
        .start(Optional.empty(), Runnable::run, new CompletableFuture<>());
  }

  /** Returns an object that passes the name and the arguments of each call to {@code calls}. */
  private static <T> T fake(Class<T> type, BiFunction<String, Object[], Object> calls) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (_, method, arguments) -> calls.apply(method.getName(), arguments)));
  }
}
