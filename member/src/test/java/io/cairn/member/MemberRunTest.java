// SPDX-License-Identifier: Apache-2.0
package io.cairn.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.kernel.Kernel;
import io.cairn.kernel.directory.DamageMarks;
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
import io.cairn.spi.environment.EventLog;
import io.cairn.spi.environment.Probe;
import io.cairn.spi.network.MemberNetwork;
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

  @BeforeEach
  void damageTheEngine() throws IOException {
    var _ = new MemberDirectory(disk, "data").create("fake", 1, 2, 3);
    new DamageMarks(disk).mark("a flipped bit");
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
    repairs.begin(Repair.Kind.REJOIN, "member 2: refused");

    assertRejoins(
        start(() -> {
          throw loss;
        }));
    assertThat(repairs.findPending()).map(Repair::kind).contains(Repair.Kind.REJOIN);
  }

  @Test
  void noPeerIsConnectedBeyondTheLimitOfRepairs() throws IOException {
    repairs.begin(Repair.Kind.REBUILD, "earlier damage");
    repairs.finish();

    assertThat(start(CompletableFuture::new))
        .isCompletedWithValueMatching(result ->
            result instanceof StartResult.Refused refused
                && refused.cause() instanceof Repairs.TooMany);
    assertThat(isConnected).isFalse();
  }

  private static void assertRejoins(CompletableFuture<StartResult> start) {
    assertThat(start)
        .isCompletedWithValueMatching(
            result -> result instanceof StartResult.Restart restart && restart.rejoins());
  }

  @SuppressWarnings("unchecked") // whenLogIsLost has a parameter of this type.
  private CompletableFuture<StartResult> start(Supplier<CompletableFuture<Void>> fetch) {
    Consensus consensus =
        fake(
            Consensus.class,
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
                new MemberSettings.Upkeep(true, true, 0)))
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
        .network(fake(MemberNetwork.class, (method, _) -> isConnected |= method.equals("start")))
        .naming(Naming.LITERAL)
        .storage(
            new StorageSource(
                "fake",
                true,
                _ -> {
                  throw new AssertionError("a damaged engine is opened");
                }))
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
